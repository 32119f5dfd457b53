/** B5: recognizes a withdrawal that the portal can never pay. The passer would take its ether all the same. It imports no code. */

const PASSER = "0x4200000000000000000000000000000000000016";
/** `initiateWithdrawal(address,uint256,bytes)`, and the digits of its target. */
const WITHDRAWAL = /^0xc2b3e5ac0{24}([\da-f]{40})/;
/** Ether for the zero address, a precompile or the passer's address would reach no owner on the L1. */
const OWNERLESS = /^0x(0{37}[\da-f]{3}|420{36}16)$/;

export interface L2Request {
  readonly to?: unknown;
  readonly data?: unknown;
}

const isWithdrawal = ({ to, data }: L2Request): boolean =>
  String(to).toLowerCase() === PASSER && WITHDRAWAL.test(String(data).toLowerCase());

/** The reason as a sentence, or null for any other transaction. */
export function whyUnpayable(request: L2Request, portal: string | null): string | null {
  if (!isWithdrawal(request)) return null;
  const target = `0x${WITHDRAWAL.exec(String(request.data).toLowerCase())?.[1]}`;
  if (target === portal?.toLowerCase())
    return "The portal never pays a withdrawal to itself, so its ether would be lost. Name the recipient on the L1.";
  return OWNERLESS.test(target)
    ? `No account on the L1 owns ${target}, so the withdrawal's ether would be lost.`
    : null;
}

/** The same for the account of a tab, whose node knows the portal. */
export async function whyRefused(
  request: L2Request,
  node: { request(call: { method: string }): Promise<unknown> },
): Promise<string | null> {
  if (!isWithdrawal(request)) return null;
  const { portal } = Object(await node.request({ method: "roundtable_getBridge" }));
  return whyUnpayable(request, typeof portal === "string" ? portal : null);
}
