/**
 * The arguments and options that each call of a devnet and of its validators knows. Test runners check no types, so a call
 * refuses all others. The call itself checks the values that it uses.
 */
import { inspect } from "node:util";
import type { Validator } from "@/lib/scenarios/driver/validator";
import type { Devnet, EvmDevnet } from "./devnet";
import { faultSchema } from "./protocol";

/** Returns the end of the sentence "The call got …", or undefined for a good argument. */
export type Check = (value: unknown) => string | undefined;
/** The parameters by name, in their order. A name that starts with `...` takes all remaining arguments. */
export type Signature = Readonly<Record<string, Check>>;
/** A function chooses among overloads. */
export type Overloads = Signature | ((args: readonly unknown[]) => Signature);
/** An entry for every method, so a new method cannot lack one. */
export type Calls<T> = {
  readonly [Name in keyof T & string as T[Name] extends (...args: never) => unknown ? Name : never]: Overloads;
};

/** @throws TypeError that names the call and the argument */
export function checkArguments(call: string, overloads: Overloads, args: readonly unknown[]): void {
  const parameters = Object.entries(typeof overloads === "function" ? overloads(args) : overloads);
  const written = `${call}(${parameters.map(([name]) => name).join(", ")})`;
  const rest = parameters.find(([name]) => name.startsWith("..."));
  const count = rest ? args.length : Math.max(args.length, parameters.length);
  for (let at = 0; at < count; at++) {
    const [, check] = parameters[at] ?? rest ?? ["", unknownAt(at)];
    const error = check(args[at]);
    if (error !== undefined) throw new TypeError(`${written} got ${error}.`);
  }
}

const SHOWN_CHARS_MAX = 80;

/** An argument of any type, in a step's title or in an error. */
export function shown(value: unknown): string {
  if (isValidator(value)) return value.name;
  const text = inspect(value, {
    breakLength: Number.POSITIVE_INFINITY,
    compact: true,
    maxStringLength: SHOWN_CHARS_MAX,
  });
  return text.length > SHOWN_CHARS_MAX ? `${text.slice(0, SHOWN_CHARS_MAX)}…` : text;
}

export const isValidator = (value: unknown): value is Validator => typeof Object(value).blockId === "function";
export const isDevnet = (value: unknown): boolean => Array.isArray(Object(value).validators);
export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  Object.prototype.toString.call(value) === "[object Object]";

export const checkedByCall: Check = () => undefined;
export const wanting =
  (want: string, fits: (value: unknown) => boolean): Check =>
  (value) =>
    fits(value) ? undefined : `${shown(value)}, want ${want}`;
export const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined ? undefined : check(value);
const unknownAt = (at: number): Check =>
  optional((value) => `${shown(value)} as argument ${at + 1}, which it does not take`);

export const objectWith =
  (noun: "option" | "field", names: readonly string[]): Check =>
  (value) => {
    if (!isRecord(value)) return `${shown(value)}, want an object with the ${noun}s ${names.join(", ")}`;
    const unknown = Object.keys(value).find((name) => !names.includes(name));
    return unknown === undefined
      ? undefined
      : `the unknown ${noun} ${JSON.stringify(unknown)}, want only ${names.join(", ")}`;
  };

const FAULT_FIELDS = new Map<unknown, readonly string[]>(
  faultSchema.def.options.map(({ shape }) => [shape.type.def.values[0], Object.keys(shape)]),
);
const FAULT_TYPES = [...FAULT_FIELDS.keys()].join(", ");

function fault(value: unknown): ReturnType<Check> {
  const fields = FAULT_FIELDS.get(Object(value).type);
  return fields
    ? objectWith("field", fields)(value)
    : `${shown(value)}, want a fault whose type is one of ${FAULT_TYPES}`;
}

const isActiveFault = (value: unknown): boolean => isRecord(value) && "id" in value && "sinceMs" in value;
const healed = wanting(
  `a fault that inject has returned, a function, or one of ${FAULT_TYPES}`,
  (value) => FAULT_FIELDS.has(value) || typeof value === "function" || isActiveFault(value),
);
const group = wanting("an array of validators", (value) => Array.isArray(value) && value.every(isValidator));

export const roundOptions = optional((value) => {
  const { during, timeout } = Object(value);
  const isTimeoutUnused = timeout !== undefined && during === undefined;
  return (
    objectWith("option", ["during", "timeout"])(value) ??
    (isTimeoutUnused ? "the option timeout without during" : undefined)
  );
});

export const VALIDATOR: Calls<Validator> = {
  submit: { payload: checkedByCall, namespace: checkedByCall, salt: checkedByCall },
  pause: {},
  resume: {},
  exitIdle: {},
  delay: { delayMs: checkedByCall },
  inject: { fault },
  heal: { only: optional(healed) },
  round: { height: checkedByCall },
  rounds: {},
  view: {},
  blockId: { height: checkedByCall },
  transaction: { id: checkedByCall },
  recentTransactions: {},
};

export const DEVNET: Calls<EvmDevnet> = {
  failRound: { step: checkedByCall, options: roundOptions },
  partition: { "...groups": group },
  stall: {},
  lag: { delayMs: checkedByCall },
  outage: { kind: checkedByCall },
  censor: { target: (value) => (typeof value === "string" ? undefined : objectWith("field", ["from", "to"])(value)) },
  restart: {},
  heal: {},
  settle: {},
  stop: {},
};

/** A runner passes its context to a hook, as in `afterEach(net.heal)`. */
const AS_HOOK = {
  "...context": wanting(
    "no argument but a test runner's context",
    (value) => Object(value) === value && ![Array.isArray, isValidator, isActiveFault].some((is) => is(value)),
  ),
};

/** Replaces the methods in place, because validators are known by their identity. */
export function withChecks(net: Devnet): Devnet {
  for (const validator of net.validators) checkCalls("validator", validator, VALIDATOR);
  checkCalls("devnet", net, { ...DEVNET, heal: AS_HOOK, settle: AS_HOOK, stop: AS_HOOK });
  return net;
}

function checkCalls(owner: string, target: object, calls: Readonly<Record<string, Overloads>>): void {
  for (const [name, overloads] of Object.entries(calls)) {
    const method: unknown = Reflect.get(target, name);
    if (typeof method !== "function") continue;
    const checked = async (...args: unknown[]) => {
      checkArguments(`${owner}.${name}`, overloads, args);
      return method(...args);
    };
    // Vitest reads a hook's fixtures from its source, and refuses a rest parameter. A bound function shows no parameters.
    Reflect.set(target, name, checked.bind(null));
  }
}
