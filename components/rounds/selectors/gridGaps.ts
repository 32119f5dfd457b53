/**
 * Explains the cells of the Rounds grid in which a vote is missing. A quorum needs only some of the votes, so a missing
 * vote may be not needed, or part of a gap in which its validator had stopped. If this tab cannot tell, the cell stays empty.
 */

import type { Column, Mark } from "@/lib/page/selectors/roundsGrid";
import { failureOf } from "@/lib/trace/selectors/failure";
import { failedRounds } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";
import type { GridRow } from "./gridRows";

/** The heights `from` to `to`, both inclusive. */
export interface Gap {
  readonly signingKey: string;
  readonly from: number;
  readonly to: number;
  readonly mark: "paused" | "stopped";
}

/** Several for each seat of the largest table. */
const GAPS_MAX = 256;

/** The known gaps, with those of the validators that are stopped now. A sandbox that is rewound loses the later ones. */
export function withStopped(known: readonly Gap[], rows: readonly GridRow[], height: number): readonly Gap[] {
  const now = rows.flatMap(({ signingKey, since, isPaused }): Gap[] =>
    since === null ? [] : [{ signingKey, from: since, to: height, mark: isPaused ? "paused" : "stopped" }],
  );
  const isReplaced = (old: Gap) => now.some((it) => it.signingKey === old.signingKey && it.from <= old.from);
  return [...known.filter((it) => it.to <= height && !isReplaced(it)), ...now].slice(-GAPS_MAX);
}

/** A hidden page does not see a pause, but the rounds show it: a missed turn, and no sign of that validator around it. */
export function gapsAroundMissedTurns(view: View): readonly Gap[] {
  const failed = [...view.failed, ...failedRounds(view).map((it) => ({ ...it, height: view.height }))];
  const gaps: Gap[] = [];
  for (const round of failed) {
    const { height, drawn, committer, nullified, proposal, unverified } = round;
    // A leader whose message has arrived was running.
    if (proposal !== null || unverified !== undefined) continue;
    const seat = drawn?.proposer ?? committer;
    const signingKey = view.table?.validators[seat]?.signingKey;
    if (signingKey === undefined || height < view.seatedFrom || nullified.some((it) => it.seat === seat)) continue;
    if (gapAt(gaps, signingKey, height) || failureOf(view, round).seat !== seat) continue;
    const signs = heightsWithSigns(view, seat);
    // Any validator may have voted for a block whose certificate this tab has not seen.
    const unseen = view.blocks.findLast((it) => it.height < height && it.signers === null)?.height ?? 0;
    const from = Math.max(view.seatedFrom, unseen + 1, ...signs.filter((it) => it <= height).map((it) => it + 1));
    const to = Math.min(view.height, ...signs.filter((it) => it > height).map((it) => it - 1));
    if (from <= height) gaps.push({ signingKey, from, to, mark: "stopped" });
  }
  return gaps;
}

function heightsWithSigns({ blocks, decided, seats }: View, seat: number): readonly number[] {
  const active = [
    ...blocks.filter(({ signers, proposer }) => proposer === seat || signers?.includes(seat)),
    ...decided.filter(({ committer, attested }) => committer === seat || attested.some((it) => it.seat === seat)),
  ];
  return [seats[seat]?.votedAt ?? 0, ...active.map(({ height }) => height)];
}

const gapAt = (gaps: readonly Gap[], signingKey: string, height: number): Gap | undefined =>
  gaps.find((it) => it.signingKey === signingKey && it.from <= height && height <= it.to);

export function withAbsences(column: Column, rows: readonly GridRow[], gaps: readonly Gap[]): Column {
  const quorums = quorumsIn(column);
  const cells = column.cells.map((marks, seat) => {
    const row = rows[seat];
    if (marks === null || row === undefined) return marks;
    const gap = gapAt(gaps, row.signingKey, column.height);
    if (gap !== undefined) return marks.some(isVote) ? marks : [...marks, gap.mark];
    // A validator that has stopped followed the chain until its gap began.
    const follows = row.isFollowing || row.since !== null || marks.some(isVote);
    return follows && column.isRecorded ? withSpare(column, marks, quorums) : marks;
  });
  return { ...column, cells };
}

const isAttestation = (mark: Mark): boolean => mark.startsWith("attest");

export const isVote = (mark: Mark): boolean => isAttestation(mark) || mark === "finality" || mark === "skip";

/** The votes of which the column shows a quorum. Without that, a missing vote may be one that this tab did not receive. */
function quorumsIn({ cells, need }: Column): readonly Mark[] {
  const votes = cells.flatMap((marks) => marks?.filter(isVote) ?? []);
  return [...new Set(votes)].filter((kind) => votes.filter((it) => it === kind).length >= need);
}

function withSpare({ outcome }: Column, marks: readonly Mark[], quorums: readonly Mark[]): readonly Mark[] {
  if (outcome !== "final") return quorums.includes("skip") && marks.length === 0 ? ["spareSkip"] : marks;
  if (marks.includes("skip")) return marks;
  const all: Mark[] = marks.filter((mark) => mark !== "finality");
  if (!marks.some(isAttestation) && quorums.some(isAttestation)) all.push("spareAttest");
  if (marks.includes("finality")) all.push("finality");
  else if (quorums.includes("finality")) all.push("spareFinality");
  return all;
}
