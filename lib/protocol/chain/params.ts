/**
 * The parameters of a chain (P1). They are part of the genesis, so the network ID (the hash of the genesis) covers
 * them. {@link PARAMS} lists their types and ranges. The JSON schemas, the format of recorded traces and the web form
 * for a new table are all derived from that list.
 *
 * To add a parameter, add an optional field to {@link Params}. The type checker then asks for its row in `PARAMS`, its
 * encoding in paramsCodec.ts and its text in tableForm.ts. List it in amendment.ts if validators may change it.
 */
import { type EvmParams, sortedEvm, validateEvm } from "./evmParams";
import { hasUnboundedLog, isGenesisVersion3 } from "./features";
import type { PublicKey } from "./ids";

export interface Params {
  readonly roundMs: number;
  /**
   * The length of the clearing phase, a pause at the start of a round that lets late votes arrive. During the pause,
   * neither the round's VRF proof (the "commitment") nor its proposal is published.
   */
  readonly clearingMs: number;
  /** If its mempool is empty, a proposer waits this long after entering the round before it proposes an empty block. */
  readonly idleMs: number;
  readonly maxDriftMs: number;
  /** The maximum encoded size of one transaction. */
  readonly maxTxBytes: number;
  /** The maximum total size of the encoded transactions in one block. */
  readonly maxBlockBytes: number;
  readonly maxBlockTxs: number;
  /** The most transactions that the log may ever hold. Always {@link UNBOUNDED_LOG_SIZE} in genesis version 3. */
  readonly maxLogSize: number;
  /**
   * The rule for leader election (P4, P6). `whitepaper` is the rule as printed in the whitepaper, `% (n − 1)`, which
   * never selects the last seat.
   */
  readonly delegation: Delegation;
  /**
   * How long a validator may be silent before the other validators automatically approve replacing it with a newcomer
   * (P31). With 0, they never approve automatically. Absent in genesis version 1, whose validator set is fixed.
   */
  readonly awayMs?: number | undefined;
  /**
   * The size of the deduplication window, in transactions: a block must not repeat any of the last `dedupWindow` final
   * transactions (P20). Required in genesis version 3. Absent in earlier versions, where a block must not repeat any
   * final transaction.
   */
  readonly dedupWindow?: number | undefined;
  /**
   * The keys that may submit transactions besides the validators, in ascending order. If absent, every peer may submit.
   * Needs genesis version 3.
   */
  readonly submitters?: readonly PublicKey[] | undefined;
  /**
   * If present, nodes send blocks only to validators, submitters and these keys (P42). The keys are in ascending order.
   * Needs genesis version 3.
   */
  readonly readers?: readonly PublicKey[] | undefined;
  /** If present, gateways derive an Ethereum chain from one namespace. Needs genesis version 3. */
  readonly evm?: EvmParams | undefined;
  /**
   * The most envelopes (sealed transactions) in one block (P20, P37). If absent or 0, the table has no sealed
   * transactions. Needs genesis version 3.
   */
  readonly sealedMax?: number | undefined;
}

export type Delegation = "fair" | "whitepaper";

/** The named timings, fastest first. The web UI calls them paces. */
export const PRESET_NAMES = ["fast", "live", "steady", "lecture", "whitepaper"] as const;
export type Preset = (typeof PRESET_NAMES)[number];

const KIB = 1024;
const LIMITS = {
  maxDriftMs: 60_000,
  maxTxBytes: 64 * KIB,
  maxBlockBytes: KIB * KIB,
  maxBlockTxs: 10_000,
  maxLogSize: 2 ** 24,
  delegation: "fair",
} as const satisfies Partial<Params>;

/** The type and the range of each parameter. Both ends of a range are inclusive. */
export const PARAMS = {
  roundMs: { type: "integer", min: 250, max: 600_000 },
  clearingMs: { type: "integer", min: 0, max: 450_000 },
  idleMs: { type: "integer", min: 0, max: 450_000 },
  maxDriftMs: { type: "integer", min: 500, max: 3_600_000 },
  maxTxBytes: { type: "integer", min: KIB, max: 256 * KIB },
  maxBlockBytes: { type: "integer", min: KIB, max: 4 * KIB * KIB },
  maxBlockTxs: { type: "integer", min: 1, max: 40_000 },
  maxLogSize: { type: "integer", min: 1, max: 2 ** 26 },
  delegation: { type: "choice", choices: ["fair", "whitepaper"] },
  awayMs: { type: "integer", min: 120_000, max: 86_400_000, isOptional: true, allowsZero: true },
  dedupWindow: { type: "integer", min: 1_024, max: 2 ** 26, isOptional: true },
  submitters: { type: "keys", isOptional: true },
  readers: { type: "keys", isOptional: true },
  evm: { type: "evm", isOptional: true },
  sealedMax: { type: "integer", min: 0, max: 4_096, isOptional: true },
} as const satisfies { [K in ParamName]: ParamSpec & (undefined extends Params[K] ? { isOptional: true } : unknown) };

export type ParamName = keyof Params;
export type IntegerParam = { [K in ParamName]: NonNullable<Params[K]> extends number ? K : never }[ParamName];

export interface IntegerSpec {
  readonly type: "integer";
  readonly min: number;
  readonly max: number;
  readonly isOptional?: true;
  /** True if the parameter may also be 0, which is outside the range and turns the parameter's feature off. */
  readonly allowsZero?: true;
}

export type ParamSpec =
  | IntegerSpec
  | { readonly type: "choice"; readonly choices: readonly string[]; readonly isOptional?: true }
  | { readonly type: "keys" | "evm"; readonly isOptional?: true };

const NAMES = Object.keys(PARAMS) as ParamName[];
const INTEGER_PARAMS = NAMES.filter((name): name is IntegerParam => PARAMS[name].type === "integer");

/** Builds an object with one value for each parameter, such as the fields of a schema. */
export const mapParams = <T>(build: (spec: ParamSpec, name: ParamName) => T): Record<ParamName, T> =>
  Object.fromEntries(NAMES.map((name) => [name, build(PARAMS[name], name)])) as Record<ParamName, T>;

export const PRESETS: Readonly<Record<Preset, Params>> = {
  fast: { roundMs: 1_000, clearingMs: 0, idleMs: 250, ...LIMITS },
  live: { roundMs: 2_000, clearingMs: 200, idleMs: 1_000, ...LIMITS },
  steady: { roundMs: 6_000, clearingMs: 1_500, idleMs: 3_000, ...LIMITS },
  lecture: { roundMs: 8_000, clearingMs: 1_000, idleMs: 4_000, ...LIMITS },
  whitepaper: { roundMs: 120_000, clearingMs: 10_000, idleMs: 60_000, ...LIMITS },
};

/** `awayMs` of a new table whose creator does not choose it. */
export const AWAY_MS = 600_000;

/**
 * The minimum `maxTxBytes` of a table whose validator set can change. A change of the set must fit into one transaction
 * (P29). At a table of 64 seats, a change carries 43 approvals and takes up to about 3,300 bytes.
 */
export const CHANGE_BYTES_MIN = 4_096;

/**
 * The default of `dedupWindow`. An encoded genesis omits a parameter that has its default value (paramsCodec.ts). This
 * number must therefore never change, or an existing genesis would decode to another window.
 */
export const DEDUP_WINDOW = 2 ** 22;
/**
 * The `dedupWindow` of a new table whose validators execute an Ethereum chain. It is smaller than the general default,
 * so that nodes can join quickly: a joining node must download every transaction ID in the window. With the general
 * default, that download would take longer than the download of the Ethereum state.
 *
 * A small window is safe here, because nonces already prevent an Ethereum transaction from executing twice.
 */
export const EVM_DEDUP_WINDOW = 2 ** 15;
/** The most keys in `submitters`, and also the most keys in `readers`. */
export const SUBMITTERS_MAX = 256;
/** `sealedMax` of a new table whose creator does not choose it. */
export const SEALED_MAX_DEFAULT = 256;
/**
 * The fewest seats of a table with sealed (encrypted) transactions. Decryption takes the shares of f + 1 validators,
 * where f is the number of faults tolerated. With 3 seats or fewer, f is 0, so any single validator could decrypt.
 */
export const SEALED_SEATS_MIN = 4;
/**
 * A new table gets sealed transactions by default only if it has at most this many seats. A larger table gets them only
 * on request, because the encrypted transactions and the validators' decryption shares take more space with every seat.
 */
export const SEALED_SEATS_DEFAULT_MAX = 16;
/** `maxLogSize` of an unbounded log: the largest integer that a JavaScript number holds exactly. */
export const UNBOUNDED_LOG_SIZE = Number.MAX_SAFE_INTEGER;

/** Converts parameters to genesis version 3: fills in the defaults of that version, and sorts the lists. */
export const unboundedParams = ({ submitters, readers, evm, sealedMax, ...params }: Params): Params => ({
  ...params,
  maxLogSize: UNBOUNDED_LOG_SIZE,
  awayMs: params.awayMs ?? AWAY_MS,
  dedupWindow: params.dedupWindow ?? (evm?.rules === undefined ? DEDUP_WINDOW : EVM_DEDUP_WINDOW),
  ...(submitters === undefined ? {} : { submitters: [...new Set(submitters)].toSorted() }),
  ...(readers === undefined ? {} : { readers: [...new Set(readers)].toSorted() }),
  ...(evm === undefined ? {} : { evm: sortedEvm(evm) }),
  ...(sealedMax === undefined || sealedMax === 0 ? {} : { sealedMax }),
});

/**
 * Turns on sealed transactions for a new table of genesis version 3, if the table has 4 to 16 seats and `sealedMax` is
 * not set. An explicit `sealedMax` is kept, even 0 (off).
 *
 * Call this function before {@link unboundedParams}. That function removes a `sealedMax` of 0, and so hides that the
 * creator turned sealing off.
 */
export function withSealing(params: Params, seats: number): Params {
  if (params.sealedMax !== undefined || seats > SEALED_SEATS_DEFAULT_MAX) return params;
  const sealed = { ...params, sealedMax: SEALED_MAX_DEFAULT };
  return validateSealing(sealed, seats) === undefined ? sealed : params;
}

/**
 * P20: the log position at which the deduplication window starts, when the log has `logSize` entries. The next block
 * must not repeat any transaction at or after that position.
 */
export const windowStart = ({ dedupWindow }: Pick<Params, "dedupWindow">, logSize: number): number =>
  dedupWindow === undefined ? 0 : Math.max(0, logSize - dedupWindow);

/** What is wrong with these parameters for `seats` validators, or undefined. */
export function validateParams(params: Params, seats: number): string | undefined {
  for (const name of INTEGER_PARAMS) {
    const { min, max, isOptional, allowsZero }: IntegerSpec = PARAMS[name];
    const value = params[name];
    if ((isOptional && value === undefined) || (allowsZero && value === 0)) continue;
    if (name === "maxLogSize" && hasUnboundedLog(params)) continue;
    if (value === undefined || !Number.isSafeInteger(value) || value < min || value > max)
      return `got ${name} ${value}, want ${allowsZero ? "0 or " : ""}an integer from ${min} to ${max}`;
  }
  if (params.awayMs !== undefined && params.maxTxBytes < CHANGE_BYTES_MIN)
    return `got maxTxBytes ${params.maxTxBytes}, want at least ${CHANGE_BYTES_MIN} when the validator set can change`;
  // The last quarter of a round is left for the votes.
  if (4 * (params.clearingMs + params.idleMs) > 3 * params.roundMs)
    return `got clearingMs + idleMs = ${params.clearingMs + params.idleMs}, want at most ${(3 * params.roundMs) / 4} (3/4 of roundMs)`;
  if (params.maxTxBytes > params.maxBlockBytes)
    return `got maxTxBytes ${params.maxTxBytes}, want at most maxBlockBytes ${params.maxBlockBytes}`;
  return (
    validateSeatCount(params, seats) ??
    validateUnbounded(params) ??
    (params.evm && validateEvm(params.evm, params.maxTxBytes))
  );
}

/**
 * Runs only those checks of {@link validateParams} that depend on the number of seats. Adding or removing a validator
 * can make them fail.
 */
export const validateSeatCount = (params: Params, seats: number): string | undefined =>
  validateDelegation(params, seats) ?? validateSealing(params, seats);

const validateDelegation = ({ delegation }: Params, seats: number): string | undefined =>
  delegation === "whitepaper" && seats < 2 ? "got whitepaper delegation for 1 seat, want at least 2 seats" : undefined;

/**
 * The minimum `maxTxBytes` of a table with `sealedMax`. An envelope (a sealed transaction) holds one encrypted share
 * for each seat. This size leaves room for those shares, the envelope's other fields and a payload.
 */
export const sealedTxBytesMin = (seats: number): number => 2 * KIB + 128 * seats;

function validateSealing({ sealedMax = 0, maxTxBytes }: Params, seats: number): string | undefined {
  if (sealedMax === 0) return undefined;
  if (seats < SEALED_SEATS_MIN)
    return `got ${seats} ${seats === 1 ? "seat" : "seats"}, want at least ${SEALED_SEATS_MIN} on a table with sealedMax`;
  return maxTxBytes < sealedTxBytesMin(seats)
    ? `got maxTxBytes ${maxTxBytes}, want at least ${sealedTxBytesMin(seats)} for ${seats} seats with sealedMax`
    : undefined;
}

/**
 * For genesis version 3, checks the parameters that are specific to that version. For versions 1 and 2, checks that
 * those parameters are absent.
 */
function validateUnbounded(params: Params): string | undefined {
  const { submitters, readers, maxLogSize, awayMs } = params;
  if (!isGenesisVersion3(params)) {
    // Refuse every optional parameter except `awayMs`. The encoding of genesis versions 1 and 2 has no place for the
    // others, so the validators' signatures of the genesis would not cover them.
    const unsigned = NAMES.find((name) => "isOptional" in PARAMS[name] && name !== "awayMs" && params[name]);
    return unsigned && `got ${unsigned} without dedupWindow, want genesis version 3`;
  }
  if (maxLogSize !== UNBOUNDED_LOG_SIZE) return `got maxLogSize ${maxLogSize}, want none in genesis version 3`;
  if (awayMs === undefined) return "got no awayMs in genesis version 3, want one";
  return validateList("submitters", submitters) ?? validateList("readers", readers);
}

function validateList(name: string, keys: readonly PublicKey[] = []): string | undefined {
  if (keys.length > SUBMITTERS_MAX) return `got ${keys.length} ${name}, want at most ${SUBMITTERS_MAX}`;
  const isAscending = keys.every((key, i) => key > (keys[i - 1] ?? ""));
  return isAscending ? undefined : `got ${name} that are repeated or out of order, want ascending keys`;
}
