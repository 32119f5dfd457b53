/**
 * Applies a write batch to the database tables. Each store implementation provides only atomic reads and writes, and
 * leaves all the rules to this module:
 * - Which message is stored in a vote slot. A slot records what this validator signed for one height, round and kind.
 * - Which block may follow the tip.
 * - What is deleted once a height is decided.
 */

import { assert } from "@/lib/base/assert";
import { compareBytes } from "@/lib/base/bytes";
import type { Certificate, Fork } from "@/lib/protocol/chain/certificate";
import type { Evidence } from "@/lib/protocol/chain/evidence";
import { genesisCodec } from "@/lib/protocol/chain/genesis";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, NetworkId, TxId } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Revival } from "@/lib/protocol/chain/standing";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import { type Slot, type SlotMessage, slotOf } from "@/lib/protocol/chain/votes";
import type { Candidate, FinalBlock, Kept } from "@/lib/validator/records/blocks";
import type { StoredRequests } from "@/lib/validator/records/requests";
import type { PoolEntry, TileWrite, WriteBatch, WriteResult } from "@/lib/validator/records/writes";
import { isPrunable, keptFrom } from "./kept";
import { StorageError } from "./store";

/** The parts of the last final block that the next block depends on. */
export interface TipMark {
  readonly blockId: BlockId;
  readonly header: Header;
}

/** The database tables during one write. Reads see the changes that the write has made so far. */
export interface Tables {
  readonly voteFloor: Height;
  readonly promisedAttempt: number;
  readonly signedGenesis: SignedGenesis | null;
  readonly tip: TipMark | null;
  /**
   * Returns the message that this validator signed for one height, round and kind (a vote slot). Returns the string
   * `"damaged"` if the slot is filled but its record is unreadable.
   */
  slot(slot: Slot): SlotMessage | "damaged" | undefined;

  fillSlot(message: SlotMessage): void;
  /** Raises the vote floor, the lowest height at which this validator may sign, and deletes the vote slots below it. */
  raiseFloor(voteFloor: Height): void;
  lowerFloor(voteFloor: Height): void;
  markRevival(revival: Revival): void;
  markRequests(requests: StoredRequests): void;
  markFork(fork: Fork): void;
  markForgot(forgot: boolean): void;
  promise(attempt: number, network: NetworkId | null): void;
  putGenesis(record: SignedGenesis): void;
  /** Stores the certificate, unless one of the same type, height, round and block is already stored. */
  keepCertificate(certificate: Certificate): void;
  keepCandidate(candidate: Candidate): void;
  /**
   * Makes the block the tip and removes its transactions from the pool. If the block was already stored as a proposal
   * (a candidate), reuses that stored body.
   */
  append(block: FinalBlock): void;
  /**
   * Appends the transaction IDs of skipped blocks to the log, and marks the heights between the tip and `until` as
   * missing.
   */
  skip(part: LogPart, until: Height): void;
  /**
   * Restarts the stored history at an anchor, a recent final block that the node adopts without the blocks before it.
   * Drops the pool and all blocks except those that change the validator set. The log restarts at position
   * `kept.logIndex`, with the IDs in `part`.
   */
  restart(kept: Kept, part: LogPart): void;
  /** Prunes the history below this height. `WriteBatch.pruneBefore` says exactly what is dropped, and when. */
  pruneBefore(height: Height): void;
  /**
   * Drops the certificates and the candidates (proposed blocks) up to this height. A candidate's body is dropped too,
   * unless that block became final.
   */
  forgetThrough(height: Height): void;
  keepSet(set: ValidatorSet): void;
  putTile(tile: TileWrite): void;
  keepInPool(entries: readonly PoolEntry[]): void;
  dropFromPool(ids: readonly TxId[]): void;
  markExpired(ids: readonly TxId[]): void;
  markUnconfirmed(height: Height): void;
  /**
   * Stores the evidence, replacing any for the same seat and height. The state machine limits the amount of evidence
   * for each validator (P18).
   */
  accuse(evidence: Evidence): void;
  /**
   * Stores a validator set change and the resulting set, without the rest of the block that contains the change. Used
   * for the blocks that the node skips when it jumps ahead to a recent final block (an anchor).
   */
  keepStep(step: SeatStep): void;
}

/**
 * Applies every part of the batch to the database tables, and returns what the batch's vote slots then hold.
 * @throws StorageError with the code `"conflict"` or `"failed"`, before anything has changed
 */
export function applyBatch(tables: Tables, batch: WriteBatch): WriteResult {
  refuse(tables, batch);
  const { voteFloor, forgot, promisedAttempt, promisedNetwork, signedGenesis, final } = batch;
  if (voteFloor !== undefined && voteFloor > tables.voteFloor) tables.raiseFloor(voteFloor);
  if (forgot !== undefined) tables.markForgot(forgot);
  if (batch.revival !== undefined) revive(tables, batch.revival);
  if (batch.fork !== undefined) tables.markFork(batch.fork);
  if (batch.requests !== undefined) tables.markRequests(batch.requests);
  if (promisedAttempt !== undefined && promisedAttempt > tables.promisedAttempt)
    tables.promise(promisedAttempt, promisedNetwork ?? null);
  if (signedGenesis !== undefined && tables.signedGenesis === null) tables.putGenesis(signedGenesis);
  const slots = (batch.slots ?? []).map((message) => getOrPut(tables, message));
  for (const certificate of batch.certificates ?? [])
    if (certificate.height > tipHeight(tables)) tables.keepCertificate(certificate);
  for (const candidate of batch.candidates ?? [])
    if (candidate.header.height > tipHeight(tables)) tables.keepCandidate(candidate);
  if (batch.pool !== undefined && batch.pool.length > 0) tables.keepInPool(batch.pool);
  if (batch.dropFromPool !== undefined) tables.dropFromPool(batch.dropFromPool);
  if (batch.expired !== undefined) tables.markExpired(batch.expired);
  for (const evidence of batch.evidence ?? []) tables.accuse(evidence);
  if (final !== undefined) {
    const [first] = final.blocks;
    if (final.anchor && first !== undefined) tables.restart(anchorOf(first, final.skipped), final.skipped ?? NO_IDS);
    else if (final.skipped !== undefined && first !== undefined) tables.skip(final.skipped, first.header.height);
    for (const step of final.steps ?? []) tables.keepStep(step);
    if (final.unconfirmed !== undefined) tables.markUnconfirmed(final.unconfirmed);
    for (const block of final.blocks) tables.append(block);
    for (const tile of final.tiles) tables.putTile(tile);
    if (final.set !== undefined) tables.keepSet(final.set);
    tables.forgetThrough(tipHeight(tables));
  }
  if (batch.pruneBefore !== undefined && isPrunable(tables.tip?.header)) tables.pruneBefore(batch.pruneBefore);
  return { slots };
}

/**
 * P43: stores a revival, the plan to restart a stuck table at a given height. If the revival is open for voting, also
 * lowers the vote floor to that height.
 *
 * If the tip has already reached the revival's height, the floor stays as it is. A block at or above that height may
 * have raised the floor on purpose, for example because this validator gave up its seat (P32).
 */
function revive(tables: Tables, revival: Revival): void {
  tables.markRevival(revival);
  if (!revival.isOpen || tipHeight(tables) >= revival.height) return;
  tables.lowerFloor(revival.height);
  tables.markForgot(false);
}

const NO_IDS: LogPart = { filled: [], ids: [] };

const anchorOf = ({ header }: FinalBlock, skipped: LogPart = NO_IDS): Kept => ({
  height: header.height,
  logIndex: keptFrom(header).logIndex - skipped.ids.length,
});

/**
 * P16: stores the message if its vote slot (height, round and kind) is empty, and returns the message that the slot
 * then holds. Returns null if the message's height is below the vote floor, the lowest height at which this validator
 * may still vote.
 */
function getOrPut(tables: Tables, message: SlotMessage): SlotMessage | null {
  if (message.height < tables.voteFloor) return null;
  const held = tables.slot(slotOf(message));
  assert(held !== "damaged", "a batch that needs a damaged slot was refused before");
  if (held !== undefined) return held;
  tables.fillSlot(message);
  return message;
}

function refuse(tables: Tables, batch: WriteBatch): void {
  if (batch.final !== undefined) refuseBlocks(tables.tip, batch.final);
  if (batch.signedGenesis !== undefined) refuseGenesis(tables, batch.signedGenesis, batch);
  for (const message of batch.slots ?? []) {
    if (message.height < Math.max(tables.voteFloor, batch.voteFloor ?? 0)) continue;
    // A damaged slot held a vote that can no longer be read. A new vote could contradict that vote, so the write is
    // refused. The validator can vote again once it has raised its vote floor above this height (P17).
    if (tables.slot(slotOf(message)) === "damaged")
      throw new StorageError("failed", `slot ${JSON.stringify(slotOf(message))} fails its checksum`);
  }
}

/**
 * P12: throws unless the final blocks extend the tip as one chain. If the node has skipped blocks (`anchor` or
 * `skipped` is set), the first block's parent ID is not checked, because the store does not have that parent.
 */
function refuseBlocks(tip: TipMark | null, { anchor, skipped, blocks }: NonNullable<WriteBatch["final"]>): void {
  let parent: { readonly blockId?: BlockId | undefined; readonly height: Height; readonly logSize: number } = {
    blockId: tip?.blockId,
    height: tip?.header.height ?? 0,
    logSize: tip?.header.logSize ?? 0,
  };
  const [first] = blocks;
  if (anchor && first !== undefined) {
    const { height, logIndex } = anchorOf(first, skipped);
    if (!isPrunable(first.header)) throw new StorageError("conflict", "got an anchor before version 3");
    if (height <= parent.height || logIndex < parent.logSize)
      throw new StorageError(
        "conflict",
        `got an anchor at height ${height} and log position ${logIndex}, want one after ${parent.height} and ${parent.logSize}`,
      );
    parent = { height: height - 1, logSize: keptFrom(first.header).logIndex };
  } else if (skipped !== undefined && first !== undefined) {
    if (first.header.height <= parent.height + 1)
      throw new StorageError("conflict", `got height ${first.header.height}, want one above ${parent.height + 1}`);
    parent = { height: first.header.height - 1, logSize: parent.logSize + skipped.ids.length };
  }
  for (const { blockId, header, txIds, body } of blocks) {
    assert(header.txCount === txIds.length, "a final block lists as many ids as its header says");
    assert(body === null || body.length === txIds.length, "a body has a transaction for each id");
    const height = parent.height + 1;
    if (header.height !== height) throw new StorageError("conflict", `got height ${header.height}, want ${height}`);
    if (parent.blockId !== undefined && header.parentId !== parent.blockId)
      throw new StorageError("conflict", `got parent ${header.parentId}, want ${parent.blockId}`);
    const logSize = parent.logSize + txIds.length;
    if (header.logSize !== logSize)
      throw new StorageError("conflict", `got log size ${header.logSize}, want ${logSize}`);
    parent = { blockId, height, logSize };
  }
}

/**
 * P25: throws if the store must not accept this genesis. There are two such cases:
 * - The store already belongs to another network.
 * - The genesis is outdated: this validator has acknowledged a later attempt to agree on a genesis.
 *
 * P36: the store accepts an outdated genesis if the batch also sets `forgot`. That flag says that the validator may
 * have lost votes.
 */
function refuseGenesis(tables: Tables, signedGenesis: SignedGenesis, { promisedAttempt, forgot }: WriteBatch): void {
  const { signedGenesis: held } = tables;
  if (held !== null) {
    if (compareBytes(genesisCodec.encode(held.genesis), genesisCodec.encode(signedGenesis.genesis)) === 0) return;
    throw new StorageError(
      "conflict",
      "got a second signed genesis, but this store already belongs to another network",
    );
  }
  const promised = Math.max(tables.promisedAttempt, promisedAttempt ?? tables.promisedAttempt);
  if (signedGenesis.attempt < promised && !forgot)
    throw new StorageError(
      "conflict",
      `got the signed genesis of attempt ${signedGenesis.attempt}, but this validator has acknowledged attempt ${promised}`,
    );
}

const tipHeight = ({ tip }: Tables): Height => tip?.header.height ?? 0;
