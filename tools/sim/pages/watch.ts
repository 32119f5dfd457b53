/** Keeps a page for every honest node of a run, and collects its false claims (claims.ts) and its lasting warnings. */

import { noticesOf } from "@/components/notices/notices";
import { failedRound, type Known, learn, nothingKnown } from "@/extras/headless/failedRounds";
import { follows } from "@/extras/simulator/oracle/access";
import { faultyAt } from "@/extras/simulator/oracle/setBooks";
import { advance, type Broken } from "@/extras/simulator/run";
import { instantOf } from "@/extras/simulator/world/clock";
import { signerOf } from "@/extras/simulator/world/keys";
import { count, type Host, isCorrect, type World } from "@/extras/simulator/world/world";
import { memberOf } from "@/lib/network/signaling/testing/samples";
import type { PageState } from "@/lib/page/state/pageSession";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { REASON } from "@/lib/protocol/chain/votes";
import { presentUnknown } from "@/lib/trace/phase";
import { BEFORE_ALL, reduce, reduceAll } from "@/lib/trace/reduce";
import { passTime } from "@/lib/trace/reduceCatchUp";
import { seatName } from "@/lib/trace/selectors/rounds";
import { isHere, seatSummaries } from "@/lib/trace/selectors/seatSummary";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { type Excerpt, falseClaims, falseLogs } from "./claims";
import { asFrozen } from "./freeze";
import { hear, nothingHeard } from "./heard";
import { followLag, noLag } from "./lag";
import type { Witness } from "./present";
import { type FalseClaim, isFaulty, shownKey } from "./truth";

interface Page extends Witness {
  view: View;
  checked: View;
  /** The events that `view` lacks, and the newest ones that it has, without messages. */
  readonly unread: TraceEvent[];
  recent: readonly Excerpt[];
  readonly log: Known;
  /** By paused host, the seat at which this page saw the pause begin. */
  readonly pauses: Map<number, number>;
}

export interface Watch {
  readonly pages: readonly Page[];
  /** The first false claim of each kind. */
  readonly found: Map<string, FalseClaim>;
}

/** A page is checked after this many events for each seat, which is about two rounds, and after the rare events. */
const EVENTS_PER_SEAT = 23;
const RARE: ReadonlySet<TraceEvent["type"]> = new Set(["seated", "halted", "accused", "began", "mode"]);

/** The blocks of a node that has returned are rare too, until it has those that it has missed. */
const isRare = ({ lag }: Page, event: TraceEvent): boolean =>
  RARE.has(event.type) || (event.type === "final" && event.block.height <= lag.missedUntil);

/**
 * The world must be recorded. Watching changes no event of the run.
 * @param frozen a host whose pauses are freezes, of which its page is not told
 */
export function watchPages(world: World, frozen?: Host): Watch {
  const pages = world.hosts.map(
    (host): Page => ({
      host,
      view: BEFORE_ALL,
      checked: BEFORE_ALL,
      lag: noLag(),
      unread: [],
      recent: [],
      log: nothingKnown(),
      heard: nothingHeard(),
      pauses: new Map(),
    }),
  );
  const watch = { pages, found: new Map() };
  const lines = world.recording?.lines ?? [];
  const due = new Set<Page>();
  let read = 0;
  world.afterEvent = () => {
    for (const line of lines.slice(read)) {
      const page = line.type === "host" && pages[line.host];
      if (!page || !isCorrect(page.host)) continue;
      if (world.oracle.judging) hear(world, page.heard, line.event, page.log.leader);
      followLag(world, page.host, page.lag, line.event);
      checkLog(world, watch, page, line.event);
      const events = page.host === frozen ? asFrozen(line.event, page.lag) : [line.event];
      const isDue = page.unread.push(...events) > EVENTS_PER_SEAT * world.config.seats || isRare(page, line.event);
      // A frozen page draws nothing.
      if (isDue && events.length > 0) due.add(page);
    }
    // S39 needs the whole trace.
    if (!world.config.boundaries) lines.length = 0;
    read = lines.length;
    for (const page of due) check(world, watch, page);
    due.clear();
  };
  return watch;
}

function check(world: World, watch: Watch, page: Page): void {
  // A crash may have cut off the events of one input.
  if (page.host.node === null && world.oracle.judging) return;
  count(world, "pages checked");
  const state = stateOf(world, page);
  for (const claim of falseClaims(world, state, page)) note(world, watch, page, claim);
  page.checked = state.view;
}

function checkLog(world: World, watch: Watch, page: Page, event: TraceEvent): void {
  const failed = event.type === "certified" && world.oracle.judging && failedRound(event.certificate, page.log);
  if (failed) for (const claim of falseLogs(world, failed)) note(world, watch, page, claim);
  learn(page.log, event);
}

function note({ nowMs }: World, { found }: Watch, { host }: Page, [rule, what, detail]: FalseClaim): void {
  if (!found.has(what)) found.set(what, [rule, what, `${detail}; host ${host.index} at ${nowMs} ms`]);
}

const TAB = { ...initialPageState("7QK4MZ2X", "Ada", null), online: true };
const MEMBER = { ...memberOf(0), issuedAtMs: 0 };

/** Brings the page up to date. Its server lists the nodes that run. */
export function stateOf(world: World, page: Page): PageState {
  const events = page.unread.splice(0).map((event) => withSlander(world, event));
  const drawn = events.filter(({ type }) => type !== "message");
  page.recent = [...page.recent.slice(-1), { table: page.view.table, events: drawn }];
  page.view = reduceAll(page.view, events);
  // As aloneWatch.ts does in a real tab.
  if (page.view.catchUp !== undefined) page.view = passTime(page.view, instantOf(world, page.host).wallMs);
  showPauses(world, page);
  const members = world.hosts.flatMap(({ node, key }) =>
    node === null || key === null ? [] : { ...MEMBER, seatKey: signerOf(key).publicKey },
  );
  // The worker records this mode, and the simulator has no worker.
  const isObserving = page.host.node?.core.seat === null && page.view.mode.type !== "paused";
  const mode = isObserving ? ({ type: "observing", why: "asked" } as const) : page.view.mode;
  return { ...TAB, members, view: { ...page.view, mode } };
}

/** A faulty validator can sign any reason for giving up a round. In every second round, the page gets the most harmful one. */
function withSlander(world: World, event: TraceEvent): TraceEvent {
  if (event.type !== "counted" || event.kind !== "nullify" || (event.height + event.round) % 2 === 0) return event;
  return (faultyAt(world, event.height) >> event.seat) & 1 ? { ...event, reason: REASON.invalidProposal } : event;
}

/** Tells the page of each pause, as if its user had injected it. */
function showPauses({ hosts }: World, page: Page): void {
  for (const { index: id, key, paused } of hosts) {
    const { view, pauses } = page;
    if ((paused !== null) === pauses.has(id)) continue;
    const seat = pauses.get(id) ?? view.seats.findIndex((_, it) => shownKey(view, it) === key);
    if (seat < 0) continue;
    const about = { id, seat, seq: view.seq, at: view.at, causeSeq: null };
    if (pauses.delete(id)) page.view = reduce(view, { ...about, type: "healed", why: "asked" });
    else {
      pauses.set(id, seat);
      page.view = reduce(view, {
        ...about,
        type: "fault",
        fault: { type: "pause" },
        sinceMs: view.at,
        untilMs: Infinity,
      });
    }
  }
}

/** Two blocks of a table in idle mode (P14), and some slack. */
const WARNING_MS_MAX = 150_000;
/** P17: a validator that has lost its votes casts none for at most this many blocks. The others are right to miss it meanwhile. */
const BARRED_BLOCKS_MAX = 3;

/** Rule 6: continues a healed run until each warning has ended. Liars go on, so a warning may come back. */
export function awaitCalm(world: World, watch: Watch, withinMs = WARNING_MS_MAX): void {
  const { chain } = world.oracle;
  const lastBarred = chain.size + BARRED_BLOCKS_MAX;
  let lasting = watch.pages.flatMap((page) =>
    warningsOf(world, page).map((warning) => ({ page, warning, sinceMs: world.nowMs })),
  );
  while (lasting.length > 0) {
    const height = chain.size + 1;
    const barred = world.hosts.filter(({ node }) => height <= lastBarred && height < (node?.core.voteFloor ?? 0));
    advance(world, world.nowMs + world.config.params.roundMs / 4, () => false);
    lasting = lasting.filter(({ page, warning }) => warningsOf(world, page).includes(warning));
    for (const it of lasting) {
      const { page, warning } = it;
      if (chain.size >= height && barred.some(({ key }) => warning === absenceOf(page, key))) it.sinceMs = world.nowMs;
      if (world.nowMs - it.sinceMs >= withinMs) note(world, watch, page, [6, "a warning does not end", warning]);
    }
    lasting = lasting.filter(({ sinceMs }) => world.nowMs - sinceMs < withinMs);
  }
}

function absenceOf({ view }: Page, key: number | null): string {
  const seat = view.seats.findIndex((_, it) => shownKey(view, it) === key);
  return `${seatName(view, seat)} is absent`;
}

function warningsOf(world: World, page: Page): readonly string[] {
  if (!isCorrect(page.host) || page.host.node === null || !follows(world, page.host)) return [];
  const state = stateOf(world, page);
  const votes = (key: number) =>
    !isFaulty(world, key) && world.hosts.some((it) => it.key === key && it.node?.core.seat != null);
  const isMarked = (seat: number) => state.view.halt === null && state.view.seats[seat]?.silence !== undefined;
  const absent = seatSummaries(state.view, state).filter(
    ({ seat, link }) => (isMarked(seat) || !isHere(link)) && votes(shownKey(state.view, seat)),
  );
  // Healing ends neither a liar's lateness nor the offset of a clock.
  const notices = noticesOf(state).filter(({ kind }) => kind !== "late-proposer" && kind !== "clock-off");
  const unknown = presentUnknown(state.view) ?? [];
  return [
    ...notices.map(({ kind }) => kind),
    ...absent.map(({ seat }) => absenceOf(page, shownKey(state.view, seat))),
    unknown,
  ].flat();
}

export function verdictOf({ found }: Watch): Broken | null {
  const claims = [...found.values()].map(([rule, what, detail]) => `page rule ${rule}: ${what} (${detail})`);
  return claims.length === 0 ? null : { invariant: "page", detail: claims.join("\n"), stack: null };
}
