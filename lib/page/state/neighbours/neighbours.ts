/**
 * The validators that this browser runs at the table, in this page and in its other tabs, which are its neighbours. Each page
 * announces its validators, and records the faults of its neighbours in its own trace.
 */

import { createStore, type StoreApi } from "zustand/vanilla";
import { createCalls } from "@/lib/base/calls";
import { NodeError } from "@/lib/client/nodeError";
import { isEqual } from "@/lib/page/state/display/sharing";
import { faultChanges } from "@/lib/page/state/lab/faultChanges";
import type { ActiveFault } from "@/lib/trace/fault";
import { BEFORE_ALL, reduce } from "@/lib/trace/reduce";
import { seatSeenBy } from "@/lib/trace/seating";
import type { View } from "@/lib/trace/view";
import { controlsOf, inspect, remote } from "@/lib/validator/session/inspection";
import type { NodeClient } from "@/lib/validator/session/node";
import type { Controlled, OwnSeats } from "@/lib/validator/session/ownSeats";
import type { Session } from "@/lib/validator/session/session";
import type { Announced, Announcement, Channel, Message } from "./messages";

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
  const nodeOf = (id: string) => {
    const own = here.list().find((seat) => idOf(seat) === id);
    return own && remote.serve(own.session);
  };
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
    ...controlsOf(host).seats(() => [...practice(), ...controlled]),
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
    for (const fact of facts) inspect(host).witness(fact);
  };
}

// The validators of this page as other tabs see them. A hidden page gets its views late, so modes and faults are watched.

interface PageSeat {
  readonly session: Session;
  /** The session's view, with every change of its mode and faults applied. */
  readonly view: View;
}

interface PageSeats {
  /** Those that have a seat. */
  list(): readonly PageSeat[];
  close(): void;
}

/** @param sessions the page's own first; its store must change whenever the list does */
export function watchPageSeats(sessions: () => readonly Session[], onChange: () => void): PageSeats {
  const watched = new Map<Session, { view: View; readonly stops: readonly (() => void)[] }>();

  function watch(session: Session): void {
    const take = (view: View): void => {
      seen.view = view;
      onChange();
    };
    const stops = [
      session.store.subscribe(({ view }, before) => {
        sync();
        // A session that has joined again numbers its events from the start.
        take(view.seq >= seen.view.seq || view.seq < before.view.seq ? view : seen.view);
      }),
      ...(["mode", "fault", "healed"] as const).map((type) =>
        session.onEvent(type, (event) => {
          // The events in between are still to come, so the gap is no freeze.
          if (event.seq > seen.view.seq) take(reduce({ ...seen.view, at: event.at }, event));
        }),
      ),
    ];
    const seen = { view: session.store.getState().view, stops };
    watched.set(session, seen);
  }

  function sync(all = sessions()): void {
    for (const session of all) if (!watched.has(session)) watch(session);
    for (const [session, { stops }] of watched) {
      if (all.includes(session)) continue;
      for (const stop of stops) stop();
      watched.delete(session);
    }
  }

  sync();
  return {
    list: () =>
      Array.from(watched, ([session, { view }]) => ({ session, view })).filter(
        ({ session, view }) => view.seat !== null && view.table !== null && !session.store.getState().left,
      ),
    close: () => sync([]),
  };
}

interface RemoteCalls {
  control(seat: Announced): Controlled;
  take(message: Exclude<Message, Announcement>): void;
}

interface RemoteCallsDeps {
  readonly pageId: string;
  readonly send: (message: Message) => void;
  /** The validator of this page that has the session ID. */
  readonly nodeOf: (session: string) => Pick<NodeClient, "ask" | "post"> | undefined;
  readonly after: (delayMs: number, run: () => void) => () => void;
}

/** A tab that is silent for this long was closed, or the browser has frozen it. */
const RESPONSE_MS = 15_000;

/** Passes commands and questions to a validator in another tab, and serves those for the validators of this page. */
function createRemoteCalls({ pageId, send, nodeOf, after }: RemoteCallsDeps): RemoteCalls {
  const calls = createCalls<unknown>();

  const remoteNode = (session: string): Pick<NodeClient, "ask" | "post"> => ({
    post: (message) => send({ type: "post", session, message }),
    ask(question) {
      let cancel = (): void => undefined;
      const response = calls.ask((id) => {
        cancel = after(RESPONSE_MS, () =>
          calls.fail(id, new NodeError("unreachable", "the other tab does not respond")),
        );
        send({ type: "ask", session, from: pageId, id, question });
      });
      return response.finally(() => cancel()) as Promise<never>;
    },
  });

  function serve({ session, from: to, id, question }: Extract<Message, { type: "ask" }>): void {
    nodeOf(session)
      ?.ask(question)
      .then(
        (response) => send({ type: "response", to, id, response }),
        ({ code = "crash", message }) => send({ type: "refusal", to, id, code, detail: message }),
      );
  }

  return {
    control({ session, purpose, view }) {
      const state = { view: { ...BEFORE_ALL, ...view }, left: false, self: { purpose } };
      return remote.control(remoteNode(session), state);
    },
    take(message) {
      if (message.type === "post") nodeOf(message.session)?.post(message.message);
      else if (message.type === "ask") serve(message);
      else if (message.to !== pageId) return;
      else if (message.type === "response") calls.settle(message.id, message.response);
      else calls.fail(message.id, new NodeError(message.code, message.detail));
    },
  };
}

// The parts of a page that follow the highest final block of this browser's validators.

interface TipWatchers {
  isWanted(): boolean;
  watch(emit: (height: number) => void): () => void;
  take(seats: readonly { readonly view: Partial<Pick<View, "tip">> }[]): void;
}

/** @param onChange called when a watcher has come or gone */
function createTipWatchers(onChange: () => void): TipWatchers {
  /** Each watcher with the height that it has been told. A final block stays final when the tab that reported it closes. */
  const told = new Map<(height: number) => void, number>();
  return {
    isWanted: () => told.size > 0,
    watch(emit) {
      told.set(emit, 0);
      onChange();
      return () => {
        told.delete(emit);
        onChange();
      };
    },
    take(seats) {
      for (const [emit, known] of told) {
        const height = Math.max(...seats.map(({ view }) => view.tip?.height ?? 0));
        if (height <= known) continue;
        told.set(emit, height);
        emit(height);
      }
    },
  };
}
