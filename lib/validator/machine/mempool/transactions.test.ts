import { describe, expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import { PARAMS } from "@/lib/protocol/chain/params";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { encodedTxBytes } from "@/lib/protocol/chain/transaction";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { poolSize } from "@/lib/protocol/mempool/pool";
import {
  BODIES_PER_MESSAGE_BYTES,
  IDS_PER_MESSAGE_MAX,
  OWN_PUSHED_TX_BYTES_MAX,
  PUSHED_TX_BYTES_MAX,
} from "@/lib/protocol/wire/limits";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { LOOK_UPS_PER_PEER_MAX } from "@/lib/validator/machine/state/state";
import { chainOf, idIn, rangeBlock, type TestBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNode,
  effectsOf,
  firstOf,
  notesOf,
  sentTo,
  type TestNode,
  type TestNodeOptions,
  transactionsOf,
} from "@/lib/validator/machine/testing/testNode";
import { createTestNetwork } from "@/lib/validator/runtime/testing/testNetwork";
import { StorageError } from "@/lib/validator/storage/store";

const { table } = createTestNode();
const TX = txOf("pay ada");
const ID = idIn(table, TX);
const FLUSH = { type: "timer", timer: { type: "flush" }, lateMs: 0 } as const;

/** The peer index of an observer. The validator under test is connected to this observer and to seats 0, 2 and 3. */
const OBSERVER = 9;
function linked(options: TestNodeOptions = {}): TestNode {
  const node = createTestNode(options);
  for (const other of [0, 2, 3, OBSERVER]) node.link(other);
  return node;
}

const all = (node: TestNode, effects: NodeEffect[]): NodeEffect[] => [...effects, ...node.settle(effects)];
const submit = (node: TestNode, tx = TX, request = 1): NodeEffect[] =>
  all(node, node.dispatch({ type: "submit", request, txs: [tx] }));
const responses = (effects: readonly NodeEffect[]) => effectsOf(effects, "respond").flatMap((each) => each.responses);
const idsIn = (messages: readonly WireMessage[], type: "announce" | "want"): TxId[] =>
  messages.flatMap((message) => (message.type === type ? message.ids : []));
const bodiesIn = (messages: readonly WireMessage[]) =>
  messages.flatMap((message) => (message.type === "transactions" ? message.txs : []));

/** Finalizes two blocks through sync. The second block contains the transaction "pay ada". */
function syncTwo(node: TestNode): void {
  const blocks = chainOf(table, [[], ["pay ada"]]);
  all(node, node.hear(2, { type: "certificate", certificate: (blocks[1] as TestBlock).certificate }));
  all(node, node.hear(2, { type: "range", from: 1, blocks: blocks.map(rangeBlock), prunedBelow: 0 }));
  expect(node.node.core.tip.height).toBe(2);
}

describe("P19: a submission", () => {
  test("is accepted when it is durable, and not before", () => {
    const node = linked();
    const asked = node.dispatch({ type: "submit", request: 7, txs: [TX] });
    const { purpose } = firstOf(asked, "lookUp");
    const looked = node.dispatch({ type: "lookedUp", purpose, ids: [ID], places: [null] });
    expect(responses(looked)).toEqual([]);
    expect(effectsOf(looked, "write")).toMatchObject([{ batch: { pool: [{ id: ID, tx: TX }] }, vote: null }]);
    expect(effectsOf(node.settle(looked), "respond")).toEqual([
      { type: "respond", request: 7, responses: [{ ok: true, id: ID, duplicate: false }] },
    ]);
  });

  test("of identical bytes is a duplicate, whether the original is pending or final", () => {
    const node = linked();
    submit(node);
    expect(responses(submit(node, TX, 2))).toEqual([{ ok: true, id: ID, duplicate: true }]);
    expect(poolSize(node.node.pool)).toBe(1);
    const later = linked({ chain: chainOf(table, [["pay ada"]]) });
    expect(responses(submit(later))).toEqual([{ ok: true, id: ID, duplicate: true }]);
    expect(poolSize(later.node.pool)).toBe(0);
  });

  test("that a peer has already delivered is accepted and stored", () => {
    const node = linked();
    all(node, node.hear(2, transactionsOf([TX])));
    expect(responses(submit(node))).toEqual([{ ok: true, id: ID, duplicate: false }]);
    expect([...node.tables.pool.keys()]).toEqual([ID]);
  });

  test.each<readonly [string, (node: TestNode) => NodeEffect[], string]>([
    ["too large", (node) => submit(node, txOf("x", table.params.maxTxBytes + 1)), "oversize"],
    [
      "made when the disk is almost full",
      (node) => {
        node.dispatch({ type: "storageFull", full: true });
        return submit(node);
      },
      "storage-full",
    ],
  ])("that is %s is refused with the matching error code", (_, happen, code) => {
    expect(responses(happen(linked()))).toMatchObject([{ ok: false, rejection: { code } }]);
  });

  test("is refused with log-full once the chain holds its maximum number of transactions", () => {
    const params = { maxLogSize: 1 };
    const made = createTestNode({ params }).table;
    expect(responses(submit(linked({ params, chain: chainOf(made, [["pay ada"]]) }), txOf("more")))).toMatchObject([
      { ok: false, rejection: { code: "log-full" } },
    ]);
  });

  test("to a chain near its transaction limit waits once the node has used its share of the remaining capacity, unless it is a duplicate", () => {
    const params = { maxLogSize: 12 };
    const node = linked({ params, chain: chainOf(createTestNode({ params }).table, [["first"]]) });
    const told = ["b", "b", "first", "c", "d"].flatMap((text, i) => responses(submit(node, txOf(text), i)));
    expect(told).toMatchObject([false, true, true, false].map((duplicate) => ({ ok: true, duplicate })));
    expect(responses(node.dispatch({ type: "withdraw", request: 4 }))).toMatchObject([
      { ok: false, rejection: { code: "pool-full" } },
    ]);
    all(node, node.hear(2, transactionsOf([..."uvwxyz"].map((text) => txOf(text)))));
    expect(responses(submit(node, txOf("d")))).toMatchObject([{ ok: false, rejection: { code: "log-full" } }]);
    expect(responses(submit(node, txOf("b")))).toMatchObject([{ ok: true, duplicate: true }]);
  });

  test("P7: counts as ready to propose only while the chain is below its transaction limit (`maxLogSize`)", () => {
    const params = { maxLogSize: 3 };
    const chain = chainOf(createTestNode({ params }).table, [["first"]]);
    const node = linked({ params, chain });
    all(node, node.hear(2, transactionsOf([txOf("second"), txOf("third")])));
    expect([poolSize(node.node.pool), node.node.core.poolWaiting]).toEqual([2, 1]);
    const full = linked({ params: { maxLogSize: 1 }, chain });
    all(full, full.hear(2, transactionsOf([txOf("second")])));
    expect([poolSize(full.node.pool), full.node.core.poolWaiting]).toEqual([1, 0]);
    full.tables.pool.set(ID, TX);
    const again = createTestNode({ params: { maxLogSize: 1 }, tables: full.tables, restarted: true });
    expect([poolSize(again.node.pool), again.node.core.poolWaiting]).toEqual([1, 0]);
  });

  test("is refused if the disk is full, and is neither proposed nor forwarded", async () => {
    const one = await createTestNetwork(1);
    const [ada] = one.hosts;
    one.restart(0, (store) => ({
      ...store,
      write: (batch) =>
        batch.pool === undefined ? store.write(batch) : Promise.reject(new StorageError("quota", "full")),
    }));
    expect(await ada?.runner.submit(TX)).toMatchObject({ ok: false, rejection: { code: "storage-full" } });
    const pool = ada?.runner.node.pool;
    expect([pool?.laneOf.size, ada?.tables.ids.length, ada?.runner.node.mempool.outbox]).toEqual([0, 0, []]);
    one.stop();
  });

  test("survives a restart", () => {
    const node = linked();
    submit(node);
    const again = createTestNode({ tables: node.tables, restarted: true });
    expect(poolSize(again.node.pool)).toBe(1);
    expect(again.node.core.poolWaiting).toBe(1);
  });
});

describe("P23: store lookups caused by a peer", () => {
  const announce = (i: number) => ({ type: "announce", ids: [hashOf<TxId>(`${i}`)] }) as const;

  test("are limited per peer, and resume once the store has answered", () => {
    const node = linked();
    const asked = Array.from({ length: LOOK_UPS_PER_PEER_MAX + 9 }, (_, i) => node.hear(2, announce(i))).flat();
    expect(effectsOf(asked, "lookUp")).toHaveLength(LOOK_UPS_PER_PEER_MAX);
    expect(effectsOf(node.hear(3, announce(0)), "lookUp")).toHaveLength(1);
    node.settle(asked);
    expect(effectsOf(node.hear(2, announce(999)), "lookUp")).toHaveLength(1);
    expect(node.node.peers.get(peerOf(2))?.lookUps).toBe(1);
  });

  test("hold at most a few megabytes of the peer's transactions", () => {
    const node = linked();
    const large = (i: number) => [..."abc"].map((name) => txOf(`${name}${i}`, 60_000));
    const asked = Array.from({ length: 99 }, (_, i) => node.hear(2, transactionsOf(large(i)))).flat();
    expect(effectsOf(asked, "lookUp")).toHaveLength(Math.ceil(LOOK_UPS_PER_PEER_MAX / 6));
    node.settle(asked);
    expect(node.node.peers.get(peerOf(2))?.lookUps).toBe(0);
  });
});

describe("P19: gossip", () => {
  test("sends small transactions to the validators in batches", () => {
    const node = linked();
    const flushed = all(node, node.dispatch({ type: "submit", request: 1, txs: [TX, txOf("pay ben")] }));
    expect(sentTo(flushed, 0)).toEqual([
      { type: "transactions", txs: [TX, txOf("pay ben")], after: ["none", "previous"] },
    ]);
    expect(sentTo(flushed, OBSERVER)).toEqual([]);
    expect(node.dispatch(FLUSH)).toEqual([]);
  });

  test("sends locally submitted medium-sized transactions in full, but only the IDs of relayed ones", () => {
    const node = linked();
    const [own, relayed] = [txOf("own", PUSHED_TX_BYTES_MAX + 1), txOf("relayed", PUSHED_TX_BYTES_MAX + 1)];
    expect(sentTo(submit(node, own), 2)).toEqual([transactionsOf([own])]);
    all(node, node.hear(OBSERVER, transactionsOf([relayed])));
    expect(sentTo(node.dispatch(FLUSH), 2)).toEqual([{ type: "announce", ids: [idIn(table, relayed)] }]);
  });

  test("sends only the IDs of locally submitted medium-sized transactions while the backlog is long", () => {
    const node = linked();
    const txs = Array.from({ length: 110 }, (_, i) => txOf(`medium ${i}`, 10_000));
    const sent = sentTo(all(node, node.dispatch({ type: "submit", request: 1, txs })), 2);
    expect([bodiesIn(sent).length, idsIn(sent, "announce").length]).toEqual([0, txs.length]);
  });

  test("announces large transactions, and sends them on request", () => {
    const node = linked();
    const large = txOf("large", OWN_PUSHED_TX_BYTES_MAX + 1);
    const id = idIn(table, large);
    expect(sentTo(submit(node, large), 2)).toEqual([{ type: "announce", ids: [id] }]);
    expect(sentTo(node.hear(2, { type: "want", ids: [id, hashOf("unknown")] }), 2)).toEqual([transactionsOf([large])]);
  });

  test("requests an announced transaction once if it is missing", () => {
    const node = linked({ chain: chainOf(table, [["final"]]) });
    all(node, node.hear(3, transactionsOf([TX])));
    const final = idIn(table, txOf("final"));
    const unknown = hashOf<TxId>("unknown");
    const announced = all(node, node.hear(2, { type: "announce", ids: [ID, final, unknown] }));
    expect(idsIn(sentTo(announced, 2), "want")).toEqual([unknown]);
    expect(idsIn(sentTo(all(node, node.hear(2, { type: "announce", ids: [unknown] })), 2), "want")).toEqual([]);
  });

  test("adds a peer's transaction to the mempool and emits an event, unless the transaction is already final", () => {
    const node = linked({ chain: chainOf(table, [["final"]]) });
    const heard = all(node, node.hear(2, transactionsOf([TX, txOf("final"), TX])));
    expect(poolSize(node.node.pool)).toBe(1);
    expect(notesOf(heard, "pooled")).toEqual([{ type: "pooled", ids: [ID], own: false }]);
    expect(responses(heard)).toEqual([]);
  });

  test("forwards a non-validator's transactions, but not a validator's, because validators broadcast their own", () => {
    const node = linked();
    all(node, node.hear(2, transactionsOf([txOf("from a seat")])));
    all(node, node.hear(peerOf(9), transactionsOf([TX])));
    expect(bodiesIn(sentTo(node.dispatch(FLUSH), 0))).toEqual([TX]);
  });

  test("P23: blames a peer that delivers a transaction larger than the genesis allows", () => {
    const node = linked();
    const heard = node.hear(2, transactionsOf([TX, txOf("x", table.params.maxTxBytes + 1)]));
    expect(effectsOf(heard, "blame")).toMatchObject([{ peer: "seat 2", rejection: { code: "oversize" } }]);
  });

  test("announces its own pending transactions periodically and to each new peer", () => {
    const node = linked();
    const effects = submit(node);
    expect(effectsOf(effects, "schedule").filter(({ timer }) => timer.type === "remind")).toHaveLength(1);
    all(node, node.hear(2, transactionsOf([txOf("another's")])));
    expect(idsIn(sentTo(node.link(0), 0), "announce")).toEqual([ID]);
    const reminded = node.dispatch({ type: "timer", timer: { type: "remind" }, lateMs: 0 });
    expect(idsIn(sentTo(reminded, 2), "announce")).toEqual([ID]);
    expect(effectsOf(reminded, "schedule").filter(({ timer }) => timer.type === "remind")).toHaveLength(1);
  });
});

describe("P19: a transaction that became final during its store lookup", () => {
  /**
   * Simulates a store lookup that runs before the block is final, but whose result arrives after the block is final.
   */
  function answeredLate(node: TestNode, asked: NodeEffect[]): NodeEffect[] {
    const { purpose } = firstOf(asked, "lookUp");
    syncTwo(node);
    return all(node, node.dispatch({ type: "lookedUp", purpose, ids: [ID], places: [null] }));
  }

  test("does not stay in the mempool if a peer delivered it, because it would invalidate proposals", () => {
    const node = linked();
    answeredLate(node, node.hear(3, transactionsOf([TX])));
    expect(poolSize(node.node.pool)).toBe(0);
  });

  test("is reported as final if it was submitted to this node", () => {
    const node = linked();
    const effects = answeredLate(node, node.dispatch({ type: "submit", request: 1, txs: [TX] }));
    expect(responses(effects)).toEqual([{ ok: true, id: ID, duplicate: true }]);
    expect(poolSize(node.node.pool)).toBe(0);
  });
});

describe("P23: a request for transactions", () => {
  /** Creates a validator and fills its mempool with `count` transactions of 64 KiB, sent by four peers. */
  function filled(count: number): { readonly node: TestNode; readonly ids: readonly TxId[] } {
    const node = linked();
    const txs = Array.from({ length: count }, (_, i) => txOf(`${i}`, table.params.maxTxBytes));
    for (const [i, tx] of txs.entries()) all(node, node.hear([0, 2, 3][i % 3] as number, transactionsOf([tx])));
    expect(poolSize(node.node.pool)).toBe(count);
    return { node, ids: txs.map((tx) => idIn(table, tx)) };
  }

  test("returns each transaction once, even if its ID is repeated", () => {
    const node = linked();
    submit(node);
    const asked = sentTo(node.hear(2, { type: "want", ids: Array<TxId>(IDS_PER_MESSAGE_MAX).fill(ID) }), 2);
    expect(bodiesIn(asked)).toEqual([TX]);
  });

  test("is answered in messages of moderate size, up to the size of the largest block in total", () => {
    const { node, ids } = filled(100);
    const response = sentTo(node.hear(2, { type: "want", ids }), 2);
    const sizes = response.map((message) => bodiesIn([message]).reduce((sum, tx) => sum + encodedTxBytes(tx), 0));
    expect(Math.max(...sizes)).toBeLessThanOrEqual(BODIES_PER_MESSAGE_BYTES);
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(PARAMS.maxBlockBytes.max);
  });

  test("is also served from the last final block, for a validator that decides slightly later", () => {
    const node = linked();
    syncTwo(node);
    expect(bodiesIn(sentTo(node.hear(3, { type: "want", ids: [ID] }), 3))).toEqual([TX]);
  });
});
