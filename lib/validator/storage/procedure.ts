/**
 * A procedure is a sequence of store calls that both the runtime and the simulator can run. The runtime's store returns
 * promises, but the simulator's store returns plain values, because simulated time is virtual. A procedure is written
 * as a generator, so that the same code works with both stores.
 */
import type { Store } from "./store";

export type Procedure<T> = Generator<unknown, T, unknown>;

/** The methods of `T`, except that each may return its result either directly or in a promise. */
export type MaybeAsync<T> = {
  readonly [K in keyof T]: T[K] extends (...args: infer A) => Promise<infer R> ? (...args: A) => R | Promise<R> : never;
};

export type BlockStore = MaybeAsync<
  Pick<Store, "block" | "blocks" | "headers" | "lastBlock" | "log" | "tile" | "missing" | "fill" | "restore">
>;

/** Inside a procedure, `yield* wait(x)` takes the place of `await x`. */
export function* wait<T>(value: T | Promise<T>): Procedure<T> {
  return (yield value) as T;
}

export async function runAsync<T>(procedure: Procedure<T>): Promise<T> {
  let step = procedure.next();
  while (!step.done)
    step = await Promise.resolve(step.value).then(
      (value) => procedure.next(value),
      (error: unknown) => procedure.throw(error),
    );
  return step.value;
}

/** Runs a procedure whose store and verifier never return a promise. */
export function runSync<T>(procedure: Procedure<T>): T {
  let step = procedure.next();
  while (!step.done) step = procedure.next(step.value);
  return step.value;
}
