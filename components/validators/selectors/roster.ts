/**
 * The rows of the table of validators, and the health of the whole table: who is voting, how many more may fail, and
 * how many of them run in this browser.
 */
import { countOf } from "@/lib/base/format";
import type { Voting } from "@/lib/page/selectors/quorum";
import { hasLeft, hasOnlyOldNews, isCatchingUp, presentRound } from "@/lib/trace/phase";
import {
  LINK_TEXTS,
  type SeatSummary,
  type ServerPresence,
  seatSummaries,
  THROUGH_SERVER_TEXT,
} from "@/lib/trace/selectors/seatSummary";
import type { View } from "@/lib/trace/view";

export interface SeatRow {
  readonly seat: number;
  readonly name: string;
  readonly summary: SeatSummary;
  readonly where: Where;
  readonly status: string;
  readonly role: string;
  /** Null without a link. */
  readonly release: string | null;
  /** The highest final block it has, known from its vote at the next height. */
  readonly head: number | null;
  /** Blocks behind this tab's tip; 0 if level or ahead. */
  readonly lag: number | null;
  readonly rttMs: number | null;
  readonly clockOffMs: number | null;
  readonly committed: number;
  readonly proposed: number;
  /** Rounds in which it should have committed or proposed and nothing arrived (P3: the only way to bias the draw). */
  readonly withheld: number;
  readonly evidence: number;
}

export type Where = "you" | "practice" | "this browser" | "elsewhere" | "unknown";

/** @param local sessions in this browser; null if unknown */
export function rosterOf(
  view: View,
  serverPresence: ServerPresence,
  local: ReadonlySet<string> | null,
): readonly SeatRow[] {
  return seatSummaries(view, serverPresence).map((summary) => {
    const { seat, name, rttMs, evidence } = summary;
    const counted = view.seats[seat];
    const head = headOf(view, seat);
    return {
      seat,
      name,
      summary,
      where: whereOf(view, summary, local),
      status: statusOf(view, summary),
      role: roleOf(view, summary),
      release: view.agenda.releases[seat] ?? null,
      head,
      lag: head === null ? null : Math.max(0, view.tip.height - head),
      rttMs,
      clockOffMs: counted?.clockOffMs ?? null,
      committed: counted?.committed ?? 0,
      proposed: counted?.proposed ?? 0,
      withheld: (counted?.missedCommits ?? 0) + (counted?.missedProposals ?? 0),
      evidence,
    };
  });
}

const SELF_TEXTS: Readonly<Record<View["mode"]["type"], string>> = {
  waiting: "waiting",
  listening: "syncing first",
  validating: "validating",
  observing: "watching",
  amnesiac: "votes lost",
  paused: "paused",
  halted: "halted",
  stopped: "stopped",
};

function headOf(view: View, seat: number): number | null {
  if (seat === view.seat) return view.tip.height;
  const votedAt = view.seats[seat]?.votedAt ?? null;
  return votedAt === null || hasOnlyOldNews(view) ? null : votedAt - 1;
}

function whereOf(view: View, { seat, link, isPractice }: SeatSummary, local: ReadonlySet<string> | null): Where {
  if (link === "self") return "you";
  const session = view.peers.find((peer) => peer.seat === seat)?.session;
  if (session === undefined || local === null) return isPractice ? "practice" : "unknown";
  if (isPractice) return "practice";
  return local.has(session) ? "this browser" : "elsewhere";
}

function roleOf(view: View, summary: SeatSummary): string {
  if (summary.nullified !== null) return "voted to give up";
  if (summary.votedFinal) return "voted final";
  if (summary.attested) return "attested";
  if (summary.isProposer) return summary.hasProposed ? "proposed" : "must propose";
  if (summary.isCommitter) return summary.hasCommitted ? "committed" : "must commit";
  return presentRound(view)?.proposal === null ? "waits" : "–";
}

export interface Health extends Voting {
  /** Seats that may still fail; negative: seats that are missing. */
  readonly spare: number;
  /** Seats in this browser, with this tab's, and how many of them are online; null if unknown. */
  readonly here: { readonly all: number; readonly online: number } | null;
}

export function healthOf(
  view: View,
  voting: Voting,
  rows: readonly SeatRow[],
  local: ReadonlySet<string> | null,
): Health {
  const online = rows.filter(({ seat }) => voting.seats.includes(seat));
  const sessions = new Map(view.peers.map(({ seat, session }) => [seat, session]));
  const isLocal = ({ seat, where }: SeatRow) => where === "you" || local?.has(sessions.get(seat) ?? "") === true;
  return {
    ...voting,
    spare: online.length - voting.need,
    here: local === null ? null : { all: rows.filter(isLocal).length, online: online.filter(isLocal).length },
  };
}

/** "can lose 1 more", "1 more is needed: the table waits". */
export function describeSpare({ spare, bound, uncounted }: Health): string {
  if (uncounted !== undefined || bound !== null) return "other validators' status unknown";
  if (spare < 0) return `${countOf(-spare, "more is", "more are")} needed: the table waits`;
  return spare === 0 ? "can lose none" : `can lose ${spare} more`;
}

/** Validators in one browser fail together, so failures are counted by browser. */
export function describeBrowser({ here, n, spare, uncounted }: Health): string | null {
  if (uncounted !== undefined || here === null || here.all === 0) return null;
  const seats = `${here.all} of ${countOf(n, "seat")} ${here.all === 1 ? "is" : "are"} in this browser`;
  return here.online > spare
    ? `${seats}: the table stops if this browser closes`
    : `${seats}: the table continues if this browser closes`;
}

function statusOf(view: View, { link, isThroughServer }: SeatSummary): string {
  if (link === "self" && hasLeft(view)) return "left";
  if (link === "self") return isCatchingUp(view) ? "catching up" : SELF_TEXTS[view.mode.type];
  return link === "linked" && isThroughServer ? THROUGH_SERVER_TEXT : LINK_TEXTS[link];
}
