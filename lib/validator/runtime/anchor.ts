/** P22: builds the response to `wantAnchor`: the validator set changes that the peer lacks, or else the anchor. */
import type { Bytes } from "@/lib/base/bytes";
import type { Height } from "@/lib/protocol/chain/ids";
import { windowStart } from "@/lib/protocol/chain/params";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { stepOf } from "@/lib/protocol/chain/seatStep";
import { openTiles } from "@/lib/protocol/merkle/tiles";
import { ANCHOR_STEPS_MAX } from "@/lib/protocol/wire/limits";
import type { Anchor } from "@/lib/protocol/wire/message";
import type { Sets } from "@/lib/validator/machine/sync/proof";
import type { FinalBlock, Span } from "@/lib/validator/records/blocks";
import { type BlockStore, type Procedure, wait } from "@/lib/validator/storage/procedure";
import { isUnreadable, readableBlocks } from "@/lib/validator/storage/readable";
import { hasValidCertificate, type SignatureVerifier } from "./serve";

/** How many blocks are tried as an anchor, from the highest down. At least one in a range has a valid certificate. */
const TRIES_MAX = 256;

interface AnchorRequest {
  readonly from: Height;
  readonly logSizeMin: number;
  /** The heights that this node stores. */
  readonly stored: Span;
  /** The highest block that may be the anchor. Default: any. */
  readonly heightMax?: Height | undefined;
}

/** The response is empty if this node has no anchor that the peer wants, or if a record that it needs is damaged. */
export function* anchorFor(
  store: BlockStore,
  verifier: SignatureVerifier,
  sets: Sets,
  { from, logSizeMin, stored, heightMax = stored.until }: AnchorRequest,
): Procedure<Anchor> {
  const empty: Anchor = { type: "anchor", from, steps: [], start: null };
  const [head] = yield* readableBlocks(store, stored.until - 1, 1);
  const logSizeMax = windowStart(sets.table.params, head?.header.logSize ?? 0);
  if (!head?.certificate || !head.certified || logSizeMax < Math.max(1, logSizeMin)) return empty;
  const span = { ...stored, until: Math.min(stored.until, heightMax + 1) };
  const block = yield* anchorBlock(store, verifier, sets, span, logSizeMax);
  if (!block?.body || block.header.logSize < logSizeMin) return empty;
  const changes = sets.sets.slice(1).filter((set) => set.from > from && set.from <= stored.until);
  const steps: SeatStep[] = [];
  for (const set of changes.slice(0, ANCHOR_STEPS_MAX)) {
    const change = yield* unlessDamaged(() => store.block(set.from - 1));
    if (!change?.certificate) return empty;
    steps.push(stepOf(change.header, change.certificate, set));
  }
  if (steps.length > 0) return { ...empty, steps };
  const { header, body, certificate } = block;
  const edge: Bytes[] = [];
  for (const { tile, bytes } of openTiles(header.logSize - header.txCount)) {
    // A tile only grows at its end, so its first bytes are the tile of a shorter log.
    const whole = yield* unlessDamaged(() => store.tile(tile.tier, tile.column));
    if (whole === null || whole.length < bytes) return empty;
    edge.push(whole.slice(0, bytes));
  }
  const start = { head: { header: head.header, certificate: head.certificate }, edge };
  return { ...empty, start: { ...start, block: { header, body, certificate } } };
}

/** The highest block of the span that has its body, a valid certificate, and a log of at most `logSizeMax` entries. */
export function* anchorBlock(
  store: BlockStore,
  verifier: SignatureVerifier,
  sets: Sets,
  { from, until }: Span,
  logSizeMax: number,
): Procedure<FinalBlock | null> {
  for (let tried = 0, below = until; tried < TRIES_MAX && from < below; tried++) {
    const block = yield* unlessDamaged(() => store.lastBlock({ from, until: below }, logSizeMax));
    if (block === null) return null;
    if (block.body !== null && (yield* hasValidCertificate(block, verifier, sets))) return block;
    below = block.header.height;
  }
  return null;
}

export function* unlessDamaged<T>(read: () => T | Promise<T>): Procedure<T | null> {
  try {
    return yield* wait(read());
  } catch (error) {
    if (isUnreadable(error)) return null;
    throw error;
  }
}
