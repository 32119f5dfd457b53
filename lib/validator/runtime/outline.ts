/**
 * P22: builds an outline for a peer that is far behind: the transaction IDs of many blocks, and the last block in full.
 */

import type { Height } from "@/lib/protocol/chain/ids";
import { inOrder } from "@/lib/protocol/chain/logPart";
import { encodedTxBytes } from "@/lib/protocol/chain/transaction";
import { OUTLINE_IDS_MAX, RANGE_BYTES } from "@/lib/protocol/wire/limits";
import type { Outline } from "@/lib/protocol/wire/message";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { lastBefore, type Sets } from "@/lib/validator/machine/sync/proof";
import { ALL_KEPT, type FinalBlock } from "@/lib/validator/records/blocks";
import { type BlockStore, type Procedure, wait } from "@/lib/validator/storage/procedure";
import { isUnreadable } from "@/lib/validator/storage/readable";
import { hasValidCertificate, type SignatureVerifier } from "./serve";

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
