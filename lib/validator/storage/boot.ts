/**
 * P17: reads the boot image, which is everything that a restart needs. If a record that a vote may depend on is
 * damaged, the image omits the record and has `intact` set to false. The validator then does not vote again at any
 * height where its earlier vote may be lost.
 */
import type { Codec } from "@/lib/protocol/chain/codec";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Candidate } from "@/lib/validator/records/blocks";
import {
  correctionsRecord,
  requestNotesRecord,
  requestsRecord,
  type StoredRequests,
  withNotes,
} from "@/lib/validator/records/requests";
import type { Engine, Reader, TableName } from "./engine";
import { unpackIds } from "./idsRecord";
import { readKept } from "./keptMark";
import { blockKey, EVERYTHING, within } from "./keys";
import type { PoolIndex } from "./poolIndex";
import {
  readFloor,
  readForgot,
  readPromise,
  readPromisedNetwork,
  readSets,
  readSignedGenesis,
  usablePromise,
} from "./readSet";
import { readTip } from "./reads";
import {
  type CandidateRecord,
  candidateRecord,
  certificateRecord,
  evidenceRecord,
  expiredRecord,
  forkRecord,
  heightRecord,
  open,
  openBody,
  openWhole,
  poolRecord,
  revivalRecord,
  slotRecord,
} from "./records";
import { type BootImage, type Identity, StorageError } from "./store";

export interface Birth {
  readonly identity: Identity;
  /** True if the store was created with this identity, and the creation finished. */
  readonly whole: boolean;
}

export async function readBootImage(engine: Engine, { identity, whole }: Birth, pool: PoolIndex): Promise<BootImage> {
  const tables = [
    "marks",
    "slots",
    "certificates",
    "candidates",
    "bodies",
    "blocks",
    "ids",
    "pool",
    "evidence",
  ] as const;
  const image = await engine.read(tables, async (reader) => {
    const [voteFloor, forgot, promise, promised, signedGenesis, sets, tip, slots, certificates, evidence, submitted] =
      await Promise.all([
        readFloor(reader),
        readForgot(reader),
        readPromise(reader),
        readPromisedNetwork(reader),
        readSignedGenesis(reader),
        readSets(reader),
        readTip(reader),
        readAll(reader, "slots", slotRecord),
        readAll(reader, "certificates", certificateRecord),
        readAll(reader, "evidence", evidenceRecord),
        readAll(reader, "pool", poolRecord),
      ]);
    const decided = tip?.header.height ?? 0;
    const candidates = await readCandidates(reader, decided);
    const records = { voteFloor, forgot, promise, promised, signedGenesis, sets, tip, kept: await readKept(reader) };
    const expired = open("marks", "expired", expiredRecord, await reader.get("marks", "expired"));
    const heights = await readAnchorMarks(reader, records.kept);
    const revival = open("marks", "revival", revivalRecord, await reader.get("marks", "revival"));
    // P24: if the fork record is damaged, the store does not open, because a validator that saw a fork must not vote.
    const fork = openWhole("marks", "fork", forkRecord, await reader.get("marks", "fork"));
    const marks = { heights, expired, revival, fork, requests: await readRequests(reader) };
    return { ...records, ...marks, slots, certificates, candidates, evidence, submitted, decided };
  });
  const { voteFloor, promise, promised, slots, certificates, candidates, evidence, decided } = image;
  return {
    identity,
    intact:
      whole &&
      !image.forgot &&
      voteFloor !== "damaged" &&
      promise !== "damaged" &&
      image.revival !== "damaged" &&
      [slots, certificates, candidates].every((part) => part.damaged === 0),
    signedGenesis: image.signedGenesis,
    promisedAttempt: usablePromise(promise),
    promisedNetwork: promised?.attempt === promise ? promised.network : null,
    voteFloor: voteFloor === "damaged" ? 0 : voteFloor,
    tip: image.tip,
    kept: image.kept,
    ...image.heights,
    slots: slots.values,
    certificates: certificates.values.filter(({ height }) => height > decided),
    candidates: candidates.values,
    sets: image.sets,
    pool: image.submitted.values.flat().filter(({ id }) => pool.has(id)),
    ...(image.submitted.damaged > 0 && { isPoolDamaged: true }),
    // A damaged list of expired transactions is dropped. That is safe, because those transactions have already left the
    // pool and the list is used only to report them.
    ...(typeof image.expired === "object" && image.expired.length > 0 && { expired: image.expired }),
    ...(typeof image.revival === "object" && { revival: image.revival }),
    ...(image.requests && { requests: image.requests }),
    ...(image.fork && { fork: image.fork }),
    evidence: evidence.values,
  };
}

interface Read<T> {
  readonly values: readonly T[];
  readonly damaged: number;
}

async function readAll<T>(reader: Reader, table: TableName, record: Codec<T>): Promise<Read<T>> {
  const entries = await reader.entries(table, EVERYTHING);
  const values = entries.flatMap(({ key, value }) => {
    const whole = open(table, key, record, value);
    return whole === "damaged" || whole === undefined ? [] : [whole];
  });
  return { values, damaged: entries.length - values.length };
}

/**
 * Reads the candidates (proposed blocks) of undecided heights. A candidate without a readable body counts as damaged,
 * because a vote may depend on both the candidate and its body.
 */
async function readCandidates(reader: Reader, decided: Height): Promise<Read<Candidate>> {
  const records = await readAll(reader, "candidates", candidateRecord);
  const undecided = records.values.filter(({ header }) => header.height > decided);
  const candidates = await Promise.all(undecided.map((record) => withBody(reader, record)));
  const values = candidates.filter((candidate) => candidate !== undefined);
  return { values, damaged: records.damaged + candidates.length - values.length };
}

async function withBody(reader: Reader, { blockId, header, ids }: CandidateRecord): Promise<Candidate | undefined> {
  const candidate = { blockId, header, txIds: unpackIds(ids) };
  if (header.txCount === 0) return { ...candidate, body: [] };
  const pieces = await reader.entries("bodies", within(blockKey(header.height, blockId)));
  try {
    return { ...candidate, body: openBody(pieces) };
  } catch (error) {
    if (error instanceof StorageError) return undefined;
    throw error;
  }
}

/**
 * Reads two heights that the node records when it jumps to an anchor, a recent final block:
 * - `anchor`: the height of the newest anchor.
 * - `unconfirmed`: former validators may have forged the stored validator set changes up to this height.
 *
 * If a record is damaged, returns `kept.height` in its place. That height is never below the lost one, and a height
 * that is too high only makes the node more cautious.
 */
async function readAnchorMarks(reader: Reader, kept: BootImage["kept"]) {
  const marks: { anchor?: Height; unconfirmed?: Height } = {};
  for (const key of ["anchor", "unconfirmed"] as const) {
    const height = open("marks", key, heightRecord, await reader.get("marks", key));
    if (height !== undefined) marks[key] = height === "damaged" ? kept.height : height;
  }
  return marks;
}

/**
 * Reads the stored requests of the validator's operator, for example to vouch for a node that wants to become a
 * validator. A damaged record is dropped. The operator can notice the loss, because the dropped requests are no longer
 * listed.
 */
async function readRequests(reader: Reader): Promise<StoredRequests | null> {
  const requests = open("marks", "requests", requestsRecord, await reader.get("marks", "requests"));
  if (typeof requests !== "object") return null;
  const notes = open("marks", "requestNotes", requestNotesRecord, await reader.get("marks", "requestNotes"));
  const corrections = open("marks", "corrections", correctionsRecord, await reader.get("marks", "corrections"));
  return {
    ...withNotes(requests, typeof notes === "object" ? notes : null),
    ...(typeof corrections === "object" && { corrections }),
  };
}
