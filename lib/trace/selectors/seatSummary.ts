/**
 * A summary of each seat for the page: its part in the round, and how this tab reaches it. Votes were verified by this
 * tab; whether a seat without a link is present is known only from the server.
 */

import type { BlockId, PublicKey } from "@/lib/protocol/chain/ids";
import { hasOnlyOldNews, isAtStandstill, presentRound } from "@/lib/trace/phase";
import { LINKING_MS } from "@/lib/trace/reduceCatchUp";
import { movedSeat } from "@/lib/trace/seating";
import { isLongSilence } from "@/lib/trace/silence";
import type { BlockSummary } from "@/lib/trace/trace";
import type { PeerView, RoundView, View } from "@/lib/trace/view";
import { failureOf } from "./failure";
import { isSeatNumber, nameParts } from "./names";
import { asOf } from "./pastSeats";
import { failedRounds } from "./rounds";

export interface SeatSummary {
  readonly seat: number;
  readonly name: string;
  readonly isPractice: boolean;
  readonly signingKey: string;
  readonly link: SeatLink;
  readonly rttMs: number | null;
  /** The link goes through the server's relay. */
  readonly isThroughServer: boolean;
  readonly isCommitter: boolean;
  /** Its commitment has arrived and its proof was verified. */
  readonly hasCommitted: boolean;
  readonly isProposer: boolean;
  readonly hasProposed: boolean;
  readonly attested: boolean;
  readonly votedFinal: boolean;
  /** P10's reason, if it has voted to give up the round. */
  readonly nullified: number | null;
  /** The last final block that it is known to have voted for. Certificates hold only the votes of the first quorum. */
  readonly head: BlockId | null;
  readonly evidence: number;
}

export type SeatLink =
  | "self"
  | "linked"
  /** This tab or that seat's has just been loaded, and its first links are being made. */
  | "linking"
  /** Linked or present, but its validator does not vote: paused, asleep, or gone. */
  | "suspect"
  /** Present according to the server, but without a link to this tab. */
  | "reported"
  /** The same, seen from an observer, which links to only a few seats. */
  | "present"
  /** Absent according to the server. */
  | "away"
  /** Neither a link nor the server shows whether it is present. */
  | "unknown";

export const LINK_TEXTS: Readonly<Record<SeatLink, string>> = {
  self: "you",
  linked: "connected",
  linking: "connecting",
  suspect: "not voting",
  reported: "no link",
  present: "present",
  away: "offline",
  unknown: "unknown",
};

export const THROUGH_SERVER_TEXT = "through the server";

/** What a tab has told the server about itself (lib/network/signaling/presence.ts). */
interface Member {
  readonly name: string;
  readonly seatKey: PublicKey | null;
  readonly session: string;
  readonly issuedAtMs: number;
}

/** What a tab knows of the seats besides its view, mostly from the server. */
export interface ServerPresence {
  readonly members: readonly Member[];
  readonly online: boolean | null;
  readonly relayUse?: { readonly sessions: readonly string[] };
  /** The seats that this page can pause. It knows their state before any round shows it. */
  readonly controlled?: readonly { readonly seat: number; readonly isPaused: boolean }[];
}

export function seatSummaries(
  view: View,
  serverPresence: ServerPresence,
  round = presentRound(view),
): readonly SeatSummary[] {
  return (view.table?.validators ?? []).map(({ name, signingKey }, seat) => {
    const peer = view.peers.find((it) => it.seat === seat);
    const { short, isPractice } = nameParts(name);
    return {
      seat,
      name: short,
      isPractice,
      signingKey,
      link: linkOf(view, seat, serverPresence),
      rttMs: peer?.rttMs ?? null,
      isThroughServer: peer !== undefined && serverPresence.relayUse?.sessions.includes(peer.session) === true,
      isCommitter: round?.committer === seat,
      hasCommitted: round?.committer === seat && round.drawn !== null,
      isProposer: round?.drawn?.proposer === seat,
      hasProposed: round?.proposal?.proposer === seat,
      attested: round?.attested.some((vote) => vote.seat === seat) ?? false,
      votedFinal: round?.finality.some((vote) => vote.seat === seat) ?? false,
      nullified: round?.nullified.find((vote) => vote.seat === seat)?.reason ?? null,
      head: view.blocks.findLast((block) => hasVotedFor(block, view, seat))?.id ?? null,
      evidence: view.seats[seat]?.evidence ?? 0,
    };
  });
}

function hasVotedFor({ height, signers }: BlockSummary, view: View, seat: number): boolean {
  const then = movedSeat(view.table, seat, asOf(view, height).table);
  return then !== null && (signers?.includes(then) === true || (view.seats[seat]?.votedAt ?? 0) >= height);
}

export function linkOf(view: View, seat: number, known: ServerPresence): SeatLink {
  const link = connectionOf(view, seat, known);
  if (link !== "self" && hasOnlyOldNews(view)) {
    // Such a tab knows only which of its own links are open.
    if (view.peers.some((it) => it.seat === seat)) return "linked";
    return link === "present" ? link : isAtStandstill(view) ? "unknown" : "linking";
  }
  if (link !== "linked" && link !== "present") return link;
  const isPaused = known.controlled?.some((it) => it.seat === seat && it.isPaused) === true;
  // If all of an observer's links lead to stopped validators, it hears nothing of the others.
  if (!isPaused && link === "present" && stalledVoters(view)?.length === 0) return "unknown";
  return isPaused || hasLapsed(view, seat) ? "suspect" : link;
}

/** As {@link linkOf}, but from the links and the server alone, which are current also while the tab catches up. */
export function connectionOf(view: View, seat: number, { members, online }: ServerPresence): SeatLink {
  if (view.seat === seat) return "self";
  const peer = view.peers.find((it) => it.seat === seat);
  if (peer !== undefined) return peer.state === "suspect" || isQuiet(view, peer) ? "suspect" : "linked";
  if (isLinking(view)) return "linking";
  if (online !== true) return "unknown";
  const key = view.table?.validators[seat]?.signingKey;
  const member = members.find(({ seatKey }) => seatKey !== null && seatKey === key);
  if (member === undefined) return "away";
  if (view.seat === null) return "present";
  return hasJustJoined(view, member) || isSettling(view) ? "linking" : "reported";
}

/** Whether this tab has a seat and receives nothing from that one. */
export function isSilent(view: View, seat: number): boolean {
  if (view.seat === null || view.seat === seat) return false;
  const peer = view.peers.find((it) => it.seat === seat);
  return peer === undefined ? !isLinking(view) : peer.state === "suspect" || isQuiet(view, peer);
}

/** Whether a seat without a link is not to be called absent yet. An observer links with a few seats only. */
export const isLinking = ({ seat, beganAt, at }: View): boolean =>
  seat !== null && beganAt !== null && at - beganAt < LINKING_MS;

/** A slow device at a large table needs this long for its links to the validators that the server lists. */
const SETTLING_MS = 15_000;

const isSettling = ({ beganAt, at }: View): boolean => beganAt !== null && at - beganAt < SETTLING_MS;

/**
 * Whether a seat has just told the server that it is here, as a tab does that was reloaded. The time is by its own clock;
 * where the two clocks differ by more, a seat without a link counts as cut off at once.
 */
const hasJustJoined = ({ at }: View, { issuedAtMs }: Member): boolean => Math.abs(at - issuedAtMs) < LINKING_MS;

/** Whether a seat is online, as far as this tab can tell. */
export const isHere = (link: SeatLink): boolean => link === "self" || link === "linked" || link === "present";

/** Whether a seat votes. This tab's own seat does while it validates. */
export const takesPart = (link: SeatLink, { mode }: Pick<View, "mode">): boolean =>
  isHere(link) && (link !== "self" || mode.type === "validating");

/** The number of seats that can vote. */
export const onlineOf = (links: readonly SeatLink[], view: Pick<View, "mode">): number =>
  links.filter((link) => takesPart(link, view)).length;

/**
 * Whether fewer than `q` seats are online, even if those arrive whose links are being made. A validator links to every
 * other seat and knows this from its links. An observer depends on the server, and without it the result is false.
 */
export function isShort(links: readonly SeatLink[], q: number): boolean {
  const here = links.filter((link) => isHere(link) || link === "linking").length;
  return here < q && (links.includes("self") || !links.includes("unknown"));
}

/** Judged by this tab's own trace. A paused validator cannot tell, and seats need not send anything to observers. */
const isQuiet = (view: View, { heardAt }: PeerView): boolean =>
  view.seat !== null && RECEIVING.has(view.mode.type) && isLongSilence(view, heardAt, view.at);

const RECEIVING: ReadonlySet<View["mode"]["type"]> = new Set(["listening", "validating", "observing", "amnesiac"]);

/** The description of a seat for screen readers, with the same facts as the drawing. */
export function describeSeat(summary: SeatSummary, linkText = LINK_TEXTS): string {
  const { seat, name, isPractice, link } = summary;
  const part = [
    summary.isCommitter && (summary.hasCommitted ? "committed" : "must commit"),
    summary.isProposer && (summary.hasProposed ? "proposed" : "must propose"),
    summary.attested && "attested",
    summary.votedFinal && "voted final",
    summary.nullified !== null && "voted to give up the round",
    summary.evidence > 0 && "signed twice",
  ];
  return [
    `Seat ${seat}`,
    !isSeatNumber(name, seat) && name,
    isPractice && "practice",
    linkText[link],
    summary.isThroughServer && THROUGH_SERVER_TEXT,
    ...part,
  ]
    .filter((word) => word !== false)
    .join(", ");
}

/** Which seats have stopped voting, judged by the rounds alone. Links cannot tell, because a paused validator keeps them. */
export function hasLapsed(view: View, seat: number): boolean {
  // P44: validators mark a silent leader themselves.
  if (view.seat !== null) return view.seats[seat]?.silence !== undefined;
  const voters = stalledVoters(view);
  return voters === null ? hasMissedTurn(view, seat) : !voters.includes(seat);
}

/** P13: after the deadline, validators answer a Status with each other's votes. It is sent half a round later. */
const FORWARDED_AT = 1.5;
const RESPONSE_MS = 2_000;

/** The seats that have voted to end a round that is long overdue; null if the round is not. */
function stalledVoters(view: View): readonly number[] | null {
  const round = presentRound(view);
  if (round === undefined || isAtStandstill(view)) return null;
  if (view.at < round.enteredAt + FORWARDED_AT * round.deadlineMs + RESPONSE_MS) return null;
  return [...round.nullified, ...round.finality].map(({ seat }) => seat);
}

/** Whether a recent round has failed for want of this seat, and nothing of the seat was seen since. */
function hasMissedTurn(view: View, seat: number): boolean {
  const from = Math.max(view.seatedFrom, view.decided[0]?.height ?? view.height);
  const failed = [...view.failed, ...failedRounds(view).map((it) => ({ ...it, height: view.height }))];
  const missed = failed.findLast((it) => it.height >= from && failureOf(view, it).seat === seat);
  if (missed === undefined || (view.seats[seat]?.votedAt ?? 0) >= missed.height) return false;
  // P44: a skipped validator's mark ends when the validator is heard again, even if its votes are too late to count.
  if (missed.skipped !== undefined && view.seats[seat]?.silence === undefined) return false;
  const isSince = ({ height }: { readonly height: number }) => height >= missed.height;
  const hasCommitted = ({ committer, drawn }: RoundView) => committer === seat && drawn !== null;
  return (
    !view.decided.filter(isSince).some(hasCommitted) &&
    !view.blocks.filter(isSince).some(({ proposer, signers }) => proposer === seat || signers?.includes(seat))
  );
}
