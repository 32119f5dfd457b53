/**
 * Leader election: the committing validator of a round (P4), and the proposing validator that its random value selects
 * (P6). `whitepaper` is the rule as printed in the paper, which never selects the last seat.
 */

import { unreachable } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { modBytes } from "@/lib/protocol/crypto/modulo";
import { roundInEra } from "./era";
import type { ChainConfig } from "./genesis";
import type { Height, Round, Seat } from "./ids";

/** P4. It rotates with the height too, so that one absent seat does not fail the first round of every height. */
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

/** P6. β is a 64-byte big-endian integer, so the bias of the remainder is below 2⁻⁵⁰⁰. */
export function proposerOf({ params, n }: ChainConfig, beta: Bytes): Seat {
  const modulus = drawModulus({ params, n });
  if (last.beta !== beta || last.modulus !== modulus) last = { beta, modulus, seat: modBytes(beta, modulus) };
  return last.seat;
}

/** The last result, since a round asks for its proposer with nearly every step. The bytes of a random value never change. */
let last: { readonly beta: Bytes | null; readonly modulus: number; readonly seat: Seat } = {
  beta: null,
  modulus: 0,
  seat: 0,
};

/** The modulus for β: n, or n − 1 for the rule as printed. */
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
