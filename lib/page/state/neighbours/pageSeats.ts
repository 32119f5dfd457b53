/** The validators of this page as other tabs see them. A hidden page gets its views late, so modes and faults are watched. */
import { reduce } from "@/lib/trace/reduce";
import type { View } from "@/lib/trace/view";
import type { Session } from "@/lib/validator/session/session";

export interface PageSeat {
  readonly session: Session;
  /** The session's view, with every change of its mode and faults applied. */
  readonly view: View;
}

export interface PageSeats {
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
