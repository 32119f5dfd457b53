/**
 * Asks the people whom a scenario needs to pause, and receives such requests from other pages. A request is only
 * displayed: the person decides. Requests are sent as `look` messages.
 */
import { createStore, type StoreApi } from "zustand/vanilla";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { PageSession } from "@/lib/page/state/pageSession";
import { askedToPause } from "@/lib/scenarios/play";
import type { Lab } from "./lab";

export interface PauseRequest {
  readonly by: SessionId;
  /** `over`: the request has ended, and this validator is still paused. */
  readonly state: "open" | "declined" | "over";
}

export interface PauseRequests {
  readonly store: StoreApi<PauseRequest | null>;
  decline(): void;
  close(): void;
}

type Page = Pick<PageSession, "store" | "looks">;
type After = (delayMs: number, run: () => void) => () => void;

const [WANTED, OVER] = ["pause=wanted", "pause=over"];
/** A request is repeated, because the other page may be locked or reloading. */
const REPEAT_MS = 4_000;
/** A request that is not repeated ends, because the page that asked may be gone. */
const EXPIRY_MS = 15_000;

/** @returns a function that stops it */
export function sendPauseRequests({ store, looks }: Page, lab: Pick<Lab, "store">, after: After): () => void {
  let asked: readonly number[] = [];
  let cancel = (): void => undefined;

  function send(text: string): void {
    const { view, members } = store.getState();
    for (const seat of asked) {
      const key = view.table?.validators[seat]?.signingKey;
      for (const { session, seatKey } of members) if (seatKey === key) looks?.()?.send(session, text);
    }
  }

  function repeat(): void {
    send(WANTED);
    cancel = after(REPEAT_MS, repeat);
  }

  function ask(seats: readonly number[]): void {
    if (String(seats) === String(asked)) return;
    cancel();
    send(OVER);
    asked = seats;
    if (seats.length > 0) repeat();
  }

  const stop = lab.store.subscribe(({ play }) => ask(play === null ? [] : askedToPause(play)));
  return () => {
    stop();
    ask([]);
  };
}

export function receivePauseRequests(page: Page, after: After): PauseRequests {
  const store = createStore<PauseRequest | null>(() => null);
  /** The pages whose present request the person has declined. */
  const declined = new Set<SessionId>();
  let channel: unknown = null;
  let stopListening: (() => void) | undefined;
  let cancel = (): void => undefined;
  const isPaused = (): boolean => page.store.getState().view.mode.type === "paused";

  function take(by: SessionId, isWanted: boolean): void {
    const known = store.getState();
    if (!isWanted) declined.delete(by);
    const givesWay = known?.state === "declined" && isWanted && !declined.has(by);
    const isCurrent = known !== null && known.state !== "over" && !givesWay;
    if (!isCurrent && declined.has(by)) return;
    if (isCurrent ? known.by !== by : !isWanted) return;
    cancel();
    if (!isWanted) return store.setState(isPaused() ? { by, state: "over" } : null, true);
    if (!isCurrent) store.setState({ by, state: "open" }, true);
    cancel = after(EXPIRY_MS, () => take(by, false));
  }

  const stop = page.store.subscribe(() => {
    if (store.getState()?.state === "over" && !isPaused()) store.setState(null, true);
    // Each session has its own channel.
    const looks = page.looks?.();
    if (looks === channel) return;
    channel = looks;
    stopListening?.();
    stopListening = looks?.on(({ from, query }) => {
      if (query === WANTED || query === OVER) take(from, query === WANTED);
    });
  });
  return {
    store,
    decline() {
      const request = store.getState();
      if (request === null) return;
      declined.add(request.by);
      store.setState({ ...request, state: "declined" }, true);
    },
    close() {
      stop();
      stopListening?.();
      cancel();
    },
  };
}
