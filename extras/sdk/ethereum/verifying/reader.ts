/** The JSON-RPC methods that `verifyingTransport` answers from certified states. It loads this file with its first read. */
import type { Hex } from "ox/Hex";
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import { isAbsent, parseAddress, parseSlot, quantity } from "@/extras/ethereum/rpc/params";
import type { ClientOptions } from "@/extras/sdk/api";
import type { Calls } from "@/extras/sdk/calls";
import { connect } from "@/extras/sdk/connection";
import { createCurrentSet } from "@/extras/sdk/currentSet";
import { RoundtableError } from "@/extras/sdk/error";
import { noEthereum, unverifiable } from "@/extras/sdk/refusals";
import { createCertified } from "./certified";
import { createFilters } from "./filters";
import { createAsk, createAskEach } from "./gateway";
import { createHistory } from "./history";
import { historyMethods } from "./historyMethods";
import { logMethods } from "./logs";
import { type ProvenBlock, proveAccount, proveAncestor, proveCode, proveSlot } from "./proofs";

const ANY_AGE = Number.POSITIVE_INFINITY;

export type Reader = Awaited<ReturnType<typeof openReader>>;

interface ReaderDeps {
  readonly calls: Calls;
  readonly stateAgeMaxMs: number | null;
  /** Returns the newest block in which the caller has seen a receipt. */
  readonly written: () => number;
}

/** @throws RoundtableError `no-ethereum`, `no-certificates`, and otherwise as `getTable` */
export async function openReader(options: ClientOptions, { calls, stateAgeMaxMs, written }: ReaderDeps) {
  const connection = connect(options, calls);
  const opened = await connection.verifyTable();
  const { evm } = opened.table.params;
  if (evm === undefined) throw noEthereum();
  // E20: an amendment may have given the chain the second rules.
  const rules =
    evm.rules ?? (await createCurrentSet({ ...connection, ...opened, headAgeMaxMs: ANY_AGE })()).params.evm?.rules;
  if (rules === undefined)
    throw new RoundtableError("no-certificates", "this table has no `evm.rules`, so its validators sign no state");
  const chainId = chainIdOf(opened.table.networkId, evm);
  const ask = createAsk(connection);
  const deps = { ...connection, ...opened, ask, chainId, stateAgeMaxMs };
  const certified = createCertified(deps);

  async function blockAt(tag: unknown): Promise<ProvenBlock> {
    if (isAbsent(tag) || tag === "latest") return certified.latest(written());
    if (tag === "safe" || tag === "finalized") return certified.newest(0);
    if (typeof tag !== "string" || !/^0x[0-9a-f]{1,13}$/i.test(tag))
      throw unverifiable(`got block ${JSON.stringify(tag)}, want a number, "latest", "safe" or "finalized"`);
    return proveAncestor(ask, await certified.newest(Number(tag)), Number(tag));
  }

  const accountAt = async (address: Hex, tag: unknown) => proveAccount(ask, await blockAt(tag), address);
  const history = createHistory({ ask, askEach: createAskEach(connection), written, certified });
  return {
    ...historyMethods(history, ask, opened.transport),
    ...logMethods(history),
    ...createFilters(history),
    eth_chainId: async () => quantity(chainId),
    eth_blockNumber: async () => quantity((await blockAt("latest")).number),
    eth_getBalance: async ([address, tag]) => quantity((await accountAt(parseAddress(address), tag)).balance),
    eth_getTransactionCount: async ([address, tag]) => quantity((await accountAt(parseAddress(address), tag)).nonce),
    eth_getCode: async ([address, tag]) => proveCode(ask, await blockAt(tag), parseAddress(address)),
    eth_getStorageAt: async ([address, slot, tag]) =>
      proveSlot(ask, await blockAt(tag), parseAddress(address), parseSlot(slot)),
    async eth_call(params) {
      const [{ proveCall }, block] = await Promise.all([import("./localCall"), blockAt(params[1])]);
      return proveCall(ask, block, rules, params);
    },
  } satisfies Record<string, (params: readonly unknown[]) => Promise<unknown>>;
}
