/** The form for a new table, and its validation. The server validates the request again by the same rules (P1). */

import { countOf } from "@/lib/base/format";
import { numberIn } from "@/lib/base/pasted";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { validateDrift } from "@/lib/protocol/chain/harm";
import { tidyName, validateName } from "@/lib/protocol/chain/names";
import {
  type Delegation,
  type IntegerParam,
  PARAMS,
  type Params,
  PRESETS,
  type Preset,
  SEALED_SEATS_MIN,
  unboundedParams,
  validateParams,
  withSealing,
} from "@/lib/protocol/chain/params";
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";
import type { UserError } from "@/lib/trace/texts/userError";

/** The form makes tables of genesis version 3, which have no limit on the log. Only an amendment sets `awayMs`. */
export type FormParam = Exclude<IntegerParam, "maxLogSize" | "awayMs">;

/** Programs and wallets wait for blocks, so their tables are faster by default. */
export const paceOf = ({ preset, api, ethereum }: TableForm): Preset => preset ?? (api || ethereum ? "live" : "steady");

export interface TableForm {
  /** As it was typed. If it is empty, the server names the table after its code. */
  readonly name: string;
  readonly seats: number;
  /** Null until the visitor chooses: see {@link paceOf}. */
  readonly preset: Preset | null;
  readonly delegation: Delegation;
  /** Typed values that replace those of the preset. */
  readonly overrides: Readonly<Partial<Record<FormParam, string>>>;
  /** Whether programs can use the table through the HTTP API. */
  readonly api: boolean;
  /** Whether the creator admits each joiner to a seat. */
  readonly byInvitation: boolean;
  /** Whether the table carries an Ethereum chain, with a faucet and without funded accounts. */
  readonly ethereum: boolean;
  /** Null for a chain that settles nowhere. */
  readonly settlement: Settlement | null;
}

/** Where a new Ethereum chain settles. An extension offers it. */
export interface Settlement {
  /** The parameters of the chain that differ from the defaults. */
  params(roundMs: number): Partial<EvmParams>;
  /** Why the table cannot settle there now; null if it can. Rejects if the server is unreachable. */
  obstacle(fetch: typeof globalThis.fetch): Promise<UserError | null>;
}

/** The protocol's maximum number of seats (P1). */
const SEAT_CHOICES_MAX = 64;
/**
 * The slider's values: every number up to 16, then larger steps. The input field beside it accepts any other number.
 */
const SEAT_STEPS = [...Array.from({ length: 16 }, (_, at) => at + 1), 20, 24, 28, 32, 40, 48, 56, SEAT_CHOICES_MAX];
export const SEAT_STEP_MAX = SEAT_STEPS.length - 1;

export const seatsAt = (step: number): number => SEAT_STEPS[step] ?? SEAT_CHOICES_MAX;

/** The last step that is not above this number. */
export const stepOfSeats = (seats: number): number =>
  Math.max(
    0,
    SEAT_STEPS.findLastIndex((at) => at <= seats),
  );

export const emptyForm: TableForm = {
  name: "",
  seats: 4,
  preset: null,
  delegation: "fair",
  overrides: {},
  api: false,
  byInvitation: false,
  ethereum: false,
  settlement: null,
};

export interface PresetText {
  readonly preset: Preset;
  readonly title: string;
  readonly text: string;
}

export const PRESET_TEXTS: readonly PresetText[] = [
  { preset: "steady", title: "Steady", text: "A block about every 3 s: slow enough to follow each round." },
  { preset: "live", title: "Live", text: "Rounds of at most 2 s, about one block per second under load." },
  { preset: "fast", title: "Fast", text: "Rounds of at most 1 s, several blocks per second. Uses more CPU." },
  { preset: "lecture", title: "Lecture", text: "Rounds of 8 s: slow enough to explain every step." },
  { preset: "whitepaper", title: "Whitepaper", text: "The whitepaper's timing: rounds of two minutes." },
];

export interface ParamText {
  readonly name: FormParam;
  readonly title: string;
  readonly unit: "ms" | "bytes" | "transactions";
  readonly text: string;
}

const TEXTS: Readonly<Record<FormParam, Omit<ParamText, "name">>> = {
  roundMs: { title: "Round", unit: "ms", text: "Timeout after which the validators vote to give up a round." },
  clearingMs: { title: "Clearing", unit: "ms", text: "Time at the start of a round when only votes are accepted." },
  idleMs: { title: "Idle", unit: "ms", text: "Wait before proposing an empty block, outside idle mode." },
  maxDriftMs: { title: "Clock drift", unit: "ms", text: "How far in the future a block's timestamp may be." },
  maxTxBytes: { title: "Transaction", unit: "bytes", text: "Maximum encoded size of one transaction." },
  maxBlockBytes: { title: "Block", unit: "bytes", text: "Maximum total size of a block's transactions." },
  maxBlockTxs: { title: "Block", unit: "transactions", text: "Maximum number of transactions in a block." },
  dedupWindow: {
    title: "Deduplication",
    unit: "transactions",
    text: "A duplicate of one of this many latest transactions is not ordered again.",
  },
  sealedMax: {
    title: "Sealed",
    unit: "transactions",
    text: `Maximum number of sealed transactions in a block. 0 turns sealing off. Needs ${SEALED_SEATS_MIN} seats.`,
  },
};

export const PARAM_TEXTS = Object.entries(TEXTS).map(([name, text]) => ({ name, ...text }) as ParamText);

/** The parameters of the table. A value that is not an integer becomes NaN. */
export function paramsOf(form: TableForm): Params {
  const { seats, delegation, overrides, ethereum, settlement } = form;
  const pace = PRESETS[paceOf(form)];
  const typed = Object.entries(overrides).map(([name, text]) => [name, readInteger(text)] as const);
  const roundMs = readInteger(overrides.roundMs ?? "") || pace.roundMs;
  const chain = ethereum
    ? { evm: { ...defaultEvm(), ...settlement?.params(roundMs) }, maxTxBytes: EVM_MAX_TX_BYTES }
    : {};
  const params = { ...unboundedParams({ ...pace, ...chain }), ...Object.fromEntries(typed), delegation };
  return withSealing(params, seats);
}

export interface FormErrors {
  readonly name?: string;
  readonly seats?: string;
  readonly params: Readonly<Partial<Record<FormParam, string>>>;
  /** An error in the combination of parameters. */
  readonly together?: string;
}

export function errorsOf(form: TableForm): FormErrors {
  const params = paramsOf(form);
  const outOfRange = PARAM_TEXTS.flatMap(({ name, unit }) => {
    const { min, max } = PARAMS[name];
    const value = params[name] ?? 0;
    const isFine = Number.isSafeInteger(value) && value >= min && value <= max;
    return isFine ? [] : [[name, `A whole number from ${min} to ${max} ${unit}.`] as const];
  });
  const seatsFine = Number.isInteger(form.seats) && form.seats >= 1 && form.seats <= SEAT_CHOICES_MAX;
  const together =
    outOfRange.length === 0 && seatsFine ? (validateParams(params, form.seats) ?? validateDrift(params)) : undefined;
  const called = tidyName(form.name);
  const name = called === "" ? undefined : validateName(called);
  return {
    ...(name === undefined ? {} : { name: sentence(name) }),
    ...(seatsFine ? {} : { seats: `From 1 to ${SEAT_CHOICES_MAX} seats.` }),
    params: Object.fromEntries(outOfRange),
    ...(together === undefined ? {} : { together: sentence(together) }),
  };
}

/** Why the table cannot start. It names the field, which may be folded away or out of sight. */
export function firstErrorOf({ name, seats, params, together }: FormErrors): string | undefined {
  const fields = [
    ["“Name”", name],
    ["“Seats”", seats],
    ...PARAM_TEXTS.map((it) => [`“${it.title}, ${it.unit}” under “All parameters”`, params[it.name]]),
    ["“All parameters”", together],
  ];
  const [field, error] = fields.find(([, it]) => it !== undefined) ?? [];
  return error && `Correct ${field}: ${error}`;
}

/** What this number of seats means for quorum and failures (P2), as a sentence. */
export function quorumSentence(seats: number): string {
  const [q, away] = [quorum(seats), faultyMax(seats)];
  if (seats === 1) return "One seat decides alone: fine for a quick look, but no fault tolerance.";
  if (away === 0) return `All ${seats} must agree. The table stops if a validator is offline.`;
  const faulty = away === 1 ? "one validator is" : `${countOf(away, "validator")} are`;
  return `${q} of ${seats} must agree. The table keeps working if ${faulty} offline or dishonest.`;
}

const readInteger = (text: string): number => numberIn(text) ?? Number.NaN;

const sentence = (error: string): string => `${error.charAt(0).toUpperCase()}${error.slice(1)}.`;
