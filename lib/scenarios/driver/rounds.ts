/** A validator's rounds for tests: with names in place of seats, and with the reason of a failure in words. */

import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { committerOf } from "@/lib/protocol/chain/delegation";
import { roundInEra } from "@/lib/protocol/chain/era";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { NULLIFY_REASONS, type NullifyReason } from "@/lib/protocol/chain/votes";
import { vrfProofToHash } from "@/lib/protocol/crypto/ecvrf";
import { currentRound } from "@/lib/trace/phase";
import { failureOf } from "@/lib/trace/selectors/failure";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { seatName } from "@/lib/trace/selectors/rounds";
import type { FailedRoundView, View } from "@/lib/trace/view";
import { sleep } from "./sleep";

/** One attempt to finalize a block, as one validator has seen it. Lists of names are in the order of the seats. */
export interface Round {
  /** The height of the block. */
  readonly height: number;
  /** The number of the attempt at that height, from 0. */
  readonly round: number;
  /** A round is `skipped` without a timeout if its leader is known to be silent. The current round is `open`. */
  readonly outcome: "final" | "failed" | "skipped" | "open";
  /** Why the round has failed or was skipped, such as `no-proposal`. Null for other rounds. */
  readonly reason: Reason | null;
  /** The validator whose turn it was to send the VRF commitment. */
  readonly committer: string;
  /** The output of the committer's VRF, as 128 hexadecimal digits. Null if no commitment has arrived. */
  readonly commitment: string | null;
  /** The validator that the commitment has drawn, also if it has not proposed. Null without a commitment. */
  readonly proposer: string | null;
  /** The validators that have signed the proposal. */
  readonly attesters: readonly string[];
  /** The validators that have then signed for finality. A quorum of them makes the block final. */
  readonly signers: readonly string[];
  /** The validators that have voted to give the round up. */
  readonly nullifiers: readonly string[];
}

export type Reason = (typeof NULLIFY_REASONS)[NullifyReason];

/** The rounds that the view still has, oldest first. */
export function roundsIn(view: View): Round[] {
  const now = currentRound(view)?.round ?? 0;
  const here = view.rounds.filter(({ enteredAt }) => enteredAt > 0).map((it) => ({ ...it, height: view.height }));
  const isFinal = view.tip.height >= view.height;
  const last = view.blocks.find(({ height }) => height === view.height)?.finalRound ?? now;
  return [
    ...[...view.failed, ...here.filter(({ round }) => round < last)].map((it) => named(view, it, "failed")),
    ...view.decided.map((it) => named(view, it, "final")),
    ...here.filter(({ round }) => round === last).map((it) => named(view, it, isFinal ? "final" : "open")),
  ].sort((a, b) => a.height - b.height || a.round - b.round);
}

interface Source {
  readonly name: string;
  view(): Promise<View>;
  stored(height: number): Promise<StoredRound | null>;
}

const POLL_MS = 50;
/** The wait for one more block. That is enough for several failed rounds in a row. */
const PATIENCE = { rounds: 5, minMs: 20_000 };

/** Waits until the height is final at the validator, for as long as its chain grows. */
export async function finalRound(source: Source, height: number): Promise<Round> {
  if (!Number.isSafeInteger(height) || height < 1)
    throw new TypeError(`round got the height ${height}, want an integer from 1 on.`);
  for (let tip = -1, grownMs = 0; ; await sleep(POLL_MS)) {
    const view = await source.view();
    const stored = view.tip.height < height ? null : await source.stored(height);
    if (stored !== null) return merged(view, height, stored);
    if (Math.min(height, view.tip.height) > tip) [tip, grownMs] = [view.tip.height, performance.now()];
    const timeoutMs = Math.max(PATIENCE.minMs, PATIENCE.rounds * (currentRound(view)?.deadlineMs ?? 0));
    if (performance.now() - grownMs > timeoutMs)
      throw new Error(`Block ${height} is not final at ${source.name}, which is ${view.mode.type} at block ${tip}.`);
  }
}

/** The stored block tells of a round that the validator has missed or forgotten. */
function merged(view: View, height: number, stored: StoredRound): Round {
  const round = roundInEra(stored.round);
  const then = asOf(view, height);
  const seen = roundsIn(view).find((it) => it.height === height && it.round === round);
  // A block that was carried to a later round has the draw of the round in which it was first proposed.
  const beta = stored.round === stored.proposedRound ? vrfProofToHash(Uint8Array.from(stored.commitmentProof)) : null;
  return {
    height,
    round,
    outcome: "final",
    reason: null,
    committer: seatName(then, committerOf(present(then.table, "the table"), height, round)),
    commitment: beta?.ok ? toHex(beta.value) : (seen?.commitment ?? null),
    proposer: beta?.ok ? seatName(then, stored.proposer) : (seen?.proposer ?? null),
    attesters: seen?.attesters ?? [],
    signers: namesOf(then, stored.signers),
    nullifiers: seen?.nullifiers ?? [],
  };
}

function named(view: View, it: FailedRoundView, outcome: Round["outcome"]): Round {
  const { height, round, drawn } = it;
  const then = asOf(view, height);
  const voters = (votes: FailedRoundView["attested"]) =>
    namesOf(
      then,
      votes.map(({ seat }) => seat),
    );
  return {
    height,
    round,
    outcome: outcome === "failed" && it.skipped !== undefined ? "skipped" : outcome,
    reason: outcome === "failed" ? NULLIFY_REASONS[failureOf(view, it).reason as NullifyReason] : null,
    committer: seatName(then, it.committer),
    commitment: drawn?.beta || null,
    proposer: drawn && seatName(then, drawn.proposer),
    attesters: voters(it.attested),
    signers: voters(it.finality),
    nullifiers: voters(it.nullified),
  };
}

const namesOf = (view: View, seats: readonly number[]): string[] =>
  [...new Set(seats)].sort((a, b) => a - b).map((seat) => seatName(view, seat));

/** What a stored block says about the round that has finalized it. */
export interface StoredRound {
  readonly round: number;
  /** Empty for a block that is final by descent (P22). */
  readonly signers: readonly number[];
  readonly proposedRound: number;
  readonly proposer: number;
  readonly commitmentProof: readonly number[];
}

/** Playwright runs this function in a tab too, so it refers to nothing outside itself. */
export const storedRoundOf = (block: BlockDetail | null): StoredRound | null =>
  block && {
    round: (block.certificate ?? block.header).round,
    signers: block.certificate?.signers ?? [],
    proposedRound: block.header.round,
    proposer: block.header.proposer,
    commitmentProof: [...block.header.commitmentProof],
  };
