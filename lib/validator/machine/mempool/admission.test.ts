import { describe, expect, test } from "vitest";
import { ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import type { Params } from "@/lib/protocol/chain/params";
import { LANE_LIMITS, ownIds, removeFromPool } from "@/lib/protocol/mempool/pool";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import { idIn, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, effectsOf, firstOf, sentTo } from "@/lib/validator/machine/testing/testNode";

const [ADA, BEN] = [1, 2];
const TIMER = { type: "timer", timer: { type: "admission" }, lateMs: 0 } as const;

/** An observer whose mempool takes six transactions. Each letter is a transaction, and names a request if it is its first. */
function open(params: Partial<Params> = {}) {
  const node = createTestNode({ seat: null, params: { maxBlockTxs: 1, roundMs: 1_000, ...params } });
  node.link(0);
  const seen: NodeEffect[] = [];
  const settle = (effects: NodeEffect[]): void => void seen.push(...effects, ...node.settle(effects));
  const give = (input: NodeInput): void => settle(node.dispatch(input));
  const ask = (client: number, letters: string): NodeEffect[] =>
    node.dispatch({ type: "submit", request: letters.charAt(0), client, txs: [...letters].map((each) => txOf(each)) });
  const letters = new Map([..."abcdefghijklXYZ"].map((each) => [idIn(node.table, txOf(each)), each]));
  return {
    node,
    seen,
    ask,
    give,
    settle,
    submit(client: number, letters: string, thenMs = 20): void {
      settle(ask(client, letters));
      node.wait(thenMs);
    },
    writes: () => effectsOf(seen, "write").map(({ batch }) => batch.pool?.map(({ id }) => letters.get(id)).join("")),
    told: (request: string) =>
      effectsOf(seen, "respond")
        .find((each) => each.request === request)
        ?.responses.map((each) => (each.ok ? "ok" : each.rejection.code)),
    free(count: number): void {
      removeFromPool(node.node.pool, ownIds(node.node.pool).slice(0, count));
      give({ type: "woke" });
      node.wait(20);
    },
  };
}

const timersIn = (effects: readonly NodeEffect[]): number[] =>
  effectsOf(effects, "schedule").flatMap(({ timer, delayMs }) =>
    timer.type === "admission" || timer.type === "flush" ? [delayMs] : [],
  );

describe("P19: on an idle node", () => {
  test("a submission needs one store lookup and one write, and is forwarded without delay", () => {
    const { submit, seen, writes, told } = open();
    for (const letters of ["a", "bcd"]) submit(ADA, letters, 0);
    expect([effectsOf(seen, "lookUp").length, writes(), told("b")]).toEqual([2, ["a", "bcd"], ["ok", "ok", "ok"]]);
    expect(sentTo(seen, 0)).toMatchObject([{ txs: [txOf("a")] }, { txs: [txOf("b"), txOf("c"), txOf("d")] }]);
    expect(timersIn(seen)).toEqual([]);
  });

  test("simultaneous submissions are stored in one write, in arrival order, even if their duplicate checks finish in reverse", () => {
    const { ask, settle, writes } = open();
    settle([ask(ADA, "a"), ask(ADA, "b"), ask(ADA, "c")].reverse().flat());
    expect(writes()).toEqual(["abc"]);
  });

  test("P23: submissions that arrive during a slow write are batched into the next write", () => {
    const { node, ask, submit, settle, writes } = open();
    const { purpose, ids } = firstOf(ask(ADA, "a"), "lookUp");
    const writing = node.dispatch({ type: "lookedUp", purpose, ids, places: [null] });
    for (const letter of "bcd") submit(ADA, letter);
    expect(writes()).toEqual([]);
    settle(writing);
    expect(writes()).toEqual(["a", "bcd"]);
  });

  test("a cancelled submission is still accepted, because it was not waiting for mempool space", () => {
    const { ask, give, settle, told } = open();
    const asked = ask(ADA, "a");
    give({ type: "withdraw", request: "a" });
    settle(asked);
    expect(told("a")).toEqual(["ok"]);
  });
});

test.each([
  ["2 transactions, a node delays its next mempool write by 5 ms", "ab", 5],
  ["6 transactions, a node delays its next mempool write by 20 ms", "abcdef", 20],
])("P19: after storing a batch of %s", (_, letters, gapMs) => {
  const { node, submit, give, seen, writes } = open({ maxBlockTxs: 10 });
  for (const each of [letters, "X", "Y"]) submit(ADA, each, 0);
  node.wait(gapMs);
  give(TIMER);
  expect([writes(), timersIn(seen)]).toEqual([[letters, "XY"], [gapMs]]);
});

test("P23: 1,000 single submissions within one second are batched into 100 to 300 writes", () => {
  const { node, give, writes } = open({ maxBlockTxs: 1_000 });
  for (let request = 0; request < 1_000; request++) {
    node.wait(1);
    give({ type: "submit", request, client: ADA, txs: [txOf(`${request}`)] });
    give(TIMER);
  }
  expect(writes().length).toBeGreaterThan(100);
  expect(writes().length).toBeLessThan(300);
});

test("P19: if both a large write and a busy CPU delay the next mempool write, only the longer delay applies", () => {
  const { node, submit, seen } = open({ maxBlockTxs: 10 });
  node.node.latenessMs = 3;
  for (const letters of ["abcdef", "X"]) submit(ADA, letters, 0);
  expect(timersIn(seen)).toEqual([30]);
});

test("P19: while the CPUs are busy, a node waits between mempool writes and batches the submissions", () => {
  const { node, submit, give, seen, writes } = open();
  node.node.latenessMs = 3;
  for (const letter of "abc") submit(ADA, letter, 0);
  expect([writes(), timersIn(seen)]).toEqual([["a"], [30]]);
  node.wait(30);
  give(TIMER);
  expect(writes()).toEqual(["a", "bc"]);
});

describe("P19: while the mempool is full", () => {
  test("freed space goes to the waiting clients in turn, in each client's submission order, without polling", () => {
    const { submit, free, writes, told, seen } = open();
    for (const letters of ["abcdefgh", "ij"]) submit(ADA, letters);
    submit(BEN, "XY");
    expect([writes(), told("a")]).toEqual([["abcdef"], undefined]);
    for (const count of [1, 1, 4]) free(count);
    expect([writes(), told("a")?.length, timersIn(seen)]).toEqual([["abcdef", "g", "X", "hYij"], 8, []]);
  });

  test("a cancelled batch returns at once with pool-full for its waiting transactions, and does not block later batches", () => {
    const { node, submit, give, free, writes, told } = open();
    for (const letters of ["abcdefgh", "i", "j"]) submit(ADA, letters);
    for (const request of "ai") give({ type: "withdraw", request });
    expect([told("a")?.slice(5), told("i")]).toEqual([["ok", "pool-full", "pool-full"], ["pool-full"]]);
    free(6);
    const { requests, turns, withdrawn } = node.node.admission;
    expect([writes(), requests.size + turns.size + withdrawn.size]).toEqual([["abcdef", "j"], 0]);
  });

  test("a request whose transactions are all final is answered at once, and leaves the queue as it was", () => {
    const { ask, submit, give, free, writes, told } = open();
    submit(ADA, "abcdefg");
    const { purpose, ids } = firstOf(ask(ADA, "X"), "lookUp");
    give({ type: "lookedUp", purpose, ids, places: [{ height: 1, index: 0 }] });
    expect([told("X"), told("a")]).toEqual([["ok"], undefined]);
    free(6);
    expect(writes()).toEqual(["abcdef", "g"]);
  });

  test("a repeated request for accepted transactions is answered at once, without a write", () => {
    const { submit, writes, told } = open();
    submit(ADA, "abcdefg");
    submit(BEN, "bc");
    submit(BEN, "fg");
    expect([told("b"), told("f"), writes()]).toEqual([["ok", "ok"], undefined, ["abcdef"]]);
  });

  test("all waiting submissions are refused with pool-full after 15 seconds without free space", () => {
    const maxTxBytes = 256 * 1024;
    const { node, give, submit, seen, told } = open({ maxBlockTxs: 100, maxTxBytes, maxBlockBytes: maxTxBytes * 2 });
    const count = LANE_LIMITS.own.bytes / maxTxBytes;
    const txs = Array.from({ length: count + 1 }, (_, i) => txOf(`${i}`, maxTxBytes - 100));
    give({ type: "submit", request: "large", client: ADA, txs });
    submit(BEN, "X", 0);
    expect([timersIn(seen), told("large"), told("X")]).toEqual([[15_000], undefined, undefined]);
    node.wait(15_000);
    give(TIMER);
    expect([told("large")?.slice(count - 1), told("X")]).toEqual([["ok", "pool-full"], ["pool-full"]]);
  });

  test("a node that may not read refuses waiting submissions after 15 seconds, because no block can make room", () => {
    const { node, give, submit, told } = open();
    submit(ADA, "abcdefg");
    node.wait(15_000);
    give(TIMER);
    expect(told("a")).toBeUndefined();
    node.node.turnedAwayMs = node.node.core.tip.timestampMs;
    give(TIMER);
    node.wait(15_000);
    give(TIMER);
    expect(told("a")?.slice(-2)).toEqual(["ok", "pool-full"]);
  });
});

test("P19: when a write fails on a full disk, its transactions and all queued submissions are refused with storage-full", () => {
  const { node, ask, submit, give, told } = open();
  const { purpose, ids } = firstOf(ask(ADA, "ab"), "lookUp");
  const write = firstOf(node.dispatch({ type: "lookedUp", purpose, ids, places: [null, null] }), "write");
  submit(ADA, "c");
  if (write.purpose.type === "submitted") give({ type: "notWritten", purpose: write.purpose });
  expect([told("a"), told("c")].flat()).toEqual(Array(3).fill("storage-full"));
  expect(node.node.pool.laneOf.size).toBe(0);
});

test("P38: sealed transactions that were pending before a restart still count towards their namespace's mempool quota", () => {
  const params = { sealedMax: 2 };
  const txs = [1, 2, 3].map((i) => ({ ...txOf(""), payload: Uint8Array.of(...ENVELOPE_TAG, i) }));
  const { node, give } = open(params);
  give({ type: "submit", request: "first", client: ADA, txs: txs.slice(0, 2) });
  const again = createTestNode({ seat: null, params: node.table.params, tables: node.tables, restarted: true });
  const refused = again.dispatch({ type: "submit", request: "next", client: BEN, txs: txs.slice(2) });
  expect(firstOf(refused, "respond").responses).toMatchObject([{ rejection: { code: "pool-full" } }]);
});
