/**
 * A procedure is a generator function that makes store calls. Because it is a generator, the same code can run in two
 * ways. A real validator runs it asynchronously, because the validator's store returns promises. The simulator runs it
 * synchronously, because the simulator uses virtual time and its store returns plain values.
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

/** Runs a procedure synchronously. Every call that the procedure waits for must return a plain value, not a promise. */
export function runSync<T>(procedure: Procedure<T>): T {
  let step = procedure.next();
  while (!step.done) step = procedure.next(step.value);
  return step.value;
}
