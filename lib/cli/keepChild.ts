/**
 * Keeps a child process running: restarts it after a pause, gives up if it keeps ending, and stops it with a message,
 * because a signal would kill it on Windows. `joinParent` is the child's side.
 */
import type { ChildProcess } from "node:child_process";
import type { Socket } from "node:net";
import { createRestarts } from "./restarts";

type Upward<T> = { readonly type: "progress" } | { readonly type: "message"; readonly message: T };
type Downward<T> = { readonly type: "stop" } | { readonly type: "message"; readonly message: T };

export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface KeepOptions<Up> {
  /** Starts a run, with an IPC channel. */
  readonly spawn: (earlierRuns: number) => ChildProcess;
  readonly onMessage: (message: Up) => void;
  /** Called after every run. Returns whether the child is still needed. */
  readonly onExit: (exit: Exit) => boolean;
  /** Follows `onExit` if the child is needed and was not stopped. `pauseMs` is null if the keeper gives up. */
  readonly onCrash: (exit: Exit, pauseMs: number | null) => void;
  /** A child that has not stopped after this long is killed. */
  readonly stopMs?: number;
  /** After giving up, the keeper tries one more run at this interval. */
  readonly retryMs?: number;
}

export interface KeptChild<Down> {
  /** Null between two runs. */
  readonly pid: number | null;
  /** Starts the first run, or one more after the keeper has given up. Returns false during a run or a pause. */
  start(): boolean;
  /**
   * False between two runs. A message to a child that is crashing is lost, and `onExit` follows.
   * @param socket is then open in both processes
   */
  send(message: Down, socket?: Socket): boolean;
  /** Asks the child to stop, and never starts it again. Resolves when it has exited. */
  stop(): Promise<void>;
}

/** After this many consecutive crashes, without progress or a minute of uptime in between, the keeper gives up. */
export const CRASHES_MAX = 5;
/** Time for a child to close its stores. */
const STOP_MS = 10_000;

export function keepChild<Up, Down>(options: KeepOptions<Up>): KeptChild<Down> {
  const { spawn, onMessage, onExit, onCrash, retryMs, stopMs = STOP_MS } = options;
  const restarts = createRestarts();
  let child: ChildProcess | null = null;
  let pause: NodeJS.Timeout | undefined;
  let retry: NodeJS.Timeout | undefined;
  let stopped: Promise<void> | null = null;

  function start(): boolean {
    if (child !== null || pause !== undefined || stopped !== null) return false;
    clearTimeout(retry);
    restarts.started();
    try {
      child = spawn(restarts.count);
    } catch (error) {
      // Node reports some failures of a start as an exit with the error's number, but throws others, such as ENOMEM.
      pause = setTimeout(() => onClose({ code: (error as NodeJS.ErrnoException).errno ?? -1, signal: null }));
      return true;
    }
    child.on("message", (said: Upward<Up>) =>
      said.type === "message" ? onMessage(said.message) : restarts.progressed(),
    );
    // `close` follows an error, and comes after the last message.
    child.on("error", () => undefined).once("close", (code, signal) => onClose({ code, signal }));
    return true;
  }

  function onClose(exit: Exit): void {
    [child, pause] = [null, undefined];
    if (!onExit(exit) || stopped !== null) return;
    const pauseMs = restarts.ended();
    const willRestart = restarts.inRow < CRASHES_MAX;
    pause = setTimeout(() => {
      pause = undefined;
      if (willRestart) start();
      else if (retryMs !== undefined) retry = setTimeout(start, retryMs - pauseMs).unref();
    }, pauseMs);
    if (!willRestart) pause.unref();
    onCrash(exit, willRestart ? pauseMs : null);
  }

  function post(said: Downward<Down>, socket?: Socket): boolean {
    // Passing a callback keeps `send` from raising an error if the channel has just closed. A failed spawn has no `send`.
    child?.send?.(said, socket, { keepOpen: true }, () => undefined);
    return child !== null;
  }

  async function stop(): Promise<void> {
    clearTimeout(pause);
    if (!post({ type: "stop" })) return;
    const late = setTimeout(() => child?.kill("SIGKILL"), stopMs);
    await new Promise((closed) => child?.once("close", closed));
    clearTimeout(late);
  }

  return {
    get pid() {
      return child?.pid ?? null;
    },
    start,
    send: (message, socket) => post({ type: "message", message }, socket),
    stop() {
      stopped ??= stop();
      return stopped;
    },
  };
}

export interface ParentLink<Up, Down> {
  /** Resolves when the message has left this process. */
  send(message: Up): Promise<void>;
  onMessage(listener: (message: Down, socket?: Socket) => void): void;
  /** Call after useful work, such as a final block. */
  progressed(): void;
}

/**
 * The child's side.
 * @param onOrphaned called if the parent has ended, also if it ended while this process was loading
 */
export function joinParent<Up, Down>(stop: () => void, onOrphaned = stop): ParentLink<Up, Down> {
  if (!process.connected) onOrphaned();
  process.once("disconnect", onOrphaned);
  process.on("message", (said: Downward<Down>) => said.type === "stop" && stop());
  const post = (said: Upward<Up>): Promise<void> => new Promise((sent) => process.send?.(said, () => sent()));
  let hasProgressed = false;
  return {
    send: (message) => post({ type: "message", message }),
    onMessage(listener) {
      process.on("message", (said: Downward<Down>, socket) => {
        if (said.type === "message") listener(said.message, socket as Socket | undefined);
      });
    },
    progressed() {
      if (!hasProgressed) void post({ type: "progress" });
      hasProgressed = true;
    },
  };
}
