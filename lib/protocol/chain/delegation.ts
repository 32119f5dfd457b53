/**
 * Leader election: which validator is a round's committer (P4), and which proposer the committer's random value selects
 * (P6). The parameter `delegation` chooses between two rules, `fair` and `whitepaper`. The `whitepaper` rule follows
 * the paper as printed, and never selects the last seat.
 */

import { unreachable } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { modBytes } from "@/lib/protocol/crypto/modulo";
import { roundInEra } from "./era";
import type { ChainConfig } from "./genesis";
import type { Height, Round, Seat } from "./ids";

/**
 * P4: the committer of a round. Under the `fair` rule the committer rotates with the height as well as the round.
 * Otherwise one validator would lead the first round of every height, and all those rounds would fail in its absence.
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

/** The modulus that reduces β to a seat: n, or n − 1 under the whitepaper's rule. */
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
