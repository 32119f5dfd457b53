/** Compares a response of the chain's server with geth's, apart from the differences that the reference documents. */
import { isDeepStrictEqual } from "node:util";
import { CODES } from "@/extras/ethereum/rpc/errors";

export interface RpcResponse {
  result?: unknown;
  error?: { code: number; message: string };
}

/** Each server's estimate is at most 1.5 % too high. */
const ESTIMATE_ERROR = 0.015;
const CALL_METHODS = /^(eth_(call|estimateGas|createAccessList|simulateV1)|debug_traceCall)$/;

/** Returns one line for each difference. Changes both responses. */
export function compareResponses(method: string, ours: RpcResponse, theirs: RpcResponse): string[] {
  const ratio = () => Number(ours.result) / Number(theirs.result);
  if (method === "eth_estimateGas" && Math.abs(ratio() - 1) <= ESTIMATE_ERROR) return [];
  // geth has no such field.
  if (method.startsWith("eth_getBlockBy")) Reflect.deleteProperty(Object(ours.result), "tableHeight");
  // For a failed call, geth surrounds the reason with addresses and amounts.
  const failure = CALL_METHODS.test(method) && ours.error?.code !== CODES.reverted && ours.error;
  if (failure && theirs.error?.message.includes(failure.message.replace(/^.*(failed|transaction): /, "")))
    theirs.error.message = failure.message;
  alignTraces(ours, theirs);
  return differences(ours, theirs, method);
}

/** Removes from two responses the known differences. */
function alignTraces(ours: unknown, theirs: unknown): void {
  if (typeof ours !== "object" || typeof theirs !== "object" || ours === null || theirs === null) return;
  // geth derives a chain ID from the missing signature of a simulated legacy transaction.
  if (Reflect.get(ours, "type") === "0x0" && Reflect.get(ours, "v") === "0x0")
    Reflect.deleteProperty(theirs, "chainId");
  for (const [key, value] of Object.entries(ours)) {
    const other: unknown = Reflect.get(theirs, key);
    // Each of geth's precompiles has its own texts.
    if (value === "invalid input for the precompile" && typeof other === "string") Reflect.set(theirs, key, value);
    else if (value === "max code size exceeded" && String(other).startsWith(value)) Reflect.set(theirs, key, value);
    else if (key === "gasCost" && "error" in ours) Reflect.set(theirs, key, value);
    else alignTraces(value, other);
  }
}

/** One line for each leaf in which two JSON values differ. */
function differences(ours: unknown, theirs: unknown, path: string): string[] {
  if (isDeepStrictEqual(ours, theirs)) return [];
  if (typeof ours !== "object" || typeof theirs !== "object" || ours === null || theirs === null)
    return [`${path}: ours ${JSON.stringify(ours)?.slice(0, 200)}, geth ${JSON.stringify(theirs)?.slice(0, 200)}`];
  const keys = new Set([...Object.keys(ours), ...Object.keys(theirs)]);
  if (Array.isArray(ours) !== Array.isArray(theirs)) return [`${path}: only one value is a list`];
  return [...keys].flatMap((key) => differences(Reflect.get(ours, key), Reflect.get(theirs, key), `${path}.${key}`));
}
