/** Tests the deduplication window on a single validator: block validity (P20) and exactly-once ordering (P19). */

import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { carrying, peerOf, proposal } from "@/lib/protocol/consensus/testing/testMessages";
import { ownIds } from "@/lib/protocol/mempool/pool";
import { wireOf } from "@/lib/protocol/wire/codec";
import type { Predecessor, WireMessage } from "@/lib/protocol/wire/message";
import { FEATURES } from "@/lib/validator/machine/features";
import { askForRemoval } from "@/lib/validator/machine/requests/standIn";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { writeFinal } from "@/lib/validator/machine/sync/finalize";
import { chainOf, idIn, nextBlock, PROPOSER, type TestBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import {
  answerTo,
  createTestNode,
  effectsOf,
  firstOf,
  notesOf,
  sentTo,
  type TestNode,
  type TestNodeOptions,
} from "@/lib/validator/machine/testing/testNode";
import { handle } from "@/lib/validator/machine/validator";
import { bootImageOf } from "@/lib/validator/storage/tables";
import { submitChange } from "./admission";
import { expirePending } from "./window";

const WINDOW = 1_024;
const params = { dedupWindow: WINDOW };
const { table } = createTestNode({ params });
const texts = (name: string, count: number) => Array.from({ length: count }, (_, i) => `${name} ${i}`);
/** The window of the next block begins at position 1, so `BELOW` has just left it. */
const CHAIN = chainOf(table, [texts("old", WINDOW + 1)]);
const TIP = present(CHAIN[0], "a block");
const SIZE = WINDOW + 1;
const [BELOW, EDGE, A, B] = [txOf("old 0"), txOf("old 1"), txOf("a"), txOf("b")];
const childOf = ({ tip, grown }: TestBlock, body: readonly Transaction[]) =>
  nextBlock(table, { tip, log: grown.log }, body);
/** A block that is larger than the window. Its first transaction is below the window as soon as the block is final. */
const largeBlock = (first: Transaction) => childOf(TIP, [first, ...texts("new", WINDOW).map((text) => txOf(text))]);

const all = (node: TestNode, effects: NodeEffect[]): NodeEffect[] => [...effects, ...node.settle(effects)];

function linked(options: TestNodeOptions = {}, isLevel = true): TestNode {
  const node = createTestNode({ seat: 2, params, chain: options.tables ? [] : CHAIN, ...options });
  node.tables.signedGenesis = node.signedGenesis;
  for (const other of [0, 1, 3]) node.link(other);
  if (isLevel) hearHeight(node, 2);
  return node;
}

function hearHeight(node: TestNode, height: number): NodeEffect[] {
  present(node.node.peers.get(peerOf(0)), "seat 0").height = height;
  return node.dispatch({ type: "storageFull", full: false });
}

const gossip = (txs: readonly Transaction[], pendingAt: number, first: Predecessor = "none"): WireMessage => ({
  type: "transactions",
  txs,
  after: txs.map((_, i) => (i === 0 ? first : "previous")),
  pendingAt,
});
const pooled = ({ node }: TestNode) => [...node.pool.laneOf.keys()];
const submit = (node: TestNode, tx: Transaction) => all(node, node.dispatch({ type: "submit", request: 0, txs: [tx] }));
const flush = (node: TestNode) => node.dispatch({ type: "timer", timer: { type: "flush" }, lateMs: 0 });

/** Proposes the block and supplies its transactions. Writes are left undone, as on a slow disk. */
function propose(node: TestNode, block: TestBlock): NodeEffect[] {
  const effects: NodeEffect[] = [];
  const run = (next: readonly NodeEffect[]): void => {
    for (const effect of next) {
      effects.push(effect);
      const input = effect.type === "write" ? null : answerTo(effect, table, node.tables);
      if (input !== null) run(node.dispatch(input));
    }
  };
  run(node.hear(PROPOSER, carrying(proposal(table, PROPOSER, block, { height: block.header.height, round: 0 }))));
  run(node.hear(PROPOSER, { type: "transactions", txs: block.body, after: block.body.map(() => "unknown") }));
  return effects;
}

function decide(node: TestNode, block: TestBlock): NodeEffect[] {
  const effects = [...propose(node, block), ...node.hear(0, { type: "certificate", certificate: block.certificate })];
  expect(node.node.core.tip.id).toBe(block.blockId);
  return effectsOf(effects, "write");
}

const verdictOf = (effects: readonly NodeEffect[]) =>
  notesOf(effects, "refused").length > 0 ? "refused" : effectsOf(effects, "write")[0]?.vote?.type;

describe("P20: a block", () => {
  test("may repeat a transaction that has just left the deduplication window, although the store still has it", () => {
    const node = linked();
    expect(node.tables.places.has(idIn(table, BELOW))).toBe(true);
    expect(verdictOf(propose(node, childOf(TIP, [BELOW])))).toBe("attest");
  });

  test("is refused if its last transaction repeats the oldest one in the deduplication window", () => {
    const effects = propose(linked(), childOf(TIP, [A, B, EDGE]));
    expect(notesOf(effects, "refused")).toMatchObject([{ code: "duplicate-transaction" }]);
  });

  test("is refused if it repeats an old transaction that was just finalized again in a block not yet on disk", () => {
    const node = linked();
    const second = childOf(TIP, [BELOW]);
    decide(node, second);
    expect(verdictOf(propose(node, childOf(second, [BELOW])))).toBe("refused");
  });
});

describe("a submission", () => {
  test("of a final transaction is a duplicate inside the deduplication window, and is stored as new outside it", () => {
    const node = linked();
    expect(firstOf(submit(node, EDGE), "respond").responses[0]).toMatchObject({ ok: true, duplicate: true });
    expect(firstOf(submit(node, BELOW), "respond").responses[0]).toMatchObject({ ok: true, duplicate: false });
    expect(pooled(linked({ tables: node.tables, restarted: true }))).toEqual([idIn(table, BELOW)]);
  });

  test("that retries an attempt older than the deduplication window is refused as expired, unless it is a known duplicate", () => {
    const node = linked();
    const retry = (tx: Transaction, retryFrom: number) =>
      firstOf(all(node, node.dispatch({ type: "submit", request: 0, txs: [tx], retryFrom })), "respond").responses[0];
    expect(retry(BELOW, 0)).toMatchObject({ ok: false, rejection: { code: "expired" } });
    expect(retry(EDGE, 0)).toMatchObject({ ok: true, duplicate: true });
    expect(retry(A, 1)).toMatchObject({ ok: true, duplicate: false });
    expect(retry(A, 0)).toMatchObject({ ok: true, duplicate: true });
  });

  test("that is a retry does not expire if the deduplication window advances while the retry waits to be written", () => {
    const node = linked();
    const lookUp = firstOf(node.dispatch({ type: "submit", request: 1, txs: [txOf("first")] }), "lookUp");
    const write = node.dispatch(present(answerTo(lookUp, table, node.tables), "the lookup's result"));
    node.settle(node.dispatch({ type: "submit", request: 2, txs: [B], retryFrom: SIZE }));
    node.settle(decide(node, largeBlock(A)));
    expect(effectsOf(node.settle(write), "respond")[1]?.responses).toMatchObject([{ ok: true, duplicate: false }]);
  });

  test("that is finalized and leaves the deduplication window during its store lookup is reported as a duplicate", () => {
    const node = linked();
    const asked = node.dispatch({ type: "submit", request: 0, txs: [A] });
    node.settle(decide(node, largeBlock(A)));
    expect(firstOf(node.settle(asked), "respond").responses[0]).toMatchObject({ ok: true, duplicate: true });
    expect(pooled(node)).toEqual([]);
  });

  test("of an old transaction is accepted only after the block that pushed it out of the deduplication window is on disk", () => {
    const node = linked();
    const unstored = decide(node, childOf(TIP, [A]));
    expect(effectsOf(submit(node, EDGE), "respond")).toEqual([]);
    expect(firstOf(node.settle(unstored), "respond").responses[0]).toMatchObject({ ok: true, duplicate: false });
    expect(pooled(linked({ tables: node.tables, restarted: true }))).toEqual([idIn(table, EDGE)]);
  });

  test("of a pending transaction is not stored twice, so a crash after finalization does not return it to the mempool", () => {
    const node = linked();
    submit(node, A);
    // Without a new transaction, the request would need no write.
    const fresh = txOf("fresh");
    const lookUp = firstOf(node.dispatch({ type: "submit", request: 0, txs: [A, fresh] }), "lookUp");
    const write = firstOf(node.dispatch(present(answerTo(lookUp, table, node.tables), "the lookup's result")), "write");
    node.settle(decide(node, largeBlock(A)));
    answerTo(write, table, node.tables);
    expect(pooled(linked({ tables: node.tables, restarted: true }))).toEqual([idIn(table, fresh)]);
  });

  test("that is finalized before its mempool write completes is not pending again after a restart", () => {
    const node = linked();
    const lookUp = firstOf(node.dispatch({ type: "submit", request: 0, txs: [A] }), "lookUp");
    const write = node.dispatch(present(answerTo(lookUp, table, node.tables), "the lookup's result"));
    node.settle(decide(node, largeBlock(A)));
    expect(firstOf(node.settle(write), "respond").responses[0]?.ok).toBe(true);
    expect(pooled(linked({ tables: node.tables, restarted: true }))).toEqual([]);
  });
});

describe("a gossiped transaction", () => {
  test("carries the sender's count of final transactions (log size), which survives encoding and decoding", () => {
    const node = linked();
    const [sent] = sentTo(submit(node, A), 0);
    expect(sent).toEqual(gossip([A], SIZE));
    const far = gossip([A], 2 ** 40);
    expect(wireOf(table).decode(wireOf(table).encode(far))).toEqual({ ok: true, value: far });
  });

  test.each([
    ["is accepted if the sender lags behind the receiver by exactly the deduplication window", gossip([A], 1), 1],
    ["is accepted if the sender is ahead of the receiver", gossip([A], 5 * WINDOW), 1],
    ["is ignored if the sender lags behind the receiver by more than the deduplication window", gossip([A], 0), 0],
    [
      "is ignored if the sender does not state how many transactions it has finalized",
      { type: "transactions", txs: [A] } as const,
      0,
    ],
  ])("%s", (_, message, count) => {
    const node = linked();
    all(node, node.hear(0, message));
    expect(pooled(node)).toHaveLength(count);
  });

  test("is ignored if it is finalized and leaves the deduplication window during its store lookup", () => {
    const node = linked();
    const asked = node.hear(0, gossip([A], SIZE));
    node.settle(decide(node, largeBlock(A)));
    node.settle(asked);
    expect(pooled(node)).toEqual([]);
  });

  test("that is finalized while it waits for an earlier transaction is dropped, and the transaction after it is requested again", () => {
    const node = linked();
    all(node, node.hear(0, gossip([A, B], SIZE, idIn(table, txOf("lost")))));
    const block = largeBlock(A);
    const proposed = propose(node, block);
    const decided = node.hear(0, { type: "certificate", certificate: block.certificate });
    const effects = all(node, [...effectsOf(proposed, "write"), ...decided]);
    expect(sentTo(effects, 0)).toContainEqual({ type: "want", ids: [idIn(table, B)] });
    expect(pooled(node)).toEqual([]);
  });

  test("that waits for an earlier transaction is requested again if the sender stops announcing the earlier transaction", () => {
    const node = linked();
    const [idA, idB] = [idIn(table, A), idIn(table, B)];
    all(node, node.hear(0, gossip([B], SIZE, idA)));
    expect(sentTo(all(node, node.hear(0, { type: "announce", ids: [idB] })), 0)).toEqual([
      { type: "want", ids: [idB] },
    ]);
    all(node, node.hear(0, gossip([B], SIZE)));
    expect(pooled(node)).toEqual([idB]);
  });

  test("is no longer marked as following an earlier transaction once that transaction has been finalized and resubmitted", () => {
    const node = linked();
    submit(node, A);
    submit(node, B);
    node.settle(decide(node, largeBlock(A)));
    submit(node, A);
    const response = sentTo(node.hear(0, { type: "want", ids: [idIn(table, B), idIn(table, A)] }), 0);
    expect(response).toEqual([gossip([B, A], 2 * SIZE)]);
  });
});

describe("when a node skips ahead to a recent block (an anchor),", () => {
  const NOW = { monotonicMs: 1_000, wallMs: 0 };

  function expire(node: TestNode): NodeEffect[] {
    const out: NodeEffect[] = [];
    expirePending({ node: node.node, now: NOW, out, queue: [], features: FEATURES });
    return out;
  }

  test("its own pending transactions are reported as expired, and those from peers are dropped", () => {
    const node = linked();
    submit(node, A);
    all(node, node.hear(0, gossip([B], SIZE)));
    all(node, node.hear(0, gossip([txOf("held")], SIZE, idIn(table, txOf("lost")))));
    expect(notesOf(expire(node), "expired")).toEqual([{ type: "expired", ids: [idIn(table, A)] }]);
    expect([pooled(node), node.node.mempool.early.size, [...node.node.mempool.expired]]).toEqual([
      [],
      0,
      [idIn(table, A)],
    ]);
  });

  test("its own pending validator set change expires like any other transaction", () => {
    const node = linked();
    const out: NodeEffect[] = [];
    const context = { node: node.node, now: NOW, out, queue: [], features: FEATURES };
    const { change } = present(askForRemoval(node.node, 2), "the request");
    const id = submitChange(context, { change, consent: NO_CONSENT, approvals: [] });
    present(node.node.seating.own, "the own change").txId = id;
    node.settle(out);
    expect(notesOf(expire(node), "expired")).toEqual([{ type: "expired", ids: [id] }]);
  });

  test("the IDs of expired transactions survive an immediate crash, and are kept until they are final or resubmitted", () => {
    const node = linked();
    for (const tx of [A, B]) submit(node, tx);
    const block = childOf(childOf(TIP, [txOf("skipped")]), []);
    const out: NodeEffect[] = [];
    const writing = { skipped: null, steps: [], blocks: [block], grown: block.grown, synced: true, set: null };
    writeFinal({ node: node.node, now: NOW, out, queue: [], features: FEATURES }, writing, block.certificate);
    const written = present(answerTo(firstOf(out, "write"), table, node.tables), "the anchor's write");
    const expired = [idIn(table, A), idIn(table, B)];
    expect(bootImageOf(node.tables)).toMatchObject({ pool: [], expired });
    expect(notesOf(all(node, node.dispatch(written)), "expired")).toEqual([{ type: "expired", ids: expired }]);

    const restarted = linked();
    restarted.tables.expired = [...expired, idIn(table, BELOW)];
    const again = linked({ tables: restarted.tables, restarted: true });
    expect(notesOf(again.began, "expired")).toEqual([{ type: "expired", ids: restarted.tables.expired }]);
    submit(again, A);
    again.settle(decide(again, childOf(TIP, [B])));
    again.settle(flush(again));
    expect(bootImageOf(again.tables).expired).toEqual([idIn(table, BELOW)]);
  });

  test("a submission made right after a restart does not expire, because the node accepts it only after catching up", () => {
    const before = linked();
    submit(before, A);
    const node = linked({ tables: before.tables, restarted: true }, false);
    hearHeight(node, 900);
    expect(effectsOf(submit(node, B), "respond")).toEqual([]);
    expect(notesOf(expire(node), "expired")).toEqual([{ type: "expired", ids: [idIn(table, A)] }]);
    expect(firstOf(all(node, hearHeight(node, 2)), "respond").responses[0]).toMatchObject({
      ok: true,
      duplicate: false,
    });
    expect(ownIds(node.node.pool)).toEqual([idIn(table, B)]);
  });

  test("a submission expires if the node had accepted it after waiting in vain for peers at startup", () => {
    const node = createTestNode({ seat: 2, params, chain: CHAIN });
    const effects = submit(node, A);
    expect(effectsOf(effects, "respond")).toEqual([]);
    expect(effectsOf(effects, "schedule")).toMatchObject([{ timer: { type: "retry" } }]);
    const now = { monotonicMs: present(node.node.mempool.holdUntilMs, "the end of the hold"), wallMs: 0 };
    const due = handle(node.node, { type: "timer", timer: { type: "retry" }, lateMs: 0 }, now);
    expect(firstOf(node.settle(due), "respond").responses[0]?.ok).toBe(true);
    expect(notesOf(expire(node), "expired")).toEqual([{ type: "expired", ids: [idIn(table, A)] }]);
  });
});
