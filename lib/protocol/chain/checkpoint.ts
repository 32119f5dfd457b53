/**
 * P34: a checkpoint is a block (height and ID) that a joining node takes on trust from a participant of the table, like
 * the trusted hash of a CometBFT light client. It protects against a long-range attack, in which former validators sign
 * a second chain with their old keys. Without a checkpoint, the joining node could not tell which of the two chains is
 * the original.
 */
import type { BlockId, Height, NetworkId } from "./ids";
import { type Rejection, reject } from "./rejection";

export interface Checkpoint {
  readonly height: Height;
  readonly blockId: BlockId;
}

/** Rejects a block that has the checkpoint's height but another ID. Returns undefined for every other block. */
export const validateCheckpoint = (
  checkpoint: Checkpoint | null,
  height: Height,
  blockId: BlockId,
): Rejection | undefined =>
  checkpoint === null || height !== checkpoint.height || blockId === checkpoint.blockId
    ? undefined
    : reject("wrong-chain", `got block ${blockId} at height ${height}, the invitation names ${checkpoint.blockId}`);

/** The part of a table's URL after `#`, which identifies the chain. */
export interface LinkIdentity {
  readonly networkId: NetworkId;
  /** Null if the validator set has never changed, because the genesis alone then identifies the chain. */
  readonly checkpoint: Checkpoint | null;
}

/** Formats the identity as `networkId` or `networkId.height.blockId`. */
export const identityText = ({ networkId, checkpoint }: LinkIdentity): string =>
  checkpoint === null ? networkId : `${networkId}.${checkpoint.height}.${checkpoint.blockId}`;

/** Parses the output of {@link identityText}. Returns null if the text has neither of its two forms. */
export function readIdentity(text: string): LinkIdentity | null {
  const [, networkId, height, blockId] = /^([0-9a-f]{64})(?:\.([1-9]\d{0,14})\.([0-9a-f]{64}))?$/.exec(text) ?? [];
  if (networkId === undefined) return null;
  const checkpoint = blockId === undefined ? null : { height: Number(height), blockId: blockId as BlockId };
  return { networkId: networkId as NetworkId, checkpoint };
}
