/** Writes a chain's tip to the storage table `marks`, and reads it again. */
import { keccak256 } from "ox/Hash";
import { Damage } from "@/extras/ethereum/engine/damage";
import type { Batch } from "./batch";
import { QUEUE_LENGTH_MAX, type Tip } from "./derive";
import { encodeHeader, FIXED_HEADER } from "./header";
import { NONE_OPENED } from "./opened";
import {
  AMENDED,
  EVM_STORAGE_VERSION,
  FAUCET,
  HEADER,
  MARK,
  NETWORK_ID,
  NUMBER,
  OPENED,
  PACING,
  PROGRESS,
  QUEUED,
  queueKey,
} from "./records";
import type { EvmGenesis, Storage } from "./types";

export const isEmpty = (storage: Storage): boolean => storage.get("marks", MARK.version) === undefined;

/** Writes all marks into a storage that has none. */
export function setFirstTip(batch: Batch, networkId: string, tip: Tip): void {
  batch.set("marks", MARK.version, NUMBER.encode(EVM_STORAGE_VERSION));
  batch.set("marks", MARK.networkId, NETWORK_ID.encode(networkId));
  batch.set("marks", MARK.faucet, FAUCET.encode(tip.faucet));
  setDifference(batch, { ...tip, queue: [], opened: NONE_OPENED, firstBlock: 0, amended: null, bridge: null }, tip);
  setProgress(batch, tip);
}

/** Writes only what has changed, so a transaction that did not have to wait is never stored in the queue. */
export function setDifference(batch: Batch, before: Tip, after: Tip): void {
  const gone = new Set(before.queue);
  for (const queued of after.queue)
    if (!gone.delete(queued)) batch.set("marks", queueKey(queued), QUEUED.encode(queued));
  for (const queued of gone) batch.set("marks", queueKey(queued), null);
  if (after.faucet !== before.faucet) batch.set("marks", MARK.faucet, FAUCET.encode(after.faucet));
  if (after.opened !== before.opened) batch.set("marks", MARK.opened, OPENED.encode(after.opened));
  if (after.amended && after.amended !== before.amended)
    batch.set("marks", MARK.amended, AMENDED.encode(after.amended));
  if (after.bridge !== before.bridge) batch.set("marks", MARK.bridge, after.bridge);
  if (after.firstBlock !== before.firstBlock) batch.set("marks", MARK.firstBlock, NUMBER.encode(after.firstBlock));
}

export function setProgress(batch: Batch, { tableHeight, head, oldestState, pacing }: Tip): void {
  if (pacing !== null) batch.set("marks", MARK.pacing, PACING.encode(pacing));
  batch.set("marks", MARK.progress, PROGRESS.encode({ tableHeight, head: head.number, oldestState }));
}

/** @throws Damage, or another error if a later release has written the storage */
export function readTip(storage: Storage, genesis: EvmGenesis): Tip {
  const version = NUMBER.decode(storage.get("marks", MARK.version));
  // A later release's storage may be the only copy of the state, and a host discards what is damaged.
  if (version > EVM_STORAGE_VERSION)
    throw new Error(
      `the storage of the Ethereum chain has format version ${version}, and this release reads version ${EVM_STORAGE_VERSION}; install a newer release`,
    );
  if (version !== EVM_STORAGE_VERSION)
    throw new Damage(
      `the storage of the Ethereum chain has format version ${version}, and this release reads version ${EVM_STORAGE_VERSION}`,
    );
  const networkId = NETWORK_ID.decode(storage.get("marks", MARK.networkId));
  if (networkId !== genesis.networkId)
    throw new Damage(`the storage of the Ethereum chain belongs to network ${networkId}, not to ${genesis.networkId}`);
  const { tableHeight, head, oldestState } = PROGRESS.decode(storage.get("marks", MARK.progress));
  const rows = storage.entries("marks", MARK.queueStart, MARK.queueEnd, QUEUE_LENGTH_MAX);
  const queue = rows.map(([, stored]) => QUEUED.decode(stored));
  const header = HEADER.decode(storage.get("headers", NUMBER.encode(head)));
  // The engine gets both, and would trap on a changed byte or derive another chain.
  if (
    keccak256(encodeHeader(header, FIXED_HEADER)) !== header.hash ||
    queue.some(({ raw, hash }) => keccak256(raw, { as: "Hex" }) !== hash)
  )
    throw new Damage(
      "the storage of the Ethereum chain is damaged: the newest header or a queued transaction does not match its hash",
    );
  const [opened, firstBlock] = [storage.get("marks", MARK.opened), storage.get("marks", MARK.firstBlock)];
  const stored = storage.get("marks", MARK.amended);
  const amended = stored === undefined ? null : AMENDED.decode(stored);
  const bridge = storage.get("marks", MARK.bridge) ?? null;
  if (bridge === null && genesis.params.l1 !== undefined)
    throw new Damage("the storage of the Ethereum chain is damaged: the state of the bridge is missing");
  return {
    tableHeight,
    head: header,
    oldestState,
    firstBlock: firstBlock === undefined ? 0 : NUMBER.decode(firstBlock),
    queue,
    faucet: FAUCET.decode(storage.get("marks", MARK.faucet)),
    amended,
    bridge,
    pacing: (amended ?? genesis.params).rules ? PACING.decode(storage.get("marks", MARK.pacing)) : null,
    opened: opened === undefined ? NONE_OPENED : OPENED.decode(opened),
  };
}
