/**
 * A cache of signature and VRF checks, shared by validators that run in the same thread, as in a devnet. Those
 * validators all receive and verify the same messages. Without the cache, the thread would spend a quarter of its time
 * on repeated checks.
 *
 * Only successes are cached, because a failure is not conclusive: the check may use libsodium, which rejects some
 * signatures that are valid under the protocol's rules (ZIP-215).
 */
import { type Bytes, concatBytes, toHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import { sha256 } from "@/lib/protocol/crypto/hash";
import type { VrfCheck } from "./checks";
import type { SignatureCheck } from "./votes";

/** Each function returns the cached result if the same check has succeeded recently, and otherwise calls `verify`. */
export interface SharedChecks {
  signatures(checks: readonly SignatureCheck[], verify: () => boolean): boolean;
  /** Returns the VRF output β, or null if the proof does not verify. */
  proof(check: VrfCheck, verify: () => Bytes | null): Bytes | null;
}

/** An implementation without a cache, for a validator that has its thread to itself. */
export const UNSHARED: SharedChecks = { signatures: (_, verify) => verify(), proof: (_, verify) => verify() };

/**
 * The capacity of each of the two caches (signatures and VRF proofs). It is enough for all checks of more than ten
 * heights in the largest devnet.
 */
export const SUCCESSES_MAX = 1_024;

export function createSharedChecks(): SharedChecks {
  const [signed, proved] = [new Map<string, boolean>(), new Map<string, Bytes | null>()];
  return {
    signatures: (checks, verify) => once(signed, checks.flatMap(partsOf), verify),
    proof: ({ key, alpha, proof }, verify) => once(proved, [key, alpha, proof], verify)?.slice() ?? null,
  };
}

const partsOf = ({ key, signature, bytes }: SignatureCheck): readonly Bytes[] => [key, signature, bytes];

function once<T>(successes: Map<string, T>, parts: readonly Bytes[], verify: () => T): T {
  // The cache key includes the length of each part, because different parts can concatenate to the same bytes.
  const id = `${toHex(sha256(concatBytes(...parts)))} ${parts.map(({ length }) => length)}`;
  const result = successes.get(id) ?? verify();
  if (result) remember(successes, id, result, SUCCESSES_MAX);
  return result;
}
