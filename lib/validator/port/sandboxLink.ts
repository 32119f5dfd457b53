/**
 * Writes and reads links to a state of a sandbox. Opening a link reproduces exactly that state; where none can, none is
 * written. A damaged link, or one of another version, is read as far as possible: each value that is invalid is
 * reported and replaced by a valid one.
 */

import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { PRESET_NAMES, SEALED_SEATS_DEFAULT_MAX, SEALED_SEATS_MIN } from "@/lib/protocol/chain/params";
import { validateFault } from "@/lib/trace/fault";
import { RULES_VERSION } from "@/lib/trace/rules";
import { ORDER_NUMBER_MAX } from "./pool";
import {
  type Command,
  type DatedCommand,
  DELAY_KINDS,
  DELAY_MS_MAX,
  type Instant,
  isSealable,
  LOSS_PERCENT_MAX,
  NEWCOMERS_MAX,
  SANDBOX_SEATS_MAX,
  SETTINGS,
  type Settings,
} from "./sandbox";

/** Raised whenever the fields of older links would mean something else. */
const LINK_VERSION = 2;
export const COMMANDS_IN_LINK_MAX = 100;
/** Opening a link replays all events before its state; this many are about an hour of four seats. */
export const EVENTS_IN_LINK_MAX = 500_000;
/** Characters of a transaction. */
const TEXT_IN_LINK_MAX = 1_000;
/** Characters: many servers and proxies limit a URL to 8 KiB, origin included. */
const QUERY_MAX = 8_000;

/** The settings that are on or off. */
const FLAGS = ["sealing", "ethereum", "named", "payments"] as const;
/** An address with one of these describes a particular run, which another pace, names or payments would change. */
const RUN_KEYS = ["seed", "delayMs", "delayKind", "lossPercent"];

/** Why no link can be written for this state, as the end of a sentence; null if one can. */
export function whyNoLink(instant: Instant): string | null {
  const { settings, commands, events } = instant;
  if (commands.length > COMMANDS_IN_LINK_MAX)
    return `more than ${COMMANDS_IN_LINK_MAX} actions were applied to the table`;
  if (events > EVENTS_IN_LINK_MAX) return `it is more than ${EVENTS_IN_LINK_MAX} events from the beginning`;
  const unfit = commands.find(({ command }) => !isCommand(command, settings.seats));
  if (unfit?.command.type === "submit") return `a text of more than ${TEXT_IN_LINK_MAX} characters was submitted`;
  if (unfit !== undefined) return "one of the actions cannot be encoded in a link";
  return queryOf(instant).length > QUERY_MAX ? "the list of actions is too long for a URL" : null;
}

/** The link's query, default settings left out; null if there is none ({@link whyNoLink}). */
export const formatInstant = (instant: Instant): string | null =>
  whyNoLink(instant) === null ? queryOf(instant) : null;

function queryOf({ settings, commands, events }: Instant): string {
  const query = new URLSearchParams({ x: String(LINK_VERSION), rules: String(RULES_VERSION) });
  addSettings(query, settings);
  for (const flag of FLAGS) if (settings[flag]) query.set(flag, "1");
  if (commands.length > 0)
    query.set("deeds", JSON.stringify(commands.map(({ afterEvents, atMs, command }) => [afterEvents, atMs, command])));
  query.set("events", String(events));
  return query.toString();
}

/** The query that starts a table with these settings from its beginning. It stays valid in other releases. */
export function formatSettings(settings: Settings): URLSearchParams {
  const query = new URLSearchParams();
  addSettings(query, settings);
  query.set("preset", settings.preset);
  const usual = parseInstant(query).instant.settings;
  for (const flag of FLAGS) if (settings[flag] !== usual[flag]) query.set(flag, settings[flag] ? "1" : "0");
  return query;
}

/** The query of a new table that has these settings, except for the typed ones. Values out of range are corrected. */
export function formatChanged(settings: Settings, typed: Iterable<readonly [string, unknown]>): string {
  const query = new URLSearchParams(queryOf({ settings, commands: [], events: 0 }));
  for (const [key, value] of typed) query.set(key, String(value));
  return queryOf(parseInstant(query).instant);
}

function addSettings(query: URLSearchParams, settings: Settings): void {
  for (const key of Object.keys(SETTINGS) as (keyof Settings)[])
    if (settings[key] !== SETTINGS[key]) query.set(key, String(settings[key]));
}

export interface Opened {
  readonly instant: Instant;
  /** The height of the round that the page is to hold. */
  readonly heldHeight?: number;
  /** What was replaced or left out, as sentences. */
  readonly warnings: readonly string[];
}

export function parseInstant(query: URLSearchParams): Opened {
  const warnings: string[] = [];
  const number = (key: string, min: number, max: number, usual: number): number => {
    const text = query.get(key);
    const value = text === null ? usual : Number(text);
    if (Number.isInteger(value) && value >= min && value <= max) return value;
    const nearest = Number.isFinite(value) ? Math.round(Math.min(max, Math.max(min, value))) : usual;
    warnings.push(`got ${key} ${text}, want ${min} to ${max}: using ${nearest}`);
    return nearest;
  };
  const oneOf = <T extends string>(key: string, all: readonly T[], usual: T): T => {
    const text = query.get(key) ?? usual;
    const found = all.find((it) => it === text);
    if (found === undefined) warnings.push(`got ${key} ${text}, want ${all.join(", ")}: using ${usual}`);
    return found ?? usual;
  };
  const version = query.get("x");
  const isOther = version !== null && version !== String(LINK_VERSION);
  if (isOther)
    warnings.push(`got a link of version ${version}, want ${LINK_VERSION}: the table starts from the beginning`);
  // Sealing changes the genesis, and with it every draw. A link to a state therefore has sealing only if it says so.
  const isStored = ["x", "deeds", "events"].some((key) => query.has(key));
  const isParticular = isStored || RUN_KEYS.some((key) => query.has(key));
  const settings: Settings = {
    seats: number("seats", 1, SANDBOX_SEATS_MAX, SETTINGS.seats),
    seed: number("seed", 0, 2 ** 31 - 1, SETTINGS.seed),
    preset: oneOf("preset", PRESET_NAMES, isParticular ? SETTINGS.preset : "steady"),
    delegation: oneOf("delegation", ["fair", "whitepaper"], SETTINGS.delegation),
    delayMs: number("delayMs", 0, DELAY_MS_MAX, SETTINGS.delayMs),
    delayKind: oneOf("delayKind", DELAY_KINDS, SETTINGS.delayKind),
    lossPercent: number("lossPercent", 0, LOSS_PERCENT_MAX, SETTINGS.lossPercent),
    newcomers: number("newcomers", 0, NEWCOMERS_MAX, SETTINGS.newcomers),
    ...(number("sealing", 0, 1, isStored ? 0 : 1) === 1 && { sealing: true }),
    ...(number("ethereum", 0, 1, 0) === 1 && { ethereum: true }),
    ...(number("named", 0, 1, isParticular ? 0 : 1) === 1 && { named: true }),
    ...(number("payments", 0, 1, isParticular ? 0 : 1) === 1 && { payments: true }),
  };
  const hasSealing =
    settings.sealing && settings.seats >= SEALED_SEATS_MIN && settings.seats <= SEALED_SEATS_DEFAULT_MAX;
  if (settings.ethereum && !hasSealing)
    warnings.push(
      `got ethereum=1, want it with sealing and ${SEALED_SEATS_MIN} to ${SEALED_SEATS_DEFAULT_MAX} seats: the table has no Ethereum chain`,
    );
  if (settings.seats === 1 && settings.delegation === "whitepaper") {
    warnings.push("got one seat in whitepaper mode, want two: its rule would divide by zero");
    return { instant: { settings: { ...settings, seats: 2 }, commands: [], events: 0 }, warnings };
  }
  if (isOther) return { instant: { settings, commands: [], events: 0 }, warnings };
  if (version !== null && query.get("rules") !== String(RULES_VERSION))
    warnings.push("got a link of another release: its actions are applied, but the run may differ from the original");
  const commands = parseCommands(query.get("deeds"), settings, warnings);
  return { instant: { settings, commands, events: number("events", 0, EVENTS_IN_LINK_MAX, 0) }, warnings };
}

function parseCommands(text: string | null, { seats }: Settings, warnings: string[]): readonly DatedCommand[] {
  if (text === null) return [];
  let parsed: unknown = null;
  try {
    parsed = boundedJson(text, JSON_LIMITS.message);
  } catch {
    // Reported below, like JSON that is no list.
  }
  if (!Array.isArray(parsed) || parsed.length > COMMANDS_IN_LINK_MAX) {
    warnings.push(`got actions that are not a list of at most ${COMMANDS_IN_LINK_MAX}: none was applied`);
    return [];
  }
  const commands: DatedCommand[] = [];
  for (const item of parsed as unknown[]) {
    const [afterEvents, atMs, command] = Array.isArray(item) ? (item as unknown[]) : [];
    const isLater = Number.isInteger(afterEvents) && Number.isInteger(atMs);
    if (isLater && isCommand(command, seats))
      commands.push({ afterEvents: afterEvents as number, atMs: atMs as number, command });
    else warnings.push(`got an invalid action ${JSON.stringify(item)?.slice(0, 60)}: it was skipped`);
  }
  return commands.sort((a, b) => a.afterEvents - b.afterEvents);
}

/** Validates a command from a link completely: anybody can write one. */
function isCommand(value: unknown, seats: number): value is Command {
  if (typeof value !== "object" || value === null) return false;
  const command = value as Partial<Record<string, unknown>>;
  const isSeat = Number.isInteger(command.seat) && (command.seat as number) >= 0 && (command.seat as number) < seats;
  switch (command.type) {
    case "heal":
      return (command.seat === null || isSeat) && (command.fault === null || Number.isInteger(command.fault));
    case "submit":
      return isSeat && isSubmission(command);
    case "buy":
      return isSeat && isOrder(command);
    case "split":
      return isSplit(command, seats);
    case "doubleSpend":
      return isDoubleSpend(command, seats);
    case "restart":
    case "handOver":
      return isSeat;
    case "vouch":
      return isSeat && (command.given === null || isUpTo(command.given, seats));
    case "rouse":
      return true;
    case "payments":
      return typeof command.isOn === "boolean";
    case "inject":
      return (
        isSeat && isFault(command.fault) && validateFault(command.fault, command.seat as number, seats) === undefined
      );
    case "network":
      return isUpTo(command.delayMs, DELAY_MS_MAX) && isUpTo(command.lossPercent, LOSS_PERCENT_MAX);
    default:
      return false;
  }
}

function isSubmission({ text, namespace = 0, salt = "", sealed }: Partial<Record<string, unknown>>): boolean {
  if (typeof salt !== "string" || !/^([0-9a-f]{2}){0,16}$/.test(salt)) return false;
  if (typeof text !== "string" || text.length > TEXT_IN_LINK_MAX || !isUpTo(namespace, 2 ** 32 - 1)) return false;
  return sealed === undefined || (sealed === true && isSealable({ text, namespace: Number(namespace) }));
}

/** Each liar adds a validator to the simulation, and two fork a table of four. */
const LIARS_MAX = 2;

function isSplit({ apart, liars }: Partial<Record<string, unknown>>, seats: number): boolean {
  if (!Array.isArray(liars) || liars.length === 0 || liars.length > LIARS_MAX) return false;
  return areSeats([apart, ...liars], seats);
}

function isDoubleSpend({ liar, apart, texts }: Partial<Record<string, unknown>>, seats: number): boolean {
  const areTexts = Array.isArray(texts) && texts.length === 2 && texts.every((text) => isSubmission({ text }));
  return areTexts && Array.isArray(apart) && areSeats([liar, ...apart], seats);
}

const areSeats = (all: readonly unknown[], seats: number): boolean =>
  new Set(all).size === all.length && all.every((seat) => isUpTo(seat, seats - 1));

const isOrder = ({ milliEther, feeCapPercent, sealed }: Partial<Record<string, unknown>>): boolean =>
  isUpTo(milliEther, ORDER_NUMBER_MAX) && isUpTo(feeCapPercent, ORDER_NUMBER_MAX) && typeof sealed === "boolean";

const isUpTo = (value: unknown, max: number): boolean =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) <= max;

/** Checks the shape that validateFault relies on; it validates the rest. */
function isFault(value: unknown): value is Parameters<typeof validateFault>[0] {
  if (typeof value !== "object" || value === null || !("type" in value)) return false;
  return value.type !== "cut" || ("seats" in value && Array.isArray(value.seats));
}
