/**
 * Reports this seat's links to the server until the table has started, which requires a quorum of linked seats
 * (links.ts). The response lists the seats without a link, so the report is repeated while there are any. Servers of the
 * first releases refuse a request with such a message, so it is sent alone, and not again after a refusal.
 */
import type { Result } from "@/lib/base/result";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Linkage } from "./links";
import type { RoomSnapshot, SignalMessage, SignalResponse } from "./messages";
import type { Presence } from "./presence";
import type { Problem } from "./problem";
import type { SignalingEvent } from "./signalingEvents";

/** Interval of the reports while links are missing. */
export const ASK_MS = 5_000;
/** A new link waits this long for others to be reported with it, unless the table can begin with it. */
export const GATHER_MS = 1_000;
/** A link takes a second or two to come up; a missing one is reported to the page only after this time. */
const OVERDUE_MS = 4_000;

export interface ReporterDeps {
  presence(): Presence;
  post(messages: SignalMessage[]): Promise<Result<SignalResponse, Problem>>;
  emit(event: SignalingEvent): void;
  /** Milliseconds; only differences count. */
  now(): number;
  /** Calls back once after `delayMs`; returns how to cancel. */
  schedule(callback: () => void, delayMs: number): () => void;
}

export interface Reporter {
  /** Signing keys of the seats this one has links with now. */
  report(links: readonly PublicKey[]): void;
  /** Takes the client's events: reports start when the session joins and end when the table starts. */
  hear(event: SignalingEvent): void;
  /** The links last reported; null if `report` was never called. */
  readonly links: readonly PublicKey[] | null;
  stop(): void;
}

export function createReporter(deps: ReporterDeps, initial: readonly PublicKey[] | null): Reporter {
  let links = initial;
  let isWanted = false;
  /** One request at a time; changes meanwhile go with the next. */
  let isBusy = false;
  let isChanged = false;
  let next: { readonly atMs: number; readonly cancel: () => void } | null = null;
  let lobby: Lobby = { seats: [], seatsMax: 0 };
  const overdue = createOverdue(deps.now);

  function cancel(): void {
    next?.cancel();
    next = null;
  }

  async function say(): Promise<void> {
    cancel();
    const { session, seatKey } = deps.presence();
    if (!isWanted || links === null || seatKey === null) return;
    isChanged = isBusy;
    if (isBusy) return;
    isBusy = true;
    const response = await deps.post([{ type: "links", session, seats: [...links] }]);
    isBusy = false;
    if (!isWanted) return;
    if (!response.ok && !response.error.retryable) return want(false);
    const linkage = response.ok ? response.value.linkage : undefined;
    if (linkage !== undefined) deps.emit({ type: "linkage", linkage: overdue(linkage) });
    if (isChanged) return sayChange();
    if (linkage === undefined || isLacking(linkage)) sayWithin(ASK_MS);
  }

  function sayChange(): void {
    if (isLinkedWithAll(lobby, deps.presence(), links ?? [])) void say();
    else sayWithin(GATHER_MS);
  }

  /** Keeps an earlier schedule, so that frequent changes do not postpone the report for ever. */
  function sayWithin(ms: number): void {
    const atMs = deps.now() + ms;
    if (next !== null && next.atMs <= atMs) return;
    cancel();
    next = { atMs, cancel: deps.schedule(() => void say(), ms) };
  }

  function want(next: boolean): void {
    isWanted = next;
    if (next) void say();
    else cancel();
  }

  return {
    get links() {
      return links;
    },
    report(changed) {
      links = changed;
      if (isBusy) isChanged = true;
      else sayChange();
    },
    hear(event) {
      lobby = lobbyAfter(lobby, event);
      if (event.type === "joined") want(event.joined.room.phase !== "sealed");
      else if (event.type === "sealed") want(false);
      // The seats changed. New links cause a report of their own; missing ones need a later report to be noticed.
      else if (event.type === "seats" || event.type === "snapshot") sayWithin(ASK_MS);
    },
    stop: () => want(false),
  };
}

type Lobby = Pick<RoomSnapshot, "seats" | "seatsMax">;

function lobbyAfter(lobby: Lobby, event: SignalingEvent): Lobby {
  if (event.type === "joined") return event.joined.room;
  if (event.type === "snapshot") return event.room;
  return event.type === "seats" ? { ...lobby, seats: event.seats } : lobby;
}

/** Whether the table may begin as far as this seat is concerned: all are there, and it has a link with everybody. */
const isLinkedWithAll = (
  { seats, seatsMax }: Lobby,
  { seatKey }: Pick<Presence, "seatKey">,
  links: readonly PublicKey[],
): boolean => seats.length === seatsMax && seats.every((key) => key === seatKey || links.includes(key));

const isLacking = ({ unlinked, starting }: Linkage): boolean => unlinked.length > 0 || starting;

/** Leaves out pairs that have lacked a link for less than OVERDUE_MS. */
function createOverdue(now: () => number): (linkage: Linkage) => Linkage {
  let since: ReadonlyMap<string, number> = new Map();
  return (linkage) => {
    const { seats, unlinked } = linkage;
    const nameOf = ([a, b]: readonly [number, number]): string => `${seats[a]} ${seats[b]}`;
    since = new Map(unlinked.map((pair) => [nameOf(pair), since.get(nameOf(pair)) ?? now()]));
    return {
      ...linkage,
      unlinked: unlinked.filter((pair) => now() - (since.get(nameOf(pair)) ?? now()) >= OVERDUE_MS),
    };
  };
}
