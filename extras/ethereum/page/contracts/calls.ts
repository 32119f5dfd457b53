/** What the page asks the node about a visitor's contract, and the transactions that it sends to one. */

import { concat, type Hex } from "ox/Hex";
import type { TransactionRequest } from "@/extras/ethereum/page/account";
import { safeLine } from "@/extras/ethereum/page/explorer/decode";
import { ask, type Provider, requireResponse } from "@/extras/ethereum/page/explorer/rpc";
import { formatEther } from "@/extras/ethereum/page/selectors/etherText";
import { err, ok, type Result } from "@/lib/base/result";
import type { AbiFunction, Item } from "./abi";
import { decodeResult, type Shown } from "./codec";
import { type Encoded, readAddress } from "./inputs";
import { callRefusal } from "./reverts";

export const deploymentOf = (code: Hex, { args, value }: Encoded): TransactionRequest => ({
  data: concat(code, args),
  value,
});

export const callOf = (to: Hex, { selector }: Item, { args, value }: Encoded): TransactionRequest => ({
  to,
  data: concat(selector, args),
  value,
});

/** The title of a deployment or a call in the list of sent transactions. */
export const titleOf = (action: string, { value }: Encoded): string =>
  value === 0n ? action : `${action} with ${formatEther(value)}`;

interface Query {
  readonly from: Hex;
  readonly to: Hex;
  readonly called: AbiFunction;
  readonly args: Hex;
  readonly errors: readonly Item[];
}

/** Calls a function on the newest state. The error says why the call has no result. */
export async function readResult(provider: Provider, query: Query): Promise<Result<readonly Shown[], string>> {
  const { from, to, called, args, errors } = query;
  let output: Hex;
  try {
    output = await ask(provider, "eth_call", { from, to, data: concat(called.selector, args) }, "latest");
  } catch (cause) {
    requireResponse(cause);
    return err(callRefusal(cause, errors));
  }
  const values = decodeResult(called.outputs, output);
  if (values !== null) return ok(values);
  if (output === "0x") return err("The contract returned nothing. The ABI may belong to another contract.");
  return err(`The result is too large or does not fit the ABI: ${safeLine(output, 202)}`);
}

/** The typed address, if it has code. The code is not compared with an artifact, because it can be a proxy's. */
export async function findContract(provider: Provider, typed: string): Promise<Result<Hex, string>> {
  const address = readAddress(typed);
  if (!address.ok) return address;
  const code = await ask(provider, "eth_getCode", address.value, "latest");
  return code === "0x" ? err("This chain has no contract at this address.") : address;
}
