/** The maximum size of the log, and the errors with which this folder's functions report a bad index, hash or proof. */
import { err, type Result } from "@/lib/base/result";

/**
 * The maximum number of leaves in a log (P1). Sizes and indices can exceed 32 bits, so shift them with the functions of
 * bits.ts. JavaScript's shift operators would truncate them.
 */
export const LOG_SIZE_MAX = Number.MAX_SAFE_INTEGER;

/** Why an argument or proof is wrong; `detail` has the form "got X, want Y". */
export interface MerkleError {
  readonly code:
    | "out-of-range"
    | "hash-malformed"
    | "node-missing"
    | "proof-too-short"
    | "proof-too-long"
    | "root-mismatch";
  readonly detail: string;
}

export const error = (code: MerkleError["code"], detail: string): Result<never, MerkleError> => err({ code, detail });

/** Returns an `out-of-range` error unless `got` is an integer in [min, max]. Returns undefined if it is. */
export function outOfRange(
  name: string,
  got: number,
  min: number,
  max: number,
): Result<never, MerkleError> | undefined {
  if (Number.isSafeInteger(got) && got >= min && got <= max) return undefined;
  return error("out-of-range", `got ${name} ${got}, want an integer from ${min} to ${max}`);
}
