/**
 * Seals payloads for the validator's current set (P37), and opens envelopes from the validator's final blocks (P39). It
 * opens only the envelopes that it is asked for, one at a time, so a block full of envelopes does not block the page. This
 * module holds the cryptography, so envelopes.ts loads it on demand.
 */

import { remember } from "@/lib/base/recent";
import { NodeError } from "@/lib/client/nodeError";
import { ANSWERS_NAMESPACE, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import { timeOfAttempt } from "@/lib/protocol/chain/pinned";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { type Plain, seal, sealedPayloadMax } from "@/lib/protocol/envelope/envelope";
import { createOpener } from "@/lib/protocol/envelope/opener";
import type { Primitives } from "@/lib/protocol/envelope/primitives";
import { nextTask } from "@/lib/trace/nextTask";
import type { EnvelopeReader, EnvelopeStatus } from "@/lib/validator/port/envelopes";
import type { Session } from "./session";
import { createSets } from "./sets";
import type { TabState } from "./state";

type Source = Pick<Session, "store" | "node">;
type WholeBlock = StoredBlock & { readonly body: readonly Transaction[] };

/** An envelope in a final block. */
interface Placed {
  readonly opener: ReturnType<typeof createOpener>;
  readonly height: Height;
  status: EnvelopeStatus;
}

/** Envelopes whose state is cached. An evicted envelope is read again from its block. */
const PLACED_MAX = 512;
/** Cached blocks. The envelopes of one block all need the same few blocks after it. */
const BLOCKS_MAX = 16;
const SECRET_BYTES = 32;
/** Half a frame. */
const SLICE_MS = 8;
/**
 * A tab seals only while its newest block is at most this old. An idle table makes one block a minute (P14). The rest allows
 * for a pause of a few minutes, a wrong clock and a few failed rounds.
 */
const HEAD_AGE_MAX = { ms: 300_000, rounds: 4 };

export function createEnvelopeReader(session: Source, primitives: Primitives): EnvelopeReader {
  const sets = createSets(session);
  const blockAt = createBlockCache(session);
  const inTurn = createTurns();
  const placed = new Map<TxId, Placed>();

  /** Null while the validator cannot provide the block. */
  async function place(txId: TxId, height: Height): Promise<Placed | null> {
    const block = await blockAt(height);
    // P22: until a block is backfilled, the heights of its transactions are unverified.
    const tx = block?.body[block.txIds.indexOf(txId)];
    if (block === null || tx === undefined) return null;
    const tables = await sets();
    const table = tables.findLast(({ from }) => from <= height) ?? tables[0];
    if (!isEnvelope(table.params, tx))
      throw new NodeError("not-sealed", "got the ID of an ordinary transaction, want that of a sealed transaction");
    const opener = createOpener(primitives, table.params);
    const added: Placed = { opener, height, status: { type: "pending" } };
    await inTurn(() => {
      opener.addBlock({ header: block.header, blockId: block.blockId, txIds: [txId], body: [tx] }, table);
      update(added, txId, height);
    });
    remember(placed, txId, added, PLACED_MAX);
    return added;
  }

  /** Adds the answers of every block that the validator has. */
  async function advance(known: Placed, txId: TxId): Promise<EnvelopeStatus> {
    const { opener } = known;
    for (let height = opener.wanted(); height !== null; height = opener.wanted()) {
      const block = await blockAt(height);
      if (block === null) break;
      await inTurn(() => {
        // Another caller may have added this height meanwhile.
        if (opener.wanted() !== block.header.height) return;
        const isOfAnswers = (_: unknown, at: number) => block.body[at]?.namespace === ANSWERS_NAMESPACE;
        opener.addAnswers(block.header.height, block.txIds.filter(isOfAnswers), block.body.filter(isOfAnswers));
        update(known, txId, block.header.height);
      });
    }
    return known.status;
  }

  return {
    async seal(plain) {
      // Before the sets are read, so that they are at least as new as the block whose age is checked.
      const state = session.store.getState();
      const tables = await sets();
      const table = tables.at(-1) ?? tables[0];
      checkHeadAge(state, table);
      return inTurn(() => sealWith(primitives, table, plain));
    },
    async look(txId, given) {
      const cached = placed.get(txId);
      if (cached !== undefined && cached.height === (given ?? cached.height)) return advance(cached, txId);
      const height = given ?? (await heightOf(session, txId));
      const added = height === null ? null : await place(txId, height);
      return added === null ? { type: "pending" } : advance(added, txId);
    },
  };
}

/** A tab that is behind may have missed a change of the set, and f + 1 former validators could then read its payload. */
function checkHeadAge({ view, record }: TabState, { genesis, params }: ChainConfig): void {
  // P36: a table may begin long after the time in its genesis file. The attempt that its seats have signed says when.
  const [attempt, head] = [record?.attempt ?? 0, view.blocks.at(-1)];
  const begunMs = timeOfAttempt({ genesis, api: false }, attempt) ?? timeOfAttempt({ genesis, api: true }, attempt);
  const ageMs = Date.now() - (head?.timestampMs ?? begunMs ?? genesis.genesisTimeMs);
  const ageMaxMs = HEAD_AGE_MAX.ms + HEAD_AGE_MAX.rounds * params.roundMs;
  // A clock that is far behind would make every old block look recent.
  if (-ageMs > ageMaxMs + params.maxDriftMs)
    throw new NodeError(
      "stale",
      `nothing was sent, because this tab's newest block is dated ${Math.floor(-ageMs / 60_000)} minutes in the future, so ` +
        "its age is unknown; check this device's clock",
    );
  if (ageMs > ageMaxMs)
    throw new NodeError(
      "stale",
      `nothing was sent, because this tab has no block of the last ${Math.floor(ageMs / 60_000)} minutes and the validators ` +
        "may have changed; wait for a new block, or check this device's clock",
    );
}

function sealWith(primitives: Primitives, table: ChainConfig, plain: Plain): Transaction {
  const { length } = plain.payload;
  if (length === 0) throw new NodeError("malformed", "got an empty payload, want at least 1 byte");
  if (plain.namespace >= ANSWERS_NAMESPACE)
    throw new NodeError(
      "malformed",
      `got the reserved namespace ${plain.namespace}, want one below ${ANSWERS_NAMESPACE}`,
    );
  const max = sealedPayloadMax(table.params, table.n, plain.salt.length);
  if (length > max) throw new NodeError("oversize", `got ${length} bytes, want at most ${max} in a sealed transaction`);
  return seal(primitives, table, plain, crypto.getRandomValues(new Uint8Array(SECRET_BYTES)));
}

/** @param height of the last block that the opener has read */
function update(known: Placed, txId: TxId, height: Height): void {
  const opening = known.opener.take()[0]?.openings[0];
  const progress = known.opener.progress(txId);
  if (opening != null) known.status = { type: "resolved", opening, height };
  else if (progress !== null) known.status = { type: "waiting", ...progress };
}

/** Null while the transaction is not final. */
async function heightOf(session: Source, txId: TxId): Promise<Height | null> {
  const { status } = await session.node().ask({ type: "transaction", txId });
  if (status.type === "refused") throw new NodeError(status.code, status.detail);
  if (status.type === "unknown" && status.first !== undefined)
    throw new NodeError("pruned", `this validator has only the blocks from height ${status.first} on`, status.first);
  return status.type === "final" ? status.height : null;
}

/** Returns a function that reads a final block, or null if the block is not final yet or not backfilled yet. */
function createBlockCache(session: Source): (height: Height) => Promise<WholeBlock | null> {
  const blocks = new Map<Height, Promise<WholeBlock | null>>();

  async function read(height: Height): Promise<WholeBlock | null> {
    const [block] = (await session.node().ask({ type: "blocks", from: height, count: 1 })).blocks;
    if (block?.header.height !== height) return null;
    if (block.body === null) throw new NodeError("pruned", `this validator has pruned the body of block ${height}`);
    return { ...block, body: block.body };
  }

  return (height) => {
    const known = blocks.get(height);
    if (known !== undefined) return known;
    const reading = read(height);
    remember(blocks, height, reading, BLOCKS_MAX);
    const forget = () => blocks.delete(height);
    reading.then((block) => block === null && forget(), forget);
    return reading;
  };
}

/** Returns a function that runs jobs in order, and lets the page render between two jobs once a time slice is used up. */
function createTurns(): <T>(job: () => T) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  let usedMs = 0;
  return (job) => {
    const done = last.then(async () => {
      if (usedMs >= SLICE_MS) {
        await nextTask();
        usedMs = 0;
      }
      const fromMs = performance.now();
      const result = job();
      usedMs += performance.now() - fromMs;
      return result;
    });
    // The caller gets the failure. The next job runs regardless.
    last = done.catch(() => undefined);
    return done;
  };
}
