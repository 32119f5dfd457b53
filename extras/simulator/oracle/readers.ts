/**
 * Reads the final log with the real opener (P39), and compares each result with what the envelope's sender knows.
 *
 * S23: an envelope that is well-formed and final under its set opens to its sender's payload, and every other envelope is
 * void. This holds for readers that start at any height, and get any subset of the answers in any order.
 * L9: after healing, every envelope is resolved without waiting for the limit of 256 heights.
 */

import { primitivesOf } from "@/extras/simulator/world/primitives";
import { chance, integer, pick, type Random, randomStream, shuffled } from "@/extras/simulator/world/random";
import { count, mark, type World } from "@/extras/simulator/world/world";
import { type Bytes, equalBytes } from "@/lib/base/bytes";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import {
  createOpener,
  type OpenedBlock,
  type Opener,
  type OpenerBlock,
  type Opening,
} from "@/lib/protocol/envelope/opener";
import { ANSWER_HEIGHTS, ANSWERS, hasEnvelopeTag, sealTableOf } from "./envelopes";
import type { Mark } from "./marks";
import { faultyMax, quorumOf } from "./ownCodec";
import type { Demand } from "./progress";
import { latestSet, setAt } from "./setBooks";
import { fail } from "./state";

/** L9: time for pending answers to be announced again, and the blocks that order them. */
const BOUND = { ms: 10_000, blocks: 32 };
const PARTIAL_READERS = 2;
/** A partial reader gets an answer up to this many heights late. */
const LATE_HEIGHTS = 6;

const VOID_MARKS: Readonly<Record<Extract<Opening, { state: "void" }>["reason"], Mark>> = {
  malformed: "an envelope was void: malformed",
  "bad-signature": "an envelope was void: bad signature",
  "former-set": "an envelope was void: former set",
  inconsistent: "an envelope was void: inconsistent",
  "too-few-shares": "an envelope was void: too few shares",
  unanswered: "an envelope was void after 256 heights",
};

/** Yields L9 for a reader of the whole log, and then checks S23. */
export function* read(world: World): Generator<Demand> {
  const { blocks } = world.oracle.envelopes;
  const opener = openerOf(world);
  let height = 0;
  const waiting = (): TxId[] => {
    for (const block of blocks.slice(height)) add(world, opener, block);
    height = blocks.length;
    if (opener.wanted() === null) return [];
    return blocks.flatMap(({ header, txIds }) =>
      txIds.filter((id) => opener.progress(id) !== null && mustResolve(world, header.height, id)),
    );
  };
  yield {
    invariant: "L9",
    ...BOUND,
    isMet: () => waiting().length === 0,
    describe() {
      const [id] = waiting();
      const progress = id === undefined ? null : opener.progress(id);
      return `envelope ${id} of height ${id && world.oracle.final.get(id)} is not resolved: ${JSON.stringify(progress)}`;
    },
  };
  for (const opened of finish(opener)) judgeOpenings(world, opened, "whole");
  for (let reader = 0; reader < PARTIAL_READERS; reader++)
    for (const opened of readPartly(world, randomStream(world.seed, `reader ${reader}`)))
      judgeOpenings(world, opened, "partial");
}

/** What a reader of the whole log gets. */
export function readWhole(world: World): readonly OpenedBlock[] {
  const opener = openerOf(world);
  for (const block of world.oracle.envelopes.blocks) add(world, opener, block);
  return finish(opener);
}

function add(world: World, opener: Opener, block: OpenerBlock): void {
  const { height } = block.header;
  opener.addBlock(block, tableAt(world, height));
  opener.addAnswers(height, block.txIds, block.body);
}

const openerOf = ({ config, oracle }: World): Opener => createOpener(primitivesOf(config), latestSet(oracle).params);

const tableAt = (world: World, height: Height) => sealTableOf(world, setAt(world.oracle, height));

/** The payload that readers must get; null if the envelope must be void. */
export function payloadOf({ oracle }: World, height: Height, id: TxId): Bytes | null {
  const sealed = oracle.envelopes.sealed.get(id);
  return sealed?.setHash === setAt(oracle, height).hash ? sealed.payload : null;
}

/** Changes of the set can leave a table with more than f faulty seats. Those can keep any envelope from opening. */
function isTolerable({ oracle, config }: World, height: Height): boolean {
  const { keys } = setAt(oracle, height);
  return config.weak.filter(({ seat }) => keys.includes(seat)).length <= faultyMax(keys.length);
}

/** A malformed envelope may need q answers, so it waits for all 256 heights if too many of its validators have left. */
function mustResolve(world: World, height: Height, id: TxId): boolean {
  if (payloadOf(world, height, id) !== null) return isTolerable(world, height);
  const { keys } = setAt(world.oracle, height);
  const able = keys.filter((key) => !world.hosts[key]?.gone && !world.config.weak.some(({ seat }) => seat === key));
  return able.length >= quorumOf(keys.length);
}

/** Continues the log with heights that have no answers, until no envelope waits. */
function finish(opener: Opener): readonly OpenedBlock[] {
  for (let height = opener.wanted(); height !== null; height = opener.wanted()) opener.addAnswers(height, [], []);
  return opener.take();
}

/** A reader that starts at a random height, misses some answers, and gets the others late and in another order. */
function readPartly(world: World, random: Random): readonly OpenedBlock[] {
  const { blocks } = world.oracle.envelopes;
  const opener = openerOf(world);
  const [from, kept] = [pick(random, [1, integer(random, 1, blocks.length)]), pick(random, [0.6, 0.8, 1])];
  let due: { readonly at: Height; readonly id: TxId; readonly tx: Transaction }[] = [];
  for (let height = from; height <= blocks.length + LATE_HEIGHTS; height++) {
    const block = blocks[height - 1];
    if (block !== undefined) opener.addBlock(block, tableAt(world, height));
    for (const [i, tx] of block?.body.entries() ?? [])
      if (tx.namespace === ANSWERS && chance(random, kept))
        due.push({ at: height + integer(random, 0, LATE_HEIGHTS), id: block?.txIds[i] as TxId, tx });
    const now = shuffled(random, due).filter(({ at }) => at === height);
    due = due.filter(({ at }) => at > height);
    opener.addAnswers(
      height,
      now.map(({ id }) => id),
      now.map(({ tx }) => tx),
    );
  }
  return finish(opener);
}

export function judgeOpenings(world: World, { block, openings }: OpenedBlock, reader: "whole" | "partial"): void {
  const { height } = block.header;
  for (const [i, tx] of block.body.entries()) {
    const [id, opening] = [block.txIds[i] as TxId, openings[i] ?? null];
    const where = `a reader of ${reader === "whole" ? "all" : "some"} answers finds ${id} of height ${height}`;
    if ((opening !== null) !== hasEnvelopeTag(tx)) fail("S23", `${where} to be ${opening ? "an" : "no"} envelope`);
    if (opening === null) continue;
    const payload = payloadOf(world, height, id);
    if (opening.state === "opened" && (payload === null || !equalBytes(payload, opening.payload)))
      fail("S23", `${where} opened, want ${payload === null ? "void" : "another payload"}`);
    if (opening.state === "void" && payload !== null && isTolerable(world, height)) {
      if (opening.reason !== "unanswered") fail("S23", `${where} void (${opening.reason}), want it opened`);
      if (reader === "whole") fail("L9", `${where} unanswered, want it opened`);
    }
    if (reader === "whole") note(world, height, opening);
  }
}

function note(world: World, height: Height, opening: Opening): void {
  count(world, `envelopes ${opening.state}`);
  // A reader continues a shorter log with empty heights, which proves nothing about the validators.
  const isInvented =
    opening.state === "void" && opening.reason === "unanswered" && height + ANSWER_HEIGHTS > world.oracle.chain.size;
  if (!isInvented) mark(world, opening.state === "void" ? VOID_MARKS[opening.reason] : "an envelope was opened");
}
