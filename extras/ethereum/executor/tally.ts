/** E17: the checked votes of each seat. A seat has its own room, so a lying seat displaces only its own votes. */
import type { Hex } from "ox/Hex";
import type { Vote } from "@/extras/ethereum/certificates/format";
import { STATES_MAX } from "./ownStates";

interface Ballot {
  readonly tableHeight: number;
  readonly digest: Hex;
  readonly vote: Vote;
}

/** By signing key. Each list ascends by height. */
export type Tally = Map<string, readonly Ballot[]>;

export const hasVoted = (tally: Tally, signingKey: string, digest: Hex): boolean =>
  tally.get(signingKey)?.some((ballot) => ballot.digest === digest) ?? false;

export function addVotes(tally: Tally, tableHeight: number, digest: Hex, votes: readonly Vote[]): void {
  for (const vote of votes) {
    if (hasVoted(tally, vote.signingKey, digest)) continue;
    const ballots = [...(tally.get(vote.signingKey) ?? []), { tableHeight, digest, vote }];
    tally.set(vote.signingKey, ballots.sort((a, b) => a.tableHeight - b.tableHeight).slice(-STATES_MAX));
  }
}

/** The votes of these seats for each state of one height, in seat order. */
export function votesAt(tally: Tally, seats: readonly string[], height: number): ReadonlyMap<Hex, readonly Vote[]> {
  const byDigest = new Map<Hex, Vote[]>();
  for (const seat of seats)
    for (const { tableHeight, digest, vote } of tally.get(seat) ?? [])
      if (tableHeight === height) byDigest.set(digest, [...(byDigest.get(digest) ?? []), vote]);
  return byDigest;
}
