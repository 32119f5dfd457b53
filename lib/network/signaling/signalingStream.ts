/**
 * Connects a session to this browser's event stream, which runs in streamWorker.ts: in a SharedWorker for all tabs or,
 * where there is none, in a worker of this tab. Browsers do not throttle a worker's timers when the tab is hidden. A
 * worker can die, say with the process of another tab. The tab notices that by the Web Lock that the worker held or,
 * without Web Locks, by its silence, and connects to a new one. The platform is a parameter; `browserStreams` makes it
 * from a window.
 */
import type { RoomCode, SessionId } from "./fields";
import { createBackoff } from "./signalingBackoff";
import { type FromStream, STREAM, type StreamSign, TAB_ALIVE_MS, type ToStream } from "./signalingPort";

export interface StreamPort {
  post(message: ToStream): void;
  /** Gives the session up; nothing arrives afterwards. */
  close(): void;
}

/** `onMessage` is never called before this function returns. */
export type OpenStream = (
  about: { readonly session: SessionId; readonly room: RoomCode },
  onMessage: (message: FromStream) => void,
) => StreamPort;

/** The members of MessagePort that are used. */
export interface StreamWire {
  postMessage(message: ToStream): void;
  onmessage: ((event: MessageEvent<FromStream | StreamSign>) => void) | null;
  close(): void;
}

/** The members of LockManager that are used. */
export interface Locks {
  request(name: string, options: { readonly signal?: AbortSignal }, held: () => Promise<void>): Promise<unknown>;
}

/** The features of a browser that are used; it may lack the optional ones. */
export interface StreamPlatform {
  /** Throws or calls `onFailure` where shared workers are missing or forbidden. */
  shared?(onFailure: () => void): StreamWire;
  /** Makes a new port to this tab's own worker, which is started once and lives as long as the tab. */
  own(): StreamWire;
  readonly locks?: Locks;
  /** Runs `callback` every `periodMs`; returns how to cancel. */
  every(periodMs: number, callback: () => void): () => void;
  after(delayMs: number, callback: () => void): () => void;
  /** 0 ≤ x < 1. */
  random(): number;
}

/** Timeout for a shared worker's first message; starting one takes about 50 ms. */
const RESPONSE_MS = 3_000;

export function createOpenStream(platform: StreamPlatform): OpenStream {
  return ({ session, room }, onMessage) => {
    const line = createLine(platform, onMessage);
    const name = `roundtable/session/${session}`;
    let stop = (): void => {};
    let isClosed = false;
    const enter = (lock: string | null): void => {
      if (isClosed) return;
      line.open({ type: "enter", session, room, lock });
      if (lock === null) stop = platform.every(TAB_ALIVE_MS, line.sayAlive);
    };
    // Enter only with the lock held: the worker requests it too, and being granted it means that this tab is dead.
    const release = platform.locks === undefined ? enter(null) : holdLock(platform.locks, name, enter);
    return {
      post: line.post,
      close() {
        isClosed = true;
        line.close();
        stop();
        release?.();
      },
    };
  };
}

interface Line extends StreamPort {
  open(first: ToStream): void;
  /** Sends `alive`, or replaces the worker if it has not answered the last one. */
  sayAlive(): void;
}

/**
 * The connection to a worker. Messages are kept until its first response and sent again if another worker has to be used.
 * After that, the last message of each type that a new worker needs (`lasting`) is kept.
 */
function createLine(platform: StreamPlatform, onMessage: (message: FromStream) => void): Line {
  const backoff = createBackoff({ schedule: (run, delayMs) => platform.after(delayMs, run), random: platform.random });
  let said: readonly ToStream[] = [];
  let port: StreamWire | null = null;
  let isAnswered = false;
  /** Whether `alive` was sent and nothing has been received since. */
  let isSilent = false;
  let closed = false;
  let stopWaiting = (): void => {};
  let stopWatching = (): void => {};

  function use(next: StreamWire): void {
    stopWatching();
    port?.close();
    port = next;
    next.onmessage = ({ data }) => {
      if (port !== next || closed) return;
      isAnswered = true;
      isSilent = false;
      said = lasting(said);
      if (data.type === "lock") return watch(data.lock);
      if (data.type === "alive") return;
      if (data.type === "event" && data.path === "server") backoff.reset();
      onMessage(data);
    };
    for (const message of said) next.postMessage(message);
  }
  function fallBack(): void {
    if (!isAnswered && !closed) use(platform.own());
  }
  function reach(): void {
    stopWaiting();
    stopWaiting = platform.after(RESPONSE_MS, fallBack);
    use(sharedPort(platform, fallBack) ?? platform.own());
  }
  function watch(lock: string): void {
    stopWatching();
    stopWatching = queueFor(platform.locks, lock, lose);
  }
  function lose(): void {
    stopWaiting();
    isAnswered = false;
    isSilent = false;
    onMessage({ type: "offline" });
    backoff.again(reach);
  }
  return {
    open(first) {
      said = [first, ...said];
      reach();
    },
    post(message) {
      said = isAnswered ? lasting([...said, message]) : [...said, message];
      port?.postMessage(message);
    },
    sayAlive() {
      if (!isAnswered) return;
      if (isSilent) return lose();
      isSilent = true;
      port?.postMessage({ type: "alive" } satisfies ToStream);
    },
    close() {
      if (closed) return;
      port?.postMessage({ type: "leave" } satisfies ToStream);
      port?.close();
      closed = true;
      for (const stop of [stopWaiting, stopWatching, backoff.reset]) stop();
    },
  };
}

/** The messages that a new worker needs: the last of each of these types. */
const lasting = (said: readonly ToStream[]): readonly ToStream[] =>
  (["enter", "presence", "sealed"] as const).flatMap((type) => said.findLast((message) => message.type === type) ?? []);

/** Requests a worker's lock; being granted it means that the worker is dead. Returns how to cancel. */
function queueFor(locks: Locks | undefined, lock: string, onGone: () => void): () => void {
  const waiting = new AbortController();
  const { signal } = waiting;
  const granted = async (): Promise<void> => {
    if (!signal.aborted) onGone();
  };
  // Rejected where a document may not use locks, and after a cancel.
  locks?.request(lock, { signal }, granted).catch(() => undefined);
  return () => waiting.abort();
}

function sharedPort(platform: StreamPlatform, onFailure: () => void): StreamWire | undefined {
  try {
    return platform.shared?.(onFailure);
  } catch {
    return undefined;
  }
}

/** Holds the lock until the returned function is called; `onHeld(null)` where a document may not hold any. */
function holdLock(locks: Locks, name: string, onHeld: (lock: string | null) => void): () => void {
  let release = (): void => {};
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  const request = locks.request(name, {}, () => {
    onHeld(name);
    return held;
  });
  request.catch(() => onHeld(null));
  return () => release();
}

/** The real platform of a page. @param origin of the server; empty for the page's own */
export function browserStreams(page: Window & typeof globalThis, url = STREAM.url, origin = ""): StreamPlatform {
  const name = `${STREAM.name} ${origin}`.trimEnd();
  let worker: Worker | undefined;
  return {
    shared(onFailure) {
      const shared = new page.SharedWorker(url, { name });
      shared.onerror = onFailure;
      return shared.port;
    },
    own() {
      worker ??= new page.Worker(url, { name });
      const { port1, port2 } = new page.MessageChannel();
      worker.postMessage(null, [port2]);
      return port1;
    },
    // Absent on plain http.
    ...(page.navigator.locks === undefined ? {} : { locks: page.navigator.locks }),
    every(periodMs, callback) {
      const timer = page.setInterval(callback, periodMs);
      return () => page.clearInterval(timer);
    },
    after(delayMs, callback) {
      const timer = page.setTimeout(callback, delayMs);
      return () => page.clearTimeout(timer);
    },
    random: () => page.Math.random(),
  };
}
