/** P38: what gets into the answers' namespace, and how long a validator keeps a block with envelopes. */

import { describe, expect, test } from "vitest";
import type { PeerId } from "@/lib/base/peer";
import { ANSWER_HEIGHTS_MAX, ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import { withSet } from "@/lib/protocol/chain/genesis";
import type { PublicKey, Seat } from "@/lib/protocol/chain/ids";
import { isReserved } from "@/lib/protocol/chain/reserved";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { answerTransaction } from "@/lib/protocol/envelope/answer";
import { FEATURES } from "@/lib/validator/machine/features";
import { expirePending } from "@/lib/validator/machine/mempool/window";
import { firstUnresolved, mayOweAnswers } from "@/lib/validator/machine/sealing/rules/answerLanes";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { KEEP_WINDOW } from "@/lib/validator/machine/state/joinState";
import {
  all,
  answerOf,
  child,
  decide,
  deliver,
  envelope,
  FIRST,
  linked,
  owing,
  params,
  propose,
  SEAT,
  sign,
  table,
  validatorOf,
  votes,
} from "@/lib/validator/machine/testing/sealingNode";
import { idIn, txOf } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNode,
  effectsOf,
  firstOf,
  notesOf,
  sentTo,
  type TestNode,
} from "@/lib/validator/machine/testing/testNode";
import { writeTo } from "@/lib/validator/storage/tables";
import { settleAnswers } from "./answering";

const JUNK: Transaction = { ...txOf("junk"), namespace: ANSWERS_NAMESPACE };
const pooled = ({ node }: TestNode) =>
  [...node.pool.lanes.values()].flatMap(({ queue }) => [...queue.values()].map(({ tx }) => tx));

function answerAt(height: number, seat: Seat, mark = 0, entries = 1): Transaction {
  const entry = { txId: idIn(table, envelope(mark)), share: null };
  return answerTransaction(
    { height, blockId: FIRST.blockId, seat, entries: Array(entries).fill(entry) },
    new Uint8Array(64),
  );
}

const GUEST = "guest" as PeerId;

/** Links a peer without a seat, and returns a function that delivers its transactions. */
function guestOf(node: TestNode, key: PublicKey | null = null) {
  node.dispatch({ type: "peerUp", peer: GUEST, seat: null, key });
  node.hear(GUEST, { type: "hello", sealed: node.signedGenesis });
  return (...txs: Transaction[]) => node.hear(GUEST, { type: "transactions", txs, after: txs.map(() => "none") });
}

describe("P38: the namespace reserved for decryption shares", () => {
  test.each([
    ["junk", JUNK],
    ["decryption shares", answerOf(0)],
  ])("accepts no %s from a client or a non-validator peer", (_, tx) => {
    const node = owing();
    const refused = node.dispatch({ type: "submit", request: 1, txs: [tx] });
    expect(firstOf(refused, "respond").responses[0]).toMatchObject({ ok: false, rejection: { code: "malformed" } });
    const effects = all(node, guestOf(node)(tx, txOf("a")));
    expect([...effectsOf(effects, "verifyAnswers"), ...effectsOf(effects, "blame")]).toEqual([]);
    expect(pooled(node)).toEqual([txOf("a")]);
  });

  test("is free to use if sealing is off, or for an Ethereum chain that the genesis has assigned to it", () => {
    const evm = { namespace: ANSWERS_NAMESPACE } as EvmParams;
    expect(isReserved({ ...params, sealedMax: undefined }, answerOf(0))).toBe(false);
    expect([JUNK, answerOf(0)].map((tx) => isReserved({ ...params, evm }, tx))).toEqual([false, true]);
  });

  test("may contain junk in a proposed block, and the block is still attested", () => {
    expect(votes(propose(owing(), child(FIRST, [JUNK, answerAt(1e9, 0)])))).toEqual(["attest"]);
  });

  test("delays the later transactions of a peer that has not reached the amendment for sealing, until its reminder", () => {
    const [a, b] = [txOf("a"), txOf("b")];
    const node = owing();
    all(node, node.hear(0, { type: "transactions", txs: [a, JUNK, b], after: ["none", "previous", "previous"] }));
    expect(pooled(node)).toEqual([a]);
    // The peer has applied the amendment and dropped the junk.
    const asked = all(node, node.hear(0, { type: "announce", ids: [idIn(table, a), idIn(table, b)] }));
    expect(effectsOf(asked, "send").map(({ message }) => message)).toEqual([{ type: "want", ids: [idIn(table, b)] }]);
    all(node, node.hear(0, { type: "transactions", txs: [b], after: [idIn(table, a)] }));
    expect([pooled(node), node.node.mempool.early.size]).toEqual([[a, b], 0]);
  });

  test("is cleared at startup of pending junk that release 1.1.0 stored, which is reported as expired", () => {
    const { tables, table: own } = createTestNode({ params });
    writeTo(tables, { pool: [JUNK, txOf("a")].map((tx) => ({ id: idIn(own, tx), tx })) });
    const node = createTestNode({ params, tables });
    node.settle(node.began);
    expect(pooled(node)).toEqual([txOf("a")]);
    expect(notesOf(node.began, "expired")).toMatchObject([{ ids: [idIn(own, JUNK)] }]);
    expect([[...tables.pool.keys()], tables.expired]).toEqual([[idIn(own, txOf("a"))], [idIn(own, JUNK)]]);
  });
});

describe("P38: a peer's transaction with decryption shares", () => {
  /** Seat 3 had its seat at heights 1 and 2, of which only the first has an envelope. */
  function withFormer(submitters?: readonly PublicKey[]) {
    const node = owing();
    decide(node, child(FIRST, []));
    const set = { from: 3, seats: table.validators.with(3, validatorOf(4)) };
    const next = { ...withSet(table, set), params: { ...params, submitters } };
    Object.assign(node.node, { table: next, sets: [{ from: 1, seats: table.validators }, set] });
    return { node, send: guestOf(node, validatorOf(3).signingKey) };
  }

  test.each([
    ["without", undefined],
    ["with", []],
  ])("is accepted from a former validator at most twice per block, %s a submitter allowlist", (_, submitters) => {
    const { node, send } = withFormer(submitters);
    const flood = [0, 1, 2, 3].map((mark) => answerAt(1, 3, mark));
    all(node, send(...flood));
    expect(pooled(node)).toEqual(flood.slice(0, 2));
    expect(sentTo(node.dispatch({ type: "timer", timer: { type: "flush" }, lateMs: 0 }), 0)).toMatchObject([
      { txs: flood.slice(0, 2) },
    ]);
    expect(effectsOf(send(answerAt(1, 3, 4)), "verifyAnswers")).toEqual([]);
  });

  test.each([
    ["a block without sealed transactions", answerAt(2, 3)],
    ["more sealed transactions than the block has", answerAt(1, 3, 0, 2)],
    ["a height after that validator left", answerAt(3, 3)],
    ["another validator's seat", answerAt(1, 0)],
    ["height 0", answerAt(0, 3)],
  ])("is dropped unverified if it comes from a former validator and refers to %s", (_, tx) => {
    const { node, send } = withFormer();
    expect(effectsOf(all(node, send(tx)), "verifyAnswers")).toEqual([]);
    expect(pooled(node)).toEqual([]);
  });

  test("is not verified if an unlisted former validator only relays it from a proposed block, where it may be forged", () => {
    const { node } = withFormer([]);
    const effects = node.hear(GUEST, { type: "transactions", txs: [answerAt(1, 3)], after: ["unknown"] });
    expect(effectsOf(effects, "verifyAnswers")).toEqual([]);
  });

  test("is dropped if its signature is forged, and does not use up the quota of the validator that it names", () => {
    const { node, send } = withFormer();
    const refuse = (effects: readonly NodeEffect[]) =>
      node.dispatch({ type: "answersVerified", delivery: firstOf(effects, "verifyAnswers").delivery, valid: false });
    expect(effectsOf(refuse(send(answerAt(1, 3))), "blame")).toHaveLength(1);
    const txs = [answerAt(1, 0, 1), answerAt(1, 0, 2)];
    // A ban would cost the table the validator's votes.
    expect(effectsOf(refuse(node.hear(0, { type: "transactions", txs, after: ["none", "none"] })), "blame")).toEqual(
      [],
    );
    deliver(node, 0, answerOf(0));
    expect(pooled(node)).toEqual([answerOf(0)]);
    expect([...node.node.peers.values()].map(({ lookUps }) => lookUps)).toEqual([0, 0, 0, 0]);
  });

  test("is accepted only if the validator set of its height is known, and leaves the mempool after 256 blocks", () => {
    const node = owing();
    deliver(node, 0, answerOf(0), answerAt(2, 0), answerAt(3, 0));
    expect(pooled(node)).toEqual([answerOf(0), answerAt(2, 0)]);
    for (let block = child(FIRST, []); block.tip.height <= 1 + ANSWER_HEIGHTS_MAX; block = child(block, []))
      decide(node, block);
    expect(pooled(node)).toEqual([answerAt(2, 0)]);
  });
});

describe("P22, P38: a validator", () => {
  /** A validator that prunes, with so small a window that the first block is old enough. */
  function pruning() {
    const node = owing();
    let block = FIRST;
    const asked: number[] = [];
    const note = (effects: readonly NodeEffect[]) =>
      asked.push(
        ...effectsOf(effects, "historyIo").flatMap(({ io }) => (io.type === "findAnchor" ? io.until - 1 : [])),
      );
    const grow = (...body: Transaction[]) => {
      block = child(block, body);
      const txs = {
        type: "transactions",
        txs: body,
        after: body.map(() => "none" as const),
        pendingAt: node.node.log.range.size,
      } as const;
      note([...all(node, node.hear(0, txs)), ...decide(node, block)]);
    };
    grow(txOf("a"), txOf("b"), txOf("c"), txOf("d"));
    Object.assign(node.node, { retention: KEEP_WINDOW, table: { ...table, params: { ...params, dedupWindow: 1 } } });
    return { node, grow, note, firstKeptMax: () => asked.at(-1) };
  }

  test.each([
    ["its own decryption shares", [0, 1, 3], SEAT],
    ["a quorum's decryption shares", [SEAT, 0], 1],
  ])("does not prune a block with sealed transactions until %s are final", (_, early, last) => {
    const { node, grow, firstKeptMax } = pruning();
    sign(node);
    grow(...early.map(answerOf));
    expect(firstKeptMax()).toBe(1);
    grow(answerOf(last));
    expect(firstKeptMax()).toBe(3);
  });

  test("that is low on storage prunes a block once its own decryption shares are final, without waiting for a quorum's", () => {
    const { node, grow, note, firstKeptMax } = pruning();
    sign(node);
    grow(answerOf(SEAT));
    expect(firstKeptMax()).toBe(1);
    note(node.dispatch({ type: "storageFull", full: false, prune: true }));
    expect(firstKeptMax()).toBe(2);
  });

  test("S19: does not delay pruning for the decryption shares of a block older than its first stored block", () => {
    const { node, grow, firstKeptMax } = pruning();
    sign(node);
    node.node.kept = { height: 2, logIndex: FIRST.txIds.length };
    grow(answerOf(SEAT), txOf("e"), txOf("f"));
    expect(firstKeptMax()).toBe(2);
  });

  test("S19: keeps a block until a peer's decryption shares for it are final, even if those shares have expired from the mempool", () => {
    const { node, grow } = pruning();
    sign(node);
    grow(answerOf(SEAT), answerOf(0));
    const txs = { type: "transactions", txs: [answerOf(1)], after: ["none"] } as const;
    all(node, node.hear(1, { ...txs, pendingAt: node.node.log.range.size }));
    expirePending({ node: node.node, now: { monotonicMs: 0, wallMs: 0 }, out: [], queue: [], features: FEATURES });
    expect(firstUnresolved(node.node)).toBe(1);
    settleAnswers(node.node, [idIn(table, answerOf(1))]);
    expect(firstUnresolved(node.node)).toBe(Number.POSITIVE_INFINITY);
  });

  test("prunes a block that lacks a quorum's decryption shares after 256 heights, even if no new transactions arrive", () => {
    const { node, grow, firstKeptMax } = pruning();
    sign(node);
    while (node.node.core.tip.height < 32) grow();
    grow(answerOf(SEAT));
    while (node.node.core.tip.height < ANSWER_HEIGHTS_MAX) grow();
    expect(firstKeptMax()).toBe(1);
    for (let i = 0; i < 16; i++) grow();
    expect(firstKeptMax()).toBeGreaterThan(ANSWER_HEIGHTS_MAX - 1);
  });

  test("prefers downloading all blocks to skipping ahead only while it may still owe decryption shares for them", () => {
    expect([260, 261].map((head) => mayOweAnswers(owing().node, head))).toEqual([true, false]);
    expect(mayOweAnswers(linked(null).node, 2)).toBe(false);
  });
});
