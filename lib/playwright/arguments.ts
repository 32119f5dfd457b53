/**
 * The arguments and options that each call of the fixture knows. Playwright checks no types, so a call refuses all others.
 * The call itself checks the values that it uses.
 */
import { inspect } from "node:util";
import type { EvmDevnet } from "@/lib/devnet/devnet";
import type { Validator } from "@/lib/devnet/validator";
import { faultSchema } from "@/lib/network/signaling/devnet";
import { createRoomSchema } from "@/lib/network/signaling/messages";
import { EVENT_TYPES } from "@/lib/validator/session/arguments";
import type { Tab } from "./tab";

/** Returns the end of the sentence "The call got …", or undefined for a good argument. */
type Check = (value: unknown) => string | undefined;
/** The parameters by name, in their order. A name that starts with `...` takes all remaining arguments. */
type Signature = Readonly<Record<string, Check>>;
/** A function chooses among overloads. */
type Overloads = Signature | ((args: readonly unknown[]) => Signature);
/** An entry for every method, so a new method cannot lack one. */
type Calls<T> = {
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
    const problem = check(args[at]);
    if (problem !== undefined) throw new TypeError(`${written} got ${problem}.`);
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
const isDevnet = (value: unknown): boolean => Array.isArray(Object(value).validators);
const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  Object.prototype.toString.call(value) === "[object Object]";

const checkedByCall: Check = () => undefined;
const wanting =
  (want: string, fits: (value: unknown) => boolean): Check =>
  (value) =>
    fits(value) ? undefined : `${shown(value)}, want ${want}`;
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined ? undefined : check(value);
const unknownAt = (at: number): Check =>
  optional((value) => `${shown(value)} as argument ${at + 1}, which it does not take`);

const objectWith =
  (noun: "option" | "field", names: readonly string[]): Check =>
  (value) => {
    if (!isRecord(value)) return `${shown(value)}, want an object with the ${noun}s ${names.join(", ")}`;
    const unknown = Object.keys(value).find((name) => !names.includes(name));
    return unknown === undefined
      ? undefined
      : `the unknown ${noun} ${JSON.stringify(unknown)}, want only ${names.join(", ")}`;
  };

const number = (want: string): Check => wanting(want, (value) => typeof value === "number");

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

const healed = wanting(
  `a fault that inject has returned, a function, or one of ${FAULT_TYPES}`,
  (value) =>
    FAULT_FIELDS.has(value) || typeof value === "function" || (isRecord(value) && "id" in value && "sinceMs" in value),
);
const eventType = wanting(`one of ${Object.keys(EVENT_TYPES).join(", ")}`, (value) =>
  Object.hasOwn(EVENT_TYPES, String(value)),
);
const group = wanting("an array of validators", (value) => Array.isArray(value) && value.every(isValidator));

/** The server checks the values, and the names in `params`. */
const TABLE_OPTIONS = Object.keys(createRoomSchema.shape).filter((name) => name !== "seats");
const tableOptions = optional(
  (value) =>
    objectWith("option", TABLE_OPTIONS)(value) ??
    optional(wanting("an object as params", isRecord))(Object(value).params),
);

const roundOptions = optional((value) => {
  const { during, timeout } = Object(value);
  const isTimeoutUnused = timeout !== undefined && during === undefined;
  return (
    objectWith("option", ["during", "timeout"])(value) ??
    (isTimeoutUnused ? "the option timeout without during" : undefined)
  );
});

const matcherOptions = optional(objectWith("option", ["timeout"]));

export const MATCHER_CALLS = {
  toFinalize: { id: checkedByCall, options: matcherOptions },
  toAgree: { options: matcherOptions },
};

/** Importing the type `Roundtable` would make a cycle, so `withSteps` asserts that no call is missing. */
const ROUNDTABLE = {
  open: { seats: number("a number of seats"), options: tableOptions },
  watch: { table: wanting("a tab or a devnet", (value) => isRecord(value) && ("page" in value || "code" in value)) },
  join: { table: optional(wanting("a tab", isValidator)) },
  failRound: ([, second, third]: readonly unknown[]): Signature =>
    isValidator(second) || isDevnet(second) || (second === undefined && third !== undefined)
      ? { step: checkedByCall, table: checkedByCall, options: roundOptions }
      : { step: checkedByCall, options: roundOptions },
  devnet: { options: checkedByCall },
  partition: { "...groups": group },
  heal: {},
  url: {},
};

const VALIDATOR: Calls<Tab> = {
  submit: { payload: checkedByCall, namespace: checkedByCall, salt: checkedByCall },
  pause: {},
  resume: {},
  reload: {},
  close: {},
  reopen: {},
  exitIdle: {},
  delay: { delayMs: checkedByCall },
  inject: { fault },
  heal: { only: optional(healed) },
  round: { height: checkedByCall },
  rounds: {},
  status: {},
  link: {},
  view: {},
  trace: { "...types": eventType },
  order: { height: number("a height"), after: optional(number("a height")) },
  blockId: { height: checkedByCall },
  transaction: { id: checkedByCall },
  recentTransactions: {},
};

const DEVNET: Calls<EvmDevnet> = {
  failRound: { step: checkedByCall, options: roundOptions },
  partition: ROUNDTABLE.partition,
  stall: {},
  lag: { delayMs: checkedByCall },
  outage: { kind: checkedByCall },
  censor: { target: (value) => (typeof value === "string" ? undefined : objectWith("field", ["from", "to"])(value)) },
  restart: {},
  heal: {},
  settle: {},
  stop: {},
};

/** The names of that object's calls start with `owner`. */
export function callsOf(target: object): {
  readonly owner: string;
  readonly calls: Readonly<Record<string, Overloads>>;
} {
  if (isValidator(target)) return { owner: "validator", calls: VALIDATOR };
  return isDevnet(target) ? { owner: "devnet", calls: DEVNET } : { owner: "roundtable", calls: ROUNDTABLE };
}
