/**
 * The validators that this browser runs at the table, in this page and in its other tabs, which are its neighbours. Each page
 * announces its validators, and records the faults of its neighbours in its own trace.
 */
import { createStore, type StoreApi } from "zustand/vanilla";
import { isEqual } from "@/lib/page/state/display/sharing";
import { faultChanges } from "@/lib/page/state/lab/faultChanges";
import type { ActiveFault } from "@/lib/trace/fault";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { type Controlled, createOwnSeats, type OwnSeats, seatSeenBy } from "@/lib/validator/session/ownSeats";
import type { Session } from "@/lib/validator/session/session";
import type { Announced, Announcement, Channel, Message } from "./messages";
import { type PageSeat, watchPageSeats } from "./pageSeats";
import { createRemoteCalls } from "./remoteCalls";
import { createTipWatchers } from "./tipWatchers";

export interface RunSeat {
  readonly seat: number;
  readonly isPaused: boolean;
}

export interface BrowserSeats extends OwnSeats {
  readonly store: StoreApi<readonly RunSeat[]>;
  /** Whether another tab runs this seat. */
  isNeighbour(seat: number): boolean;
  /** While this is on, the neighbours send their whole views. */
  survey(isOn: boolean): void;
  /** Reports the highest final block of this browser's validators, now and at each change. Returns a function that stops. */
  watchTip(emit: (height: number) => void): () => void;
  close(): void;
}

export interface NeighbourDeps {
  readonly channel: Channel;
  /** Differs for every load of a page. */
  readonly pageId: string;
  readonly dateMs: () => number;
  readonly after: (delayMs: number, run: () => void) => () => void;
}

export function openBrowserSeats(host: Session, practice: () => readonly Session[], deps: NeighbourDeps): BrowserSeats {
  const { channel, pageId, after } = deps;
  const store = createStore<readonly RunSeat[]>(() => []);
  const pages = new Map<string, Announcement>();
  const here = watchPageSeats(() => [host, ...practice()], update);
  const witness = createWitness(host, deps.dateMs);
  let [wantsViews, isClosed] = [false, false];
  let said: unknown = null;
  const send = (message: Message): void => void (isClosed || channel.postMessage(message));
  const nodeOf = (id: string) =>
    here
      .list()
      .find((seat) => idOf(seat) === id)
      ?.session.node();
  const calls = createRemoteCalls({ pageId, send, nodeOf, after });
  let neighbours: readonly Announced[] = [];
  let controlled: readonly Controlled[] = [];
  const tips = createTipWatchers(update);

  function announce(isNew = false): void {
    const isWhole = [...pages.values()].some((page) => page.wantsViews);
    const [hasTip, wantsTips] = [neighbours.some((it) => it.wantsTips), tips.isWanted()];
    const seats = here.list().map((seat) => ({ ...announced(seat, isWhole, hasTip), wantsTips }));
    const summary = [wantsViews, wantsTips, seats.map(({ session, view }) => [session, view.seq ?? view])];
    if (isNew || !isEqual(summary, said)) send({ type: "seats", from: pageId, seats, wantsViews, isNew });
    said = summary;
  }

  function update(): void {
    const others = presentIn(pages, host, here.list());
    if (!isEqual(others, neighbours)) [neighbours, controlled] = [others, others.map(calls.control)];
    announce();
    tips.take([...here.list(), ...others]);
    witness(others.flatMap(({ view }) => view.faults));
    const seats = [...here.list(), ...others].flatMap((it) => {
      const seat = seatOf(host, it);
      return seat === null ? [] : [{ seat, isPaused: it.view.mode.type === "paused" }];
    });
    if (!isEqual(seats, store.getState())) store.setState(seats, true);
  }

  channel.onmessage = ({ data }) => {
    if (data.type !== "seats") return calls.take(data);
    pages.delete(data.from);
    if (data.seats.length > 0 || data.wantsViews) pages.set(data.from, data);
    if (data.isNew) said = null;
    update();
  };
  announce(true);

  return {
    ...createOwnSeats(host, () => [...practice(), ...controlled]),
    store,
    isNeighbour: (seat) => neighbours.some((it) => seatOf(host, it) === seat),
    watchTip: tips.watch,
    survey(isOn) {
      wantsViews = isOn;
      announce();
    },
    close() {
      here.close();
      wantsViews = false;
      announce();
      isClosed = true;
      channel.close();
    },
  };
}

const seatOf = (host: Session, { view }: PageSeat | Announced): number | null =>
  seatSeenBy(host.store.getState().view, { ...BEFORE_ALL, ...view });

const idOf = ({ session }: PageSeat): string => session.store.getState().self?.session ?? "";

function announced(of: PageSeat, isWhole: boolean, hasTip: boolean): Announced {
  const { seat, mode, table, seatedFrom, tip } = of.view;
  const faults = of.view.faults.filter((fault) => fault.seat === seat);
  const purpose = of.session.store.getState().self?.purpose ?? "seat";
  const view = { ...(isWhole && of.view), ...(hasTip && { tip }), seat, mode, faults, table, seatedFrom };
  return { session: idOf(of), purpose, view };
}

/** A tab that closes says nothing here, so a validator counts only while it is linked with this page. */
function presentIn(pages: ReadonlyMap<string, Announcement>, host: Session, here: readonly PageSeat[]): Announced[] {
  const { view, members } = host.store.getState();
  // An observer has links to a few validators only.
  const present = view.seat === null ? [...view.peers, ...members] : view.peers;
  const bySeat = new Map<number | null, Announced>();
  for (const { seats } of pages.values())
    for (const seat of seats)
      if (present.some(({ session }) => session === seat.session)) bySeat.set(seatOf(host, seat), seat);
  for (const own of here) bySeat.delete(seatOf(host, own));
  bySeat.delete(null);
  return [...bySeat.values()].toSorted((a, b) => (a.view.seat ?? 0) - (b.view.seat ?? 0));
}

function createWitness(host: Session, dateMs: () => number): (faults: readonly ActiveFault[]) => void {
  let recorded: readonly ActiveFault[] = [];
  return (faults) => {
    const { view, left } = host.store.getState();
    // A tab that joins again starts a new trace.
    const isFollowing = view.table !== null && !left;
    const facts = isFollowing ? faultChanges(recorded, faults, false, dateMs()) : [];
    recorded = isFollowing ? faults : [];
    for (const fact of facts) host.node().post({ type: "witness", fact });
  };
}
