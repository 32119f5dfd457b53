/** B5: viem actions for leaving a bridge without its table. viem's `op-stack` actions cover deposits and withdrawals. */
import { type Account, type Address, type Chain, type Client, type Hash, walletActions } from "viem";
import type { Call } from "@/extras/bridge/l1/call";
import type { Request } from "@/extras/bridge/user/sender";
import { malformed } from "@/lib/client/refusals";

export interface PortalParameters {
  /** The account that sends the transaction on the L1. Default: the client's account. */
  readonly account?: Account | Address;
  /** The L2, as `getChain` returns it. */
  readonly targetChain?: Chain;
  /** Instead of `targetChain`. */
  readonly portalAddress?: Address;
}

/** Programs that use no bridge do not load its code. */
const actions = () => import("@/extras/bridge/user/actions");

/**
 * Freezes the portal for ever. viem throws with the portal's reason unless a deposit is overdue.
 *
 * @param client A client of the L1.
 * @returns The hash of the transaction.
 */
export async function freezePortal(client: Client, parameters: PortalParameters): Promise<Hash> {
  const { portal, send } = senderOf(client, parameters);
  return send((await actions()).freezing(portal));
}

/**
 * Pays the account's L2 balance in the frozen portal's last output to the account on the L1.
 *
 * @param client A client of the L1.
 * @returns The hash of the transaction, or null if the account has no balance or has escaped before.
 * @throws Error if the portal is not frozen, or if the node lacks that output's state, which `roundtable snapshot copy` gets from a validator
 */
export async function escapeBalance(
  client: Client,
  parameters: PortalParameters & {
    /** A client of any node that has the L2's state. The portal checks its proof. */
    readonly l2Client: Client;
  },
): Promise<Hash | null> {
  const { portal, address, send } = senderOf(client, parameters);
  if (parameters.l2Client === undefined) throw malformed("got no l2Client, want a viem client of the L2");
  const chains = { l1: callOf(client), l2: callOf(parameters.l2Client), portal };
  const request = await (await actions()).escaping(chains, address);
  return request && send(request);
}

/**
 * Returns the account's deposits that the frozen portal's last output has not executed.
 *
 * @param client A client of the L1.
 * @returns The hash of one transaction for each deposit that has not been refunded before.
 * @throws Error if the portal is not frozen
 */
export async function refundDeposits(client: Client, parameters: PortalParameters): Promise<Hash[]> {
  const { portal, address, send } = senderOf(client, parameters);
  const hashes: Hash[] = [];
  for (const request of await (await actions()).refunds({ l1: callOf(client), portal }, address))
    hashes.push(await send(request));
  return hashes;
}

function senderOf(client: Client, { account = client.account, targetChain, portalAddress }: PortalParameters) {
  const portals = targetChain?.contracts?.portal as Record<number, { address: Address } | undefined> | undefined;
  const portal = portalAddress ?? portals?.[client.chain?.id ?? targetChain?.sourceId ?? 0]?.address;
  if (portal === undefined) throw malformed("want portalAddress, or a targetChain with a portal on the client's chain");
  if (account === undefined) throw malformed("want an account, in the parameters or in the client");
  return {
    portal,
    address: typeof account === "string" ? account : account.address,
    send: ({ to, data }: Request) =>
      walletActions(client).sendTransaction({ account, chain: client.chain ?? null, to, data }),
  };
}

const callOf =
  ({ request }: Client): Call =>
  (method, params) =>
    request<{ Method: string; Parameters: unknown; ReturnType: unknown }>({ method, params });
