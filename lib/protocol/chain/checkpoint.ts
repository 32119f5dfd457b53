/**
 * P34: a block that a chain is known to have, from somebody at the table. Keys of former validators could sign another
 * chain for a newcomer, who has no other way to tell which of two came first.
 */
import type { BlockId, Height, NetworkId } from "./ids";
import { type Rejection, reject } from "./rejection";

export interface Checkpoint {
  readonly height: Height;
  readonly blockId: BlockId;
}

/** Why this block is not of the chain that the checkpoint names; undefined if it may be. */
export const validateCheckpoint = (
  checkpoint: Checkpoint | null,
  height: Height,
  blockId: BlockId,
): Rejection | undefined =>
  checkpoint === null || height !== checkpoint.height || blockId === checkpoint.blockId
    ? undefined
    : reject("wrong-chain", `got block ${blockId} at height ${height}, the invitation names ${checkpoint.blockId}`);

/** What a link says after `#`. */
export interface LinkIdentity {
  readonly networkId: NetworkId;
  /** Null where the founders still sit, as then their genesis says enough. */
  readonly checkpoint: Checkpoint | null;
}

/** `networkId` or `networkId.height.blockId`. */
export const identityText = ({ networkId, checkpoint }: LinkIdentity): string =>
  checkpoint === null ? networkId : `${networkId}.${checkpoint.height}.${checkpoint.blockId}`;

/** The reverse; null if it is neither. */
export function readIdentity(text: string): LinkIdentity | null {
  const [, networkId, height, blockId] = /^([0-9a-f]{64})(?:\.([1-9]\d{0,14})\.([0-9a-f]{64}))?$/.exec(text) ?? [];
  if (networkId === undefined) return null;
  const checkpoint = blockId === undefined ? null : { height: Number(height), blockId: blockId as BlockId };
  return { networkId: networkId as NetworkId, checkpoint };
}
