/**
 * The read set of a transaction: everything its batches depend on, read in one round before any change. A damaged mark
 * is read as the value that allows least.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { Height } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import { type SlotMessage, slotOf } from "@/lib/protocol/chain/votes";
import type { Span } from "@/lib/validator/records/blocks";
import type { WriteBatch } from "@/lib/validator/records/writes";
import type { Change, Reader, TableName } from "./engine";
import { readSetChanges, type SetChange } from "./keptMark";
import { numberOf, only, onwards, SETS, slotKey, within } from "./keys";
import { readMissing } from "./reads";
import {
  attemptRecord,
  heightRecord,
  open,
  openWhole,
  type PromisedNetwork,
  promisedNetworkRecord,
  put,
  revivalRecord,
  setRecord,
  signedGenesisRecord,
  slotRecord,
} from "./records";

/** The stored values that the batches depend on. */
export interface ReadSet {
  readonly voteFloor: Height | "damaged";
  readonly promisedAttempt: number;
  readonly signedGenesis: SignedGenesis | null;
  readonly slots: ReadonlyMap<string, SlotMessage | "damaged">;
  readonly certificates: readonly string[];
  readonly candidates: readonly string[];
  readonly tipHeight: Height;
  readonly missing: Span | null;
  /** Read only for an anchor. */
  readonly setChanges: readonly SetChange[];
  /** Replace the damaged promises of a genesis and of a revival. Read only for the mark of lost memory. */
  readonly mends: readonly Change[];
}

/** Above every attempt: no genesis may start while it is unknown which attempt was promised. */
const DAMAGED_PROMISE = Number.MAX_SAFE_INTEGER - 1;

export const floorIn = (record: Bytes | undefined): Height | "damaged" =>
  open("marks", "floor", heightRecord, record) ?? "damaged";

export const readFloor = async (reader: Reader): Promise<Height | "damaged"> =>
  floorIn(await reader.get("marks", "floor"));

/** P17: only whether the mark is there counts, so a damaged one counts too. */
export const readForgot = async (reader: Reader): Promise<boolean> =>
  (await reader.get("marks", "forgot")) !== undefined;

export async function readPromise(reader: Reader): Promise<number | "damaged"> {
  const record = open("marks", "promised", attemptRecord, await reader.get("marks", "promised"));
  return record === undefined || record === "damaged" ? "damaged" : record - 1;
}

/** Null if unknown: then no genesis of that attempt is acknowledged any more. */
export async function readPromisedNetwork(reader: Reader): Promise<PromisedNetwork | null> {
  const key = "promisedNetwork";
  const record = open("marks", key, promisedNetworkRecord, await reader.get("marks", key));
  return record === undefined || record === "damaged" ? null : record;
}

export const usablePromise = (promise: number | "damaged"): number =>
  promise === "damaged" ? DAMAGED_PROMISE : promise;

export const readSignedGenesis = async (reader: Reader): Promise<SignedGenesis | null> =>
  openWhole("marks", "sealed", signedGenesisRecord, await reader.get("marks", "sealed")) ?? null;

/** @throws StorageError `failed` if one is damaged: without it nothing after it can be verified */
export const readSets = async (reader: Reader): Promise<readonly ValidatorSet[]> =>
  (await reader.entries("marks", within(SETS))).map(
    ({ key, value }) => openWhole("marks", key, setRecord, value) as ValidatorSet,
  );

/** The tables that a transaction of these batches needs. */
export function scopeOf(batches: readonly WriteBatch[], collects: boolean): TableName[] {
  const scope: TableName[] = ["marks"];
  for (const { slots, certificates, candidates, final, voteFloor, pool, dropFromPool, evidence } of batches) {
    if (slots || voteFloor !== undefined) scope.push("slots");
    if (certificates) scope.push("certificates");
    if (candidates) scope.push("candidates", "bodies");
    if (final) scope.push("blocks", "ids", "bodies", "tiles", "candidates", "certificates");
    if (pool || dropFromPool || final) scope.push("pool");
    if (evidence) scope.push("evidence");
  }
  if (collects) scope.push("pool");
  return [...new Set(scope)];
}

/**
 * @param decided the height of the tip that this store knows. Working data below it is gone, and its keys are not looked
 * for: LevelDB, on which browsers build IndexedDB, walks over every deleted one until it tidies up.
 * @param isAlone nobody else can have added blocks
 */
export async function loadReadSet(
  reader: Reader,
  batches: readonly WriteBatch[],
  decided: Height,
  isAlone = false,
): Promise<ReadSet> {
  const asks = (part: keyof WriteBatch): boolean => batches.some((batch) => batch[part] !== undefined);
  const isFinal = asks("final");
  const slotKeys = batches.flatMap(({ slots = [] }) => slots.map((message) => slotKey(slotOf(message))));
  const isAnchored = batches.some(({ final }) => final?.anchor);
  const [voteFloor, promise, signedGenesis, slots, certificates, candidates, lastBlock, missing] = await Promise.all([
    asks("slots") || asks("voteFloor") ? readFloor(reader) : 0,
    asks("promisedAttempt") || asks("signedGenesis") ? readPromise(reader) : -1,
    asks("signedGenesis") ? readSignedGenesis(reader) : null,
    Promise.all(
      slotKeys.map(async (key) => [key, open("slots", key, slotRecord, await reader.get("slots", key))] as const),
    ),
    isFinal || asks("certificates") ? reader.keys("certificates", onwards(decided)) : [],
    isFinal || asks("candidates") ? reader.keys("candidates", onwards(decided)) : [],
    isFinal && !isAlone ? reader.lastKey("blocks", onwards(decided)) : undefined,
    isAnchored || batches.some(({ final }) => final?.skipped !== undefined) ? readMissing(reader) : null,
  ]);
  return {
    voteFloor,
    promisedAttempt: usablePromise(promise),
    signedGenesis,
    slots: new Map(slots.flatMap(([key, message]) => (message === undefined ? [] : [[key, message] as const]))),
    certificates,
    candidates,
    tipHeight: lastBlock === undefined ? decided : numberOf(lastBlock),
    missing,
    setChanges: isAnchored ? await readSetChanges(reader) : [],
    mends: batches.some(({ forgot }) => forgot) ? await readMends(reader) : [],
  };
}

/** P17: the mark of lost memory takes over from these records, which would otherwise demand a recovery at every start. */
async function readMends(reader: Reader): Promise<Change[]> {
  const revival = open("marks", "revival", revivalRecord, await reader.get("marks", "revival"));
  const promise = await readPromise(reader);
  return [
    ...(revival === "damaged" ? [{ type: "remove", table: "marks", range: only("revival") } as const] : []),
    ...(promise === "damaged" ? [put("marks", "promised", attemptRecord, DAMAGED_PROMISE + 1)] : []),
  ];
}
