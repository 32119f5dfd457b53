/** Checks the arguments of each call of the fixture, and shows the call as one named step in the HTML report, the trace viewer and UI mode. */
import { AsyncLocalStorage } from "node:async_hooks";
import { test } from "@playwright/test";
import { checkArguments, shown } from "@/extras/devnet/arguments";
import type { EvmDevnet } from "@/extras/devnet/devnet";
import { present } from "@/lib/base/assert";
import type { Validator } from "@/lib/scenarios/driver/validator";
import { callsOf } from "./arguments";
import type { Tab } from "./tab";

/** A title for every method, so a new method cannot lack one. */
export type Titles<T> = {
  readonly [Name in keyof T & string as T[Name] extends (...args: never) => unknown ? Name : never]: (
    ...args: T[Name] extends (...args: infer Args) => unknown ? Args : never
  ) => string;
};

const inStep = new AsyncLocalStorage<true>();

/** The calls that `run` makes are no steps of their own. */
export const withoutSteps = <T>(run: () => T): T => inStep.run(true, run);

/** Replaces the object's methods in place, because validators are known by their identity. */
export function withSteps<T extends object>(
  target: T,
  titles: Readonly<Record<string, (...args: never) => string>>,
): T {
  const { owner, calls } = callsOf(target);
  for (const [name, titleOf] of Object.entries(titles)) {
    const method: unknown = Reflect.get(target, name);
    if (typeof method !== "function") continue;
    const signature = present(calls[name], `the signature of ${name}`);
    Reflect.set(target, name, async (...args: unknown[]) => {
      checkArguments(`${owner}.${name}`, signature, args);
      const call = () => withoutSteps(() => method(...args.map(withOwnSteps)));
      // A boxed step points to the line that has called this function. The `await` keeps this frame on the stack.
      return inStep.getStore() || !isInTest()
        ? call()
        : await test.step(titleOf(...(args as never)), call, { box: true });
    });
  }
  return target;
}

/** The calls in the option `during` are the test's own, so they are steps again. */
function withOwnSteps(argument: unknown): unknown {
  const { during, timeout } = Object(argument);
  return typeof during === "function" ? { during: () => inStep.exit(during), timeout } : argument;
}

function isInTest(): boolean {
  try {
    return test.info() !== undefined;
  } catch {
    return false;
  }
}

export const namesOf = (validators: Validator | readonly Validator[]): string =>
  [validators]
    .flat()
    .map((it) => it?.name)
    .join(", ");

export const validatorTitles = ({ name }: Validator): Titles<Tab> => ({
  submit: (payload, namespace) =>
    `${name} submits ${shown(payload)}${namespace ? ` in namespace ${shown(namespace)}` : ""}`,
  pause: () => `${name} pauses`,
  resume: () => `${name} resumes`,
  reload: () => `${name} reloads`,
  close: () => `${name} closes the tab`,
  reopen: () => `${name} reopens the tab`,
  exitIdle: () => `${name} ends idle mode`,
  delay: (delayMs) => `${name} sends ${delayMs} ms late`,
  inject: (fault) => `${name} gets the fault ${shown(fault)}`,
  heal: () => `Heal ${name}`,
  round: (height) => `Wait for the round that finalizes block ${height} at ${name}`,
  rounds: () => `Read the rounds of ${name}`,
  status: () => `Read the status of ${name}`,
  link: () => `Read the table's link at ${name}`,
  view: () => `Read the view of ${name}`,
  trace: () => `Read the trace of ${name}`,
  order: (height) => `Read the order of ${name} up to block ${height}`,
  blockId: (height) => `Read the ID of block ${height} at ${name}`,
  transaction: () => `Look a transaction up at ${name}`,
  recentTransactions: () => `Read the recent transactions of ${name}`,
});

export const DEVNET_TITLES: Titles<EvmDevnet> = {
  failRound: (step) => (step === "sign" ? "A block gets too few signatures" : `A validator fails to ${step}`),
  partition: (...groups: readonly (readonly Validator[])[]) => `Partition into ${groups.map(namesOf).join(" | ")}`,
  stall: () => "The devnet stalls",
  lag: (delayMs) => `The devnet lags by ${delayMs} ms`,
  outage: (kind) => `The devnet has the outage ${shown(kind)}`,
  censor: (target) => `The devnet censors ${shown(target)}`,
  restart: () => "The devnet restarts",
  heal: () => "Heal the devnet",
  settle: () => "Settle the devnet",
  stop: () => "Stop the devnet",
};
