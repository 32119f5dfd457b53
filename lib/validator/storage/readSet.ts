/**
 * The read set of a database transaction: the stored values that its write batches depend on. They are read in one
 * round trip, before any change. If a metadata record (a "mark") is damaged, the store assumes the most restrictive
 * value. For example, if the vote floor is damaged, the store refuses votes.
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

/** The stored values that a database transaction reads before it applies its write batches. */
export interface ReadSet {
  readonly voteFloor: Height | "damaged";
  readonly promisedAttempt: number;
  readonly signedGenesis: SignedGenesis | null;
  readonly slots: ReadonlyMap<string, SlotMessage | "damaged">;
  readonly certificates: readonly string[];
  readonly candidates: readonly string[];
  readonly tipHeight: Height;
  readonly missing: Span | null;
  /**
   * The stored blocks that change the validator set. Read only if a batch jumps to an anchor, a recent final block. The
   * jump deletes the older history, but must keep these blocks.
   */
  readonly setChanges: readonly SetChange[];
  /**
   * The changes that repair damaged metadata records ({@link readMends}). The store makes these repairs only when a
   * batch sets `forgot`, which starts the recovery from lost votes.
   */
  readonly mends: readonly Change[];
}

/**
 * The value that replaces a damaged `promised` record. With this value, the store refuses every new genesis, unless the
 * batch also sets `forgot` (P36).
 *
 * The first validators may need several numbered attempts to agree on a genesis. `promised` holds the highest attempt
 * that this validator has acknowledged, and the store refuses a genesis from a lower attempt.
 */
const DAMAGED_PROMISE = Number.MAX_SAFE_INTEGER - 1;

export const floorIn = (record: Bytes | undefined): Height | "damaged" =>
  open("marks", "floor", heightRecord, record) ?? "damaged";

export const readFloor = async (reader: Reader): Promise<Height | "damaged"> =>
  floorIn(await reader.get("marks", "floor"));

/**
 * P17: whether `forgot` is set, meaning that the store may lack some of the validator's votes. Only the record's
 * presence matters, so a damaged record counts as set.
 */
export const readForgot = async (reader: Reader): Promise<boolean> =>
  (await reader.get("marks", "forgot")) !== undefined;

export async function readPromise(reader: Reader): Promise<number | "damaged"> {
  const record = open("marks", "promised", attemptRecord, await reader.get("marks", "promised"));
  return record === undefined || record === "damaged" ? "damaged" : record - 1;
}

/**
 * Reads the network ID and attempt number of the last genesis that this validator acknowledged. (The first validators
 * may need several numbered attempts to agree on a genesis.)
 *
 * Returns null if the record is missing or damaged. The validator then acknowledges no further genesis in the same
 * attempt, because it cannot tell whether that would contradict its earlier acknowledgement.
 */
export async function readPromisedNetwork(reader: Reader): Promise<PromisedNetwork | null> {
  const key = "promisedNetwork";
  const record = open("marks", key, promisedNetworkRecord, await reader.get("marks", key));
  return record === undefined || record === "damaged" ? null : record;
}

export const usablePromise = (promise: number | "damaged"): number =>
  promise === "damaged" ? DAMAGED_PROMISE : promise;

export const readSignedGenesis = async (reader: Reader): Promise<SignedGenesis | null> =>
  openWhole("marks", "sealed", signedGenesisRecord, await reader.get("marks", "sealed")) ?? null;

/**
 * Reads the stored validator sets.
 * @throws StorageError `failed` if a set is damaged, because later blocks cannot be verified without that set
 */
export const readSets = async (reader: Reader): Promise<readonly ValidatorSet[]> =>
  (await reader.entries("marks", within(SETS))).map(
    ({ key, value }) => openWhole("marks", key, setRecord, value) as ValidatorSet,
  );

/**
 * Returns the database tables that are needed to write these batches.
 * @param collects true if the write also deletes pool records that have no pending transactions left
 */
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
 * Reads the stored values that these batches depend on.
 * @param decided the height of the last final block that this store knows. Key scans start here, because older
 * certificates and proposed blocks are already deleted. A scan from 0 would be slow, because IndexedDB can still visit
 * deleted keys.
 * @param isAlone true if no other tab or process can have appended blocks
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

/**
 * P17: returns the changes that repair two metadata records, if they are damaged:
 * - `revival` holds the plan for restarting a stuck table. A damaged record is deleted.
 * - `promised` holds the highest genesis attempt that this validator has acknowledged. A damaged record is overwritten
 *   with {@link DAMAGED_PROMISE}.
 *
 * The same write sets `forgot`, so the validator still goes through recovery once. Without the repair, it would go
 * through recovery at every start.
 */
async function readMends(reader: Reader): Promise<Change[]> {
  const revival = open("marks", "revival", revivalRecord, await reader.get("marks", "revival"));
  const promise = await readPromise(reader);
  return [
    ...(revival === "damaged" ? [{ type: "remove", table: "marks", range: only("revival") } as const] : []),
    ...(promise === "damaged" ? [put("marks", "promised", attemptRecord, DAMAGED_PROMISE + 1)] : []),
  ];
}
