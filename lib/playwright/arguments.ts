/** The arguments and options that the calls of the fixture, of its tabs and of its matchers know. extras/devnet/arguments.ts checks them. */
import {
  type Calls,
  type Check,
  checkedByCall,
  DEVNET,
  isDevnet,
  isRecord,
  isValidator,
  type Overloads,
  objectWith,
  optional,
  roundOptions,
  type Signature,
  VALIDATOR,
  wanting,
} from "@/extras/devnet/arguments";
import { createRoomSchema } from "@/lib/network/signaling/messages";
import { EVENT_TYPES } from "@/lib/validator/session/arguments";
import type { Tab } from "./tab";

const number = (want: string): Check => wanting(want, (value) => typeof value === "number");

const eventType = wanting(`one of ${Object.keys(EVENT_TYPES).join(", ")}`, (value) =>
  Object.hasOwn(EVENT_TYPES, String(value)),
);

/** The server checks the values, and the names in `params`. */
const TABLE_OPTIONS = Object.keys(createRoomSchema.shape).filter((name) => name !== "seats");
const tableOptions = optional(
  (value) =>
    objectWith("option", TABLE_OPTIONS)(value) ??
    optional(wanting("an object as params", isRecord))(Object(value).params),
);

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
  partition: DEVNET.partition,
  heal: {},
  url: {},
};

const TAB: Calls<Tab> = {
  ...VALIDATOR,
  reload: {},
  close: {},
  reopen: {},
  status: {},
  link: {},
  trace: { "...types": eventType },
  order: { height: number("a height"), after: optional(number("a height")) },
};

/** The names of that object's calls start with `owner`. */
export function callsOf(target: object): {
  readonly owner: string;
  readonly calls: Readonly<Record<string, Overloads>>;
} {
  if (isValidator(target)) return { owner: "validator", calls: TAB };
  return isDevnet(target) ? { owner: "devnet", calls: DEVNET } : { owner: "roundtable", calls: ROUNDTABLE };
}
