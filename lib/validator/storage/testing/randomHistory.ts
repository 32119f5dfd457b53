/** Generates random histories of writes and crashes, for store tests that do not have their own generator. */
import type { Part, Step } from "./histories";

const TYPES = [
  "propose",
  "attest",
  "finality",
  "nullify",
  "floor",
  "certificate",
  "nullification",
  "candidate",
  "final",
  "pool",
  "evidence",
  "promise",
  "genesis",
] as const satisfies readonly Part["type"][];

/** @param random a seeded generator of numbers in [0, 1) */
export function randomHistory(random: () => number): Step[] {
  const below = (bound: number): number => Math.floor(random() * bound);
  const some = <T>(countMax: number, make: () => T): T[] => Array.from({ length: 1 + below(countMax) }, make);
  const part = (): Part =>
    ({
      type: TYPES[below(TYPES.length)] as "final",
      height: 1 + below(5),
      value: below(6),
      attempt: below(4),
      count: 1 + below(3),
      skip: below(2) === 0,
    }) as Part;
  return some(12, () => ({ batches: some(4, () => some(4, part)), crash: below(2) === 0 }));
}
