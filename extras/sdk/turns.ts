/**
 * How the calls of one client take turns and share work, without depending on each other's life. A serverless runtime, such
 * as Cloudflare's, drops the timers and requests of a caller that has responded or was cancelled, and tells nobody. So each
 * call has a timer of its own, which shows that the call is alive, and with which it checks the call whose turn it is.
 */
import { RoundtableError } from "@/lib/client/error";

const BEAT_MS = 250;
/** All timers run in one event loop, so a busy or throttled thread delays them alike. */
const MISSED_MAX = 4;

export interface Place {
  /** Resolves when each earlier place has been left, or its caller is gone. */
  readonly turn: Promise<void>;
  hasTurn(): boolean;
  /** Only the caller that has entered may leave, because a timer's ID means nothing to another caller. */
  leave(): void;
}

/** Returns a new place at the end of the line. */
export type Line = () => Place;

interface Waiter {
  beats: number;
  start(): void;
}

export function createLine(): Line {
  const waiters = new Set<Waiter>();
  let first: Waiter | undefined;

  function remove(waiter: Waiter): void {
    waiters.delete(waiter);
    if (waiter !== first) return;
    [first] = waiters;
    first?.start();
  }

  return () => {
    const own: Waiter = { beats: 0, start: () => undefined };
    const turn = new Promise<void>((resolve) => {
      own.start = resolve;
    });
    let seen = { waiter: first, beats: -1, missed: 0 };
    const timer = setInterval(() => {
      own.beats++;
      if (first === undefined) return;
      if (first !== seen.waiter || first.beats !== seen.beats) seen = { waiter: first, beats: first.beats, missed: 0 };
      else if (++seen.missed === MISSED_MAX) remove(first);
    }, BEAT_MS);
    waiters.add(own);
    first ??= own;
    if (first === own) own.start();
    return {
      turn,
      hasTurn: () => first === own,
      leave() {
        clearInterval(timer);
        remove(own);
      },
    };
  };
}

export type Turns = <T>(task: () => Promise<T>) => Promise<T>;

/** Runs tasks one after another, each as part of its own call. */
export function createTurns(enter = createLine()): Turns {
  return (task) => {
    const { turn, leave } = enter();
    return turn.then(task).finally(leave);
  };
}

interface Group<T> {
  readonly enter: Line;
  readonly callers: Set<{ resolve(value: T): void; reject(error: unknown): void }>;
}

/**
 * Lets overlapping calls share one run of a task. All get its outcome at once, in the order of the calls. If the caller that
 * runs the task is gone, the next one runs it. So it does after an exception that is no `RoundtableError`, which may be meant
 * for the first caller alone, as those of Next.js are.
 */
export function createShared<T>(): (task: () => Promise<T>) => Promise<T> {
  let current: Group<T> | null = null;

  function end(group: Group<T>): Group<T>["callers"] {
    if (current === group) current = null;
    return group.callers;
  }

  return (task) => {
    current ??= { enter: createLine(), callers: new Set() };
    const group = current;
    const { turn, leave } = group.enter();
    return new Promise<T>((resolve, reject) => {
      const own = { resolve, reject };
      group.callers.add(own);
      void turn.then(async () => {
        if (current !== group) return;
        try {
          const value = await task();
          for (const caller of end(group)) caller.resolve(value);
        } catch (error) {
          for (const caller of error instanceof RoundtableError ? end(group) : [own]) caller.reject(error);
          group.callers.delete(own);
        }
      });
    }).finally(leave);
  };
}

/** Makes a value once for all callers. After a failure, the next caller begins anew. */
export function once<T>(make: () => Promise<T>): () => Promise<T> {
  const share = createShared<T>();
  let made: Promise<T> | null = null;
  return () =>
    made ??
    share(async () => {
      const value = await make();
      made = Promise.resolve(value);
      return value;
    });
}
