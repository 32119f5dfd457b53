/** What really happened in a run, by the records of the simulator's oracle. A key is named by its index. */
import { drawOf, inEra } from "@/extras/simulator/oracle/ownCodec";
import { keyAt, seatAt } from "@/extras/simulator/oracle/setBooks";
import { keyIndexOf } from "@/extras/simulator/world/keys";
import type { World } from "@/extras/simulator/world/world";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { View } from "@/lib/trace/view";

export const keyOf = (signingKey: string): number => keyIndexOf(signingKey as PublicKey);

/** The key that a page names when it shows this seat; −1 if it has no such seat. */
export function shownKey({ table }: View, seat: number): number {
  const validator = table?.validators[seat];
  return validator === undefined ? -1 : keyOf(validator.signingKey);
}

export const isFaulty = ({ oracle, hosts }: World, key: number): boolean =>
  ((oracle.faulty >> key) & 1) === 1 || hosts.some((host) => host.key === key && (host.liar || host.damaged));

/** P43: a page counts rounds within their era. Returns the round that validators sign, in the last revival's era. */
function signedRound({ oracle }: World, height: number, shown: number): number {
  const eras = [...oracle.requests.skipped].flatMap(([from, spans]) =>
    spans.flatMap(({ until }) =>
      from < height || (from === height && inEra(until) <= shown) ? until - inEra(until) : [],
    ),
  );
  return Math.max(0, ...eras) + shown;
}

export function leadersOf(world: World, height: number, round: number) {
  const { committer = -1, proposer = -1 } = drawOf(world, height, signedRound(world, height, round)) ?? {};
  return { committer: keyAt(world, height, committer), proposer: keyAt(world, height, proposer) };
}

export type VoteKind = "attest" | "finality" | "nullify";

/** A faulty key may have signed anything while it had a seat. */
export function hasCast(world: World, key: number, kind: VoteKind, height: number, round: number): boolean {
  const seat = seatAt(world, height, { key });
  if (seat < 0) return false;
  const slot = `${seat}/${signedRound(world, height, round)}/${kind === "attest" ? "attest" : "resolve"}`;
  return world.oracle.heights.get(height)?.slots.get(slot)?.startsWith(kind) === true || isFaulty(world, key);
}

export function hasVotedAt(world: World, key: number, height: number): boolean {
  const seat = seatAt(world, height, { key });
  const masks = world.oracle.heights.get(height)?.votes.values() ?? [];
  return seat >= 0 && [...masks].some((mask) => (mask >> seat) & 1);
}

export type FalseClaim = readonly [
  rule: 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9 | 10 | 11 | 12,
  what: string,
  detail: string,
];
export type Claims = Generator<FalseClaim>;
