/** What a chain may answer before it has the table's newest block. Its nonces, balances and missing receipts would mislead. */
import { unavailable } from "./errors";

const TIMELESS =
  /^(eth_(chainId|syncing|accounts|unsubscribe|uninstallFilter)|net_(version|listening)|web3_clientVersion|roundtable_get(Certificate|Pieces|Bridge))$/;

/** The position of the block's number. An escape (B5) needs these methods when no validator is left to catch up with. */
const NUMBER_AT = new Map([
  ["eth_getBlockByNumber", 0],
  ["eth_getProof", 2],
]);

/** Blocks are final, so a block up to `headNumber` is never out of date. */
export function needsNewestBlock({ method, params }: { method: string; params: object }, headNumber: number): boolean {
  const block: unknown = Array.isArray(params) && params[NUMBER_AT.get(method) ?? -1];
  return !TIMELESS.test(method) && !(typeof block === "string" && Number(block) <= headNumber);
}

export const catchingUp = () => unavailable("the Ethereum chain is starting or catching up; try again later");
