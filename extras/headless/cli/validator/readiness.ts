/**
 * Decides whether a headless validator is alive, and whether it is ready. A ready process does every one of its jobs, at
 * the table's newest block. `/ready`, the metrics, the log and `roundtable seats list` all use this one list of reasons.
 */

import { connectedSeats, type Missing, missingOf } from "@/extras/headless/attendance";
import { conflictIn, stalledSeconds } from "@/extras/headless/ethereum/bridgeHealth";
import type { Execution } from "@/extras/headless/ethereum/execution";
import { countOf } from "@/lib/base/format";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { logLevel } from "@/lib/protocol/chain/logCapacity";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { isOnLostBranch, lostBranchText } from "@/lib/trace/selectors/lostBranch";
import { describeStuck } from "@/lib/trace/texts/requestText";
import type { Mode, ObserverReason, StuckView, TableView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { Duties } from "@/lib/validator/port/port";

/** The facts about a running validator (vitals.ts collects them). */
export interface Vitals {
  readonly view: View;
  /** Null until the validator has started. */
  readonly duties: Duties | null;
  /** The time in the current round, and since the last final block, on the monotonic clock. */
  readonly roundMs: number;
  readonly heightMs: number;
  /** The time for which the view has shown the table as stuck at this block, or as not stuck. */
  readonly stuckMs: number;
  readonly isOnline: boolean;
  readonly isStopping: boolean;
  /** P36: why this founder does not sign the genesis; null unless the table waits for that signature. */
  readonly foundingRefusal: string | null;
  /** Null on a table without state certificates. */
  readonly execution: Execution | null;
  /** B4: the chain lacks the portal's newest output, and catching up cannot change that (bridgeLostBlocks.ts). */
  readonly hasLostBlocks: boolean;
}

export const NO_VITALS: Vitals = {
  view: BEFORE_ALL,
  duties: null,
  roundMs: 0,
  heightMs: 0,
  stuckMs: 0,
  isOnline: false,
  isStopping: false,
  foundingRefusal: null,
  execution: null,
  hasLostBlocks: false,
};

export interface Unready {
  readonly reason: Reason;
  readonly detail: string;
}

/**
 * Why the validator or its executor does not run; null if both do. A missing quorum is no reason, because a restart won't
 * help. Neither is an executor that is loading its state, a full disk or a locked store: the validator resumes by itself.
 * Nor is a halt at a fork, which outlasts a restart.
 */
export function whyUnhealthy(vitals: Vitals): Unready | null {
  if (isStoppedBy(vitals, "storage-quota") || isStoppedBy(vitals, "storage-blocked")) return null;
  if (vitals.view.mode.type === "halted") return null;
  const ended = whyEnded(vitals);
  if (ended !== null || isDiskFull(vitals)) return ended;
  return whyNotReady(vitals).find(({ reason }) => reason === "executor-failed") ?? null;
}

/** The disk is almost full, or a write of the validator or of its executor has found it full. */
export const isDiskFull = (vitals: Vitals): boolean =>
  vitals.view.storageFull ||
  isStoppedBy(vitals, "storage-quota") ||
  /SQLITE_FULL|ENOSPC|EDQUOT|disk is full/.test(vitals.execution?.failure ?? "");

const isStoppedBy = ({ view: { mode } }: Vitals, code: string): boolean =>
  mode.type === "stopped" && mode.code === code;

function whyEnded({ view: { mode, halt } }: Vitals): Unready | null {
  if (halt !== null && isOnLostBranch(halt)) return { reason: "fork", detail: lostBranchText(halt.height) };
  if (mode.type === "halted")
    return { reason: "fork", detail: "the validator has halted because it saw two final blocks at one height" };
  return mode.type === "stopped" ? { reason: "stopped", detail: `the validator has stopped: ${mode.detail}` } : null;
}

/** All reasons why the process is not ready, the most basic first. Empty if the process is ready. */
export function whyNotReady(vitals: Vitals): readonly Unready[] {
  const { view, duties, isStopping, foundingRefusal } = vitals;
  const { table } = view;
  const first = whyEnded(vitals);
  if (first !== null) return [first];
  if (isStopping) return [{ reason: "stopped", detail: "the validator is shutting down" }];
  if (table === null && foundingRefusal !== null)
    return [{ reason: "not-started", detail: `the table has not started: ${foundingRefusal}` }];
  if (table === null || duties === null) return [{ reason: "not-started", detail: "the table has not started" }];
  const started = { ...vitals, table, duties };
  return (Object.keys(CHECKS) as (keyof typeof CHECKS)[]).flatMap((reason) => {
    const detail = CHECKS[reason](started);
    return detail === false ? [] : [{ reason, detail }];
  });
}

/** The validators that are not connected, and those without a vote in a round that is overdue. */
export const missingIn = (vitals: Vitals): readonly Missing[] => missingOf(vitals.view, isOverdue(vitals));

/** While links open, a validator briefly lacks a quorum that it is about to have. */
const STUCK_MS = 5_000;

/** P43: null unless the table has been stuck for some seconds. */
export const stuckIn = ({ view, stuckMs }: Vitals): StuckView | null =>
  stuckMs < STUCK_MS ? null : stuckAtPresent(view);

/** P43: a faulty validator can claim that it votes, so the operator's word counts once no block has come for some seconds. */
export function isStuckWithout({ view, heightMs }: Vitals, table: TableView, without: readonly PublicKey[]): boolean {
  const lack = stuckAtPresent(view) ?? view.agenda.weakened;
  if (lack === undefined || without.length === 0 || heightMs < STUCK_MS) return false;
  const unable = [...lack.lost, ...lack.apart, ...lack.absent];
  const voters = table.validators.filter((it, seat) => !unable.includes(seat) && !without.includes(it.signingKey));
  return voters.length < table.q;
}

/** A node that has too few links for a revival cannot tell, and reports `no-quorum`. */
export function stuckAtPresent({ agenda: { stuck }, table }: View): StuckView | null {
  return stuck && table && (stuck.isCertain || stuck.absent.length <= table.n - table.q) ? stuck : null;
}

export const stuckDetail = (table: TableView, stuck: StuckView): string =>
  `the table is stuck, and continues when every operator has run \`roundtable revive\`: ${describeStuck(table, stuck)}`;

type Started = Vitals & { readonly table: TableView; readonly duties: Duties };

/** P38: a proposer with an answer that is this late takes no more envelopes. */
const ANSWERS_LATE_BLOCKS = 32;

/** Far more than the heaviest Ethereum block takes. */
const EXECUTION_LATE_MS = 30_000;
/** B4: an executor that is this late can lack an output that its own chain has made since. */
const OUTPUT_LATE_MS = 1_000;

/** Each check returns a sentence, or false if it finds nothing wrong. */
const CHECKS = {
  stuck(started) {
    const stuck = stuckIn(started);
    return stuck !== null && stuckDetail(started.table, stuck);
  },
  "seat-lost": ({ view: { mode }, duties }) =>
    (duties.isReplaced ? SEAT_LOST.replaced : mode.type === "observing" && SEAT_LOST[mode.why]) ?? false,
  "no-quorum"({ view, table }) {
    const [connected, needed] = [connectedSeats(view).size, view.seat === null ? 1 : table.q];
    return connected < needed && `${connected} of ${table.n} validators are connected, ${needed} needed`;
  },
  behind({ view: { behindBy }, execution, hasLostBlocks }) {
    if (behindBy > 0) return `the validator is behind by ${countOf(behindBy, "block")}`;
    if (hasLostBlocks || conflictIn(execution) === null || (execution?.lateMs ?? 0) > OUTPUT_LATE_MS) return false;
    return `the validator has yet to find the portal's output ${execution?.newestOutput?.number} in its chain`;
  },
  "not-voting": ({ view: { mode } }) =>
    mode.type !== "validating" && mode.type !== "observing" && `the validator does not vote: ${describeMode(mode)}`,
  "clock-off"({ view, table }) {
    const aheadMs = clockAheadMs(view) ?? 0;
    const by = `${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? "ahead of" : "behind"}`;
    return Math.abs(aheadMs) > table.params.maxDriftMs && `this machine's clock is ${by} the other validators' clocks`;
  },
  "no-blocks"(started) {
    const { view, heightMs, table } = started;
    if (isOverdue(started) || heightMs > blockDueMs(table))
      return `the table has finalized no block for ${Math.round(heightMs / 1_000)} s, and stands at height ${view.tip.height}`;
    // Only a block that becomes final by live votes proves that the table works, and that this node is at its head.
    return view.checked.blocks === 0 && "the table has finalized no block since this process started";
  },
  "disk-full": ({ view }) => view.storageFull && "the disk is almost full",
  "log-full": ({ view, table }) =>
    ["full", "closed"].includes(logLevel(table, view.final)) && "the table's log is full, so it refuses transactions",
  "answers-late": ({ duties: { answersLateBlocks } }) =>
    answersLateBlocks > ANSWERS_LATE_BLOCKS &&
    `the validator's answers to sealed transactions are up to ${answersLateBlocks} blocks late`,
  "executor-failed"({ execution }) {
    const failure = execution && failureOf(execution);
    return failure !== null && `the Ethereum chain's executor has failed: ${failure}`;
  },
  "executor-loading"({ execution }) {
    if (execution === null || failureOf(execution) !== null || isLoaded(execution)) return false;
    return `the Ethereum chain is not loaded yet: ${execution.status?.waiting ?? "the executor is catching up"}`;
  },
  "executor-behind": ({ execution }) =>
    execution !== null &&
    isLoaded(execution) &&
    execution.lateMs > (conflictIn(execution) === null ? EXECUTION_LATE_MS : OUTPUT_LATE_MS) &&
    `the Ethereum chain's executor is ${Math.round(execution.lateMs / 1_000)} s behind the table`,
  "portal-conflict"({ execution, hasLostBlocks }) {
    const conflict = hasLostBlocks ? conflictIn(execution) : null;
    return conflict !== null && `${conflict}, so this validator signs no output and reports no deposit`;
  },
  "portal-frozen": ({ execution }) =>
    execution?.status?.bridge?.isFrozen === true &&
    "the portal is frozen, so the Ethereum chain has ended, and users must escape",
  "l1-unreadable": ({ execution }) =>
    typeof execution?.l1Error === "string" && `the validator cannot read the Layer 1: ${execution.l1Error}`,
  "l1-behind"({ execution, view }) {
    // The seat's reports of the Layer 1 count only once its own chain has executed them.
    if (view.behindBy > 0 || conflictIn(execution) !== null) return false;
    const seconds = stalledSeconds(execution);
    if (seconds === null) return false;
    return `the validator has not seen a certified output on the Layer 1 for ${Math.round(seconds)} s: no relayer works, --l1-url lags, or --l1-depth is too great`;
  },
  backfilling: ({ view: { missing, missingPruned } }) =>
    missing > 0 && !missingPruned && `the validator lacks ${countOf(missing, "older block")}`,
} as const satisfies Record<string, (started: Started) => string | false>;

type Reason = "fork" | "stopped" | "not-started" | keyof typeof CHECKS;
export const REASONS = ["fork", "stopped", "not-started", ...Object.keys(CHECKS)] as readonly Reason[];

const failureOf = ({ failure, status }: Execution): string | null =>
  failure ?? (status?.hasGivenUp ? status.waiting : null);

const isLoaded = ({ status }: Execution): boolean => status?.waiting === null && status.isReady;

/** The observers that were meant to vote. An observer by choice and a waiting newcomer have no entry. */
const SEAT_LOST: Readonly<Partial<Record<ObserverReason, string>>> = {
  replaced: "this key has lost its seat",
  "another-signer": "the validator has stopped voting, because another process signs with its key",
  "memory-lost":
    "the validator may have lost votes, and observes until its chain reaches a set of four or more validators",
  "seat-in-use": "another process is using this seat",
  storage: "the validator cannot use its store",
  "no-seat": "the table has no seat for this process: start it with --watch or --stand-in",
};

function describeMode(mode: Mode): string {
  if (mode.type !== "amnesiac" && mode.type !== "listening") return `its mode is ${mode.type}`;
  return mode.type === "amnesiac" && mode.votesFrom !== undefined
    ? `its mode is amnesiac until the others reach height ${mode.votesFrom}`
    : `its mode is ${mode.type}, and ${mode.heard} of the ${mode.needed} needed validators have reported their heights`;
}

/** The time that the votes of a round's deadline may take to arrive, at least. */
const LATE_VOTES_MS = 5_000;

/**
 * P10: every validator votes by the deadline, and a quorum of votes ends the round. So an overdue round lacks a quorum. An
 * observer does not get all votes, and cannot tell.
 */
function isOverdue({ view: { rounds, seat, table, behindBy }, roundMs }: Vitals): boolean {
  const round = rounds.at(-1);
  if (round === undefined || seat === null || table === null || behindBy > 0) return false;
  return roundMs > round.deadlineMs + Math.max(LATE_VOTES_MS, table.params.roundMs);
}

/** P14: the minute of an idle table, and two rounds with the longest deadline. */
const blockDueMs = ({ params }: TableView): number => 60_000 + 32 * params.roundMs;

/**
 * How far this machine's clock is ahead, by the timestamps of the other validators' blocks (P15). The result is the offset
 * that a majority of them, and more than f, reach or exceed, so faulty clocks cannot cause it. Null if too few are known.
 */
export function clockAheadMs({ seats, table, seat: own }: View): number | null {
  const known = seats.flatMap(({ clockOffMs }, seat) => (clockOffMs === null || seat === own ? [] : [-clockOffMs]));
  const needed = Math.max((table?.f ?? 0) + 1, Math.floor(known.length / 2) + 1);
  const sorted = known.toSorted((a, b) => a - b);
  const [atLeast, atMost] = [sorted.at(-needed), sorted.at(needed - 1)];
  return atLeast === undefined || atMost === undefined ? null : Math.max(0, atLeast) + Math.min(0, atMost);
}
