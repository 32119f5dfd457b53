/**
 * Leader election, in two steps. First, a rotation picks the round's committer, the validator that publishes a random
 * VRF output (P4). Second, that output selects the round's proposer (P6).
 *
 * The parameter `delegation` chooses between two sets of formulas, `fair` and `whitepaper`. The `whitepaper` formulas
 * are as printed in the paper, and never select the last seat.
 */

import { unreachable } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { modBytes } from "@/lib/protocol/crypto/modulo";
import { roundInEra } from "./era";
import type { ChainConfig } from "./genesis";
import type { Height, Round, Seat } from "./ids";

/**
 * P4: returns the round's committer, the validator whose VRF output selects the proposer. Under the `fair` rule, the
 * committer rotates with both the height and the round. Under the `whitepaper` rule it rotates only with the round, so
 * seat 0 is the committer of every height's first round. While seat 0 is offline, all those first rounds fail.
 */
export function committerOf({ params, n }: Pick<ChainConfig, "params" | "n">, height: Height, round: Round): Seat {
  switch (params.delegation) {
    case "fair":
      return (height - 1 + roundInEra(round)) % n;
    case "whitepaper":
      return roundInEra(round) % (n - 1);
    default:
      return unreachable(params.delegation);
  }
}

/**
 * P6: the proposer that the VRF output β selects. β is read as a 64-byte big-endian integer, so the modulo bias is
 * below 2⁻⁵⁰⁰.
 */
export function proposerOf({ params, n }: ChainConfig, beta: Bytes): Seat {
  const modulus = drawModulus({ params, n });
  if (last.beta !== beta || last.modulus !== modulus) last = { beta, modulus, seat: modBytes(beta, modulus) };
  return last.seat;
}

/**
 * Caches the last result of `proposerOf`, because nearly every consensus step asks for the round's proposer. Comparing
 * β by reference is safe, because its bytes are never modified.
 */
let last: { readonly beta: Bytes | null; readonly modulus: number; readonly seat: Seat } = {
  beta: null,
  modulus: 0,
  seat: 0,
};

/** The proposer's seat is the VRF output β modulo this number: n, or n − 1 under the `whitepaper` rule. */
export function drawModulus({ params, n }: Pick<ChainConfig, "params" | "n">): number {
  switch (params.delegation) {
    case "fair":
      return n;
    case "whitepaper":
      return n - 1;
    default:
      return unreachable(params.delegation);
  }
}
