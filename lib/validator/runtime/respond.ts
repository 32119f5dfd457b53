/** P22: chooses between an anchor, headers, an outline and a range as the response to a peer's request for blocks. */

import type { Height } from "@/lib/protocol/chain/ids";
import { inOrder } from "@/lib/protocol/chain/logPart";
import { encodedTxBytes } from "@/lib/protocol/chain/transaction";
import { HEADERS_MAX, OUTLINE_IDS_MAX, RANGE_BLOCKS_MAX, RANGE_BYTES } from "@/lib/protocol/wire/limits";
import type { Anchor, Headers, Outline, Range } from "@/lib/protocol/wire/message";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { Sets } from "@/lib/validator/machine/sync/proof";
import { lastBefore } from "@/lib/validator/machine/sync/proof";
import { ALL_KEPT, type FinalBlock } from "@/lib/validator/records/blocks";
import { type BlockStore, type Procedure, wait } from "@/lib/validator/storage/procedure";
import { isUnreadable } from "@/lib/validator/storage/readable";
import { anchorFor } from "./anchor";
import { hasValidCertificate, rangeFor, type SignatureVerifier } from "./serve";

export interface BlockSource {
  readonly store: BlockStore;
  /** Like `store`, but fetches a missing block. An outline needs the header of the block before its first height. */
  readonly whole: BlockStore;
  readonly verifier: SignatureVerifier;
  readonly sets: Sets & Pick<NodeState, "kept" | "execution" | "joining" | "core">;
  readonly onDamaged: (height: Height) => void;
}

type BlocksRequest = { readonly from: Height } & (
  | { readonly count: number; readonly headersOnly?: true }
  | { readonly logSizeMin: number; readonly tipHeight: Height }
);

/** A request for more blocks than fit into a range gets an outline, or a range if no outline can be built. */
export function* responseTo(
  request: BlocksRequest,
  { store, whole, verifier, sets, onDamaged }: BlockSource,
): Procedure<Range | Outline | Anchor | Headers> {
  const { from } = request;
  const { kept, execution } = sets;
  if ("logSizeMin" in request) {
    const stored = { from: kept.height, until: request.tipHeight + 1 };
    // E19: the peer needs the blocks after the certified state. A node that knows none offers only its oldest block.
    const heightMax = execution && Math.max(execution.keepFrom, kept.height);
    return yield* anchorFor(store, verifier, sets, { ...request, stored, heightMax });
  }
  if (request.headersOnly) {
    const until = from + request.count;
    const headers = yield* wait(store.headers({ from: Math.max(from, until - HEADERS_MAX), until }));
    return { type: "headers", from, headers, prunedBelow: kept.height > 1 ? kept.height : 0 };
  }
  if (from < kept.height && kept.height > 1) return { type: "range", from, blocks: [], prunedBelow: kept.height };
  // A gateway that has block 1 never adopts an anchor, so a new one that copied a stuck gateway would be stuck too.
  if (from === 1 && sets.joining.toldPruned > sets.core.tip.height)
    return { type: "range", from, blocks: [], prunedBelow: 0 };
  const { count } = request;
  const outline = count > RANGE_BLOCKS_MAX ? yield* outlineFor(whole, verifier, sets, from, count) : null;
  return outline ?? (yield* rangeFor(store, verifier, sets, from, count, onDamaged));
}

// P22: builds an outline for a peer that is far behind: the transaction IDs of many blocks, and the last block in full.

/**
 * How many blocks are tried as the outline's last block, from the highest down. Nearly every block has a valid
 * certificate.
 */
const ENDS_MAX = 16;

/**
 * Returns null if no outline can be built: a block has too many transactions, a record is unreadable, or no block can
 * be proven.
 */
export function* outlineFor(
  store: BlockStore,
  verifier: SignatureVerifier,
  sets: Sets & Partial<Pick<NodeState, "kept">>,
  from: Height,
  count: number,
): Procedure<Outline | null> {
  const { kept = ALL_KEPT } = sets;
  try {
    const before = from === kept.height ? kept.logIndex : (yield* wait(store.block(from - 1)))?.header.logSize;
    if (before === undefined) return null;
    let until = Math.min(from + count - 1, lastBefore(sets, from)) + 1;
    for (let tried = 0; tried < ENDS_MAX; tried++) {
      const last = yield* wait(store.lastBlock({ from, until }, before + OUTLINE_IDS_MAX));
      if (last === null) return null;
      const { header, body, certificate } = last;
      if (body !== null && fits(last) && (yield* hasValidCertificate(last, verifier, sets))) {
        const until = header.logSize - header.txCount;
        const { filled, ids } = yield* wait(store.log(before, until));
        if (ids.length < until - before) return null;
        const skipped = { filled: inOrder(filled, from, header.height), ids };
        return { type: "outline", from, skipped, last: { header, body, certificate } };
      }
      until = header.height;
    }
    return null;
  } catch (error) {
    if (isUnreadable(error)) return null;
    throw error;
  }
}

/** The last block is sent in full, so it must fit into the message together with the IDs. */
const fits = ({ body }: FinalBlock): boolean =>
  (body ?? []).reduce((sum, tx) => sum + encodedTxBytes(tx), 0) <= RANGE_BYTES;
