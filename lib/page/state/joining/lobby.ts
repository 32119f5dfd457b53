/** The table before it starts: who holds which seat, according to the server, and the progress of founding (P25). */
import { countOf } from "@/lib/base/format";
import { type Applicant, applicantsOf } from "@/lib/network/signaling/applicants";
import type { Linkage } from "@/lib/network/signaling/links";
import { longestSeated } from "@/lib/network/signaling/starter";
import type { PageState } from "@/lib/page/state/pageSession";
import { quorum } from "@/lib/protocol/chain/quorum";
import { freeName, isGivenName, nameParts, sharesWord } from "@/lib/trace/selectors/names";
import { formatList } from "@/lib/trace/selectors/rounds";
import { describeRelayError } from "@/lib/trace/texts/userError";
import type { HostPresence } from "./hostPresence";

export interface LobbySeat {
  readonly seat: number;
  /** Null: the seat is free. */
  readonly taken: {
    readonly name: string;
    readonly isPractice: boolean;
    readonly isSelf: boolean;
    readonly signingKey: string;
    readonly hasAcknowledged: boolean;
  } | null;
}

export interface Lobby {
  readonly seats: readonly LobbySeat[];
  readonly takenCount: number;
  readonly isFounding: boolean;
  /** True for the validator that has been seated longest. The table's creator may also start it. */
  readonly mayStart: boolean;
  readonly isByInvitation: boolean;
  /** The other joiners that wait for the creator to admit them. */
  readonly applicants: readonly Applicant[];
  /** This tab while it waits to be admitted; otherwise null. */
  readonly ownApplication: Applicant | null;
  /** Number of observers. */
  readonly watching: number;
  /** What the table is waiting for, as a sentence. */
  readonly sentence: string;
  /** Which seats cannot connect, and what may help; null if all can. */
  readonly unreached: string | null;
}

type Known = Pick<
  PageState,
  "room" | "members" | "lobbySeats" | "acknowledged" | "self" | "freed" | "linkage" | "relayUse" | "online" | "trouble"
>;

export function lobbyOf(
  { room, members, lobbySeats, acknowledged, self, freed, linkage, ...ways }: Known,
  awaitsHost = false,
): Lobby {
  const hasStarted = room?.phase === "sealed";
  // A table that started early has no free seats left.
  const size = hasStarted ? lobbySeats.length : Math.max(room?.seatsMax ?? 0, lobbySeats.length);
  const seats = Array.from({ length: size }, (_, seat): LobbySeat => {
    const key = lobbySeats[seat];
    const member = members.find(({ seatKey }) => seatKey !== null && seatKey === key);
    if (key === undefined) return { seat, taken: null };
    const { short, isPractice } = nameParts(member?.name ?? `seat ${seat}`);
    return {
      seat,
      taken: {
        name: short,
        isPractice: isPractice || member?.practice === true,
        isSelf: key === self?.signingKey,
        signingKey: key,
        hasAcknowledged: acknowledged?.includes(seat) ?? false,
      },
    };
  });
  const isFounding = acknowledged !== null;
  const taken = seats.flatMap((seat) => (seat.taken === null ? [] : [seat.taken]));
  const applicants = applicantsOf(room, members, lobbySeats);
  const ownApplication = applicants.find(({ seatKey }) => seatKey === self?.signingKey) ?? null;
  const isAdmissible = ownApplication !== null && !isFounding && taken.length < size;
  return {
    seats,
    isByInvitation: room?.byInvitation === true,
    applicants: applicants.filter((applicant) => applicant !== ownApplication),
    ownApplication,
    takenCount: taken.length,
    isFounding,
    mayStart: self !== null && self.signingKey !== null && longestSeated(lobbySeats, members) === self.signingKey,
    watching: members.filter(({ role }) => role === "observer").length,
    sentence: hasStarted
      ? JOINING
      : isAdmissible
        ? WAITING
        : sentenceOf(seats.length, taken, isFounding, { freed, linkage }, awaitsHost),
    unreached: isFounding || hasStarted || linkage === null ? null : describeUnreached(linkage, taken, remedyOf(ways)),
  };
}

/** In a larger room, too many people would lose the name that they had at their last table. */
const UNLIKE_NAMES_MAX = 8;

/**
 * A new name if this tab's given name is also that of an earlier seat, or in a small room shares a word with it; otherwise
 * null. A signed name stays, and so does that of a newcomer, whose request for a seat carries it.
 * @param brought the tab's name before a reload or "Start over". It may share a word, because people know it already.
 */
export function distinctName(
  { name, self, room, members, lobbySeats, acknowledged, view }: PageState,
  random: () => number,
  brought: string | null = null,
): string | null {
  if (room?.phase === "sealed" || view.table !== null || acknowledged !== null) return null;
  if (self?.signingKey == null || !isGivenName(name)) return null;
  const own = lobbySeats.indexOf(self.signingKey);
  const earlier = own < 0 ? lobbySeats : lobbySeats.slice(0, own);
  const mayShareWord = name === brought || members.length > UNLIKE_NAMES_MAX;
  const isLike = (other: string) => (mayShareWord ? name === other : sharesWord(name, other));
  const isTaken = members.some((it) => isLike(it.name) && it.seatKey !== null && earlier.includes(it.seatKey));
  const names = members.map((it) => it.name);
  return isTaken ? freeName(names, random) : null;
}

/** Maximum number of names to list. */
const NAMES_MAX = 4;

/** The seated participants, for use in a sentence: "you and Ben". */
export const describePresent = (lobby: Lobby): string => formatList(presentOf(lobby));

/** Describes the effect of seating `more` practice validators. If no seat stays free, that starts the table. */
export function describePractice(lobby: Lobby, more: number): string {
  const theirs =
    more === 1 ? "It runs in this page, and returns with it." : "They run in this page, and return with it.";
  if (lobby.takenCount + more < lobby.seats.length) return theirs;
  const all = formatList([...presentOf(lobby), countOf(more, "practice validator")]);
  return `Starts the table with ${all}. ${theirs}`;
}

function presentOf({ seats, takenCount }: Lobby): readonly string[] {
  if (takenCount > NAMES_MAX) return [`the ${takenCount} who are here`];
  return seats.flatMap(({ taken }) => (taken === null ? [] : [taken.isSelf ? "you" : taken.name]));
}

/**
 * What a guest reads while the host is not there, and whether this guest may start the table. Only the guest who has been
 * seated longest may, as the server requires, so that a class does not race for the button.
 */
export function withoutHost(
  { seats, takenCount, mayStart, isByInvitation }: Lobby,
  presence: Exclude<HostPresence, "here">,
): { readonly words: string; readonly isOffered: boolean } {
  const first = seats.find(({ taken }) => taken?.isPractice === false)?.taken;
  if (isByInvitation) return { words: "The host is away. Only the host can admit joiners.", isOffered: false };
  if (first == null || takenCount === seats.length) return { words: "The host is away.", isOffered: false };
  const who = mayStart ? "you" : first.name;
  return presence === "away"
    ? { words: `The host is away. After a minute, ${who} can start the table.`, isOffered: false }
    : { words: `The host has been away for a minute, so ${who} can start the table.`, isOffered: mayStart };
}

/** The server reports that the table has started, but this tab has not read the signed genesis yet. */
const JOINING = "The table is running, and this tab is joining it.";

const WAITING = "This table is by invitation. Waiting for its creator to admit you to a seat.";

function describeQuorum(n: number): string {
  if (quorum(n) < n) return `${quorum(n)} of the ${n}`;
  return n === 2 ? "both" : `all ${n}`;
}

type Taken = NonNullable<LobbySeat["taken"]>;

function sentenceOf(
  size: number,
  taken: readonly Taken[],
  isFounding: boolean,
  { freed, linkage }: Pick<Known, "freed" | "linkage">,
  awaitsHost: boolean,
): string {
  const missing = taken.filter(({ hasAcknowledged }) => !hasAcknowledged).map(({ name }) => name);
  if (isFounding)
    return missing.length === 0
      ? "All validators have signed. The table is starting."
      : `Starting the table: ${formatList(missing)} still ${missing.length === 1 ? "has" : "have"} to sign.`;
  const free = size - taken.length;
  const isUnlinked = linkage !== null && linkage.unlinked.length > 0;
  const now =
    isUnlinked && (free <= 0 || linkage.starting)
      ? `${free <= 0 ? "All seats are taken." : "An early start was requested."} The table starts when ${describeQuorum(taken.length)} are connected to each other.`
      : free <= 0
        ? "All seats are taken. The table is about to start."
        : `${taken.length} of ${countOf(size, "seat")} taken. The table starts when ${free === 1 ? "the last one is" : "all are"}${awaitsHost ? ", or when the host starts it" : ""}.`;
  return freed === null ? now : `${describeFreed(freed)} ${now}`;
}

function describeFreed({ names, reason }: NonNullable<Known["freed"]>): string {
  const who = names.length === 0 ? "A validator" : formatList(names);
  return `${who} ${reason === "left" ? "left" : "did not respond"} while the table was starting.`;
}

/** Lists each missing connection once, starting with this tab and then the seats that lack the most connections. */
function describeUnreached({ seats, unlinked }: Linkage, taken: readonly Taken[], remedy: string): string | null {
  const whoIs = (seat: number): Taken | undefined => taken.find(({ signingKey }) => signingKey === seats[seat]);
  let pairs = unlinked
    .map((pair) => pair.map(whoIs))
    .filter((pair): pair is [Taken, Taken] => !pair.includes(undefined));
  const said: string[] = [];
  while (pairs.length > 0 && said.length < SAID_MAX) {
    const lacks = (who: Taken): number => pairs.filter((pair) => pair.includes(who)).length;
    const [most] = pairs.flat().toSorted((a, b) => Number(b.isSelf) - Number(a.isSelf) || lacks(b) - lacks(a));
    if (most === undefined) break;
    const others = pairs.filter((pair) => pair.includes(most)).map(([a, b]) => (a === most ? b : a));
    said.push(
      `${most.isSelf ? "You have" : `${most.name} has`} no connection with ${formatList(others.map(({ name }) => name))}.`,
    );
    pairs = pairs.filter((pair) => !pair.includes(most));
  }
  return said.length === 0 ? null : [...said, remedy].join(" ").trim();
}

function remedyOf({ relayUse: { error }, online, trouble }: Pick<Known, "relayUse" | "online" | "trouble">): string {
  // In these two cases, a notice says what to do.
  if (online === false) return "";
  if (trouble?.code === "no-webrtc") return error ?? "";
  return `${error === null ? TRYING : describeRelayError(error)} A tab that was closed frees its seat within a minute.`;
}

/** Maximum number of sentences. Further missing connections are listed once these are established. */
const SAID_MAX = 3;
const TRYING = "The tabs keep trying, directly and through the server. If this lasts, the other page may say why.";
