/** Says why a call or a transaction has failed: a reason string, a panic, or a custom error of a known contract. */
import type { Hex } from "ox/Hex";
import { decodeNumber, decodeString, safeLine } from "@/extras/ethereum/page/explorer/decode";
import type { Provider, Receipt, Transaction } from "@/extras/ethereum/page/explorer/rpc";
import { readTrace } from "@/extras/ethereum/page/explorer/traces";
import { type Failure, readFailure } from "@/extras/ethereum/page/explorer/transactions";
import { describeRefusal } from "@/extras/ethereum/page/wallet/payment";
import type { Item } from "./abi";
import { decodeSelected } from "./codec";

const REASON_CHARS_MAX = 400;
const ERROR_SELECTOR = "0x08c379a0";
const PANIC_SELECTOR = "0x4e487b71";

/** The codes of Solidity's `Panic(uint256)`. */
const PANICS = new Map([
  [0x01n, "an assertion failed"],
  [0x11n, "arithmetic overflow or underflow"],
  [0x12n, "division or modulo by zero"],
  [0x21n, "a value is outside its enum"],
  [0x22n, "a byte array in storage is damaged"],
  [0x31n, "pop() on an empty array"],
  [0x32n, "an index is out of bounds"],
  [0x41n, "too much memory was allocated"],
  [0x51n, "a function variable was called before it was set"],
]);

/** Null if the data is empty or unknown. */
export function describeRevert(data: Hex, errors: readonly Item[]): string | null {
  const body: Hex = `0x${data.slice(10)}`;
  if (data.startsWith(ERROR_SELECTOR)) return decodeString(body, REASON_CHARS_MAX) || null;
  const code = data.startsWith(PANIC_SELECTOR) ? decodeNumber(body) : null;
  if (code !== null) return `Panic 0x${code.toString(16).padStart(2, "0")} (${PANICS.get(code) ?? "unknown code"})`;
  const error = decodeSelected(errors, data);
  const args = error?.args.map(({ label, text }) => `${label}: ${text}`).join(", ");
  return error && safeLine(`${error.name}(${args})`, REASON_CHARS_MAX);
}

/** Why the node has refused a call. */
export const callRefusal = (cause: unknown, errors: readonly Item[]): string =>
  refusalOf(cause, errors, "The call reverts");

/** Why the wallet has not sent a transaction. It estimates the gas first, which fails if the transaction reverts. */
export const sendRefusal = (cause: unknown, errors: readonly Item[]): string =>
  refusalOf(cause, errors, "Not sent, because it would revert");

function refusalOf(cause: unknown, errors: readonly Item[], lead: string): string {
  const { data } = Object(cause);
  if (typeof data !== "string" || !data.startsWith("0x")) return describeRefusal(cause);
  if (data === "0x") return `${lead} without a reason.`;
  const words = describeRevert(`0x${data.slice(2)}`, errors);
  return words === null ? `${lead} with an error that is not in the ABI: ${safeLine(data, 138)}` : `${lead}: ${words}`;
}

/** `traced` is what happened in the transaction itself. */
export type Cause = Failure | { readonly type: "traced"; readonly message: string; readonly data: Hex | null };

/** Takes the reason from the transaction's trace, or else from a repetition of its call. */
export async function readCause(provider: Provider, transaction: Transaction, receipt: Receipt): Promise<Cause> {
  const [outermost] = (await readTrace(provider, transaction.hash))?.calls ?? [];
  if (outermost?.error == null) return readFailure(provider, transaction, receipt);
  const { error, output } = outermost;
  const words = describeRevert(output, []);
  if (words !== null) return { type: "traced", message: `${error}: ${words}`, data: null };
  return { type: "traced", message: error, data: output === "0x" ? null : output };
}

/** The node's message, with the custom error if it is among these. */
export function describeCause(
  { message, data }: { readonly message: string; readonly data: string | null },
  errors: readonly Item[],
): string {
  const words = data === null ? null : describeRevert(`0x${data.slice(2)}`, errors);
  return words === null ? message : `${message}: ${words}`;
}
