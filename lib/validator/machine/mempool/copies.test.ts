/** P19, S38: what a link has accepted is not sent on it again, unless the peer has lost it. */
import { describe, expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { block, carrying, nullified } from "@/lib/protocol/consensus/testing/testMessages";
import { begin } from "@/lib/protocol/gossip/assembly";
import { createSentLog, LOST_AFTER_MS, noteSent, QUEUED_MAX_MS, takeRequest } from "@/lib/protocol/gossip/sentLog";
import { pooledTx } from "@/lib/protocol/mempool/pool";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { idIn, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, sentTo } from "@/lib/validator/machine/testing/testNode";

const bodiesIn = (messages: readonly WireMessage[]) =>
  messages.flatMap((it) => (it.type === "transactions" ? it.txs : []));

function origin(count: number, bytes: number) {
  const node = createTestNode();
  for (const other of [0, 2, 3]) node.link(other);
  const txs: Transaction[] = Array.from({ length: count }, (_, at) => txOf(`${at}`, bytes));
  node.settle(node.dispatch({ type: "submit", request: 1, txs }));
  const last = idIn(node.table, txs.at(-1) as Transaction);
  const ids = txs.map((tx) => idIn(node.table, tx));
  const request = (peer: number, wanted = [last]) =>
    bodiesIn(sentTo(node.hear(peer, { type: "want", ids: wanted }), peer)).length;
  return { node, ids, last, request };
}

describe("P19: a transaction that may be on its way", () => {
  test("is sent once to each peer that requests it", () => {
    const { request } = origin(1, 60_000);
    expect([request(2), request(2), request(3)]).toEqual([1, 0, 1]);
  });

  test("is not sent on request if it was pushed into a long queue", () => {
    expect(origin(200, 250).request(2)).toBe(0);
  });

  test.each([0, 5_000])("is repeated once if a round depends on it, with %i ms between the copies", (laterMs) => {
    const [log, id] = [createSentLog(), "id" as TxId];
    const isServedAfterCopy = (atMs: number) => {
      noteSent(log, id, null, 60_000, atMs);
      return takeRequest(log, id, atMs + 1, () => false, true);
    };
    expect([isServedAfterCopy(0), isServedAfterCopy(laterMs)]).toEqual([true, false]);
  });

  test("is repeated for a block only after a failed round, if it is large", () => {
    const { node, ids, request } = origin(1, 60_000);
    const made = block(node.table, 3, { round: 0 }, { txIds: ids });
    begin(node.node.blocks.assembly, made.blockId, made, (id) => pooledTx(node.node.pool, id));
    expect([request(2), request(2)]).toEqual([1, 0]);
    node.hear(0, carrying(nullified([0, 2, 3], { round: 0 })));
    expect([request(2), request(2)]).toEqual([1, 0]);
  });

  test("is sent again to a peer that has restarted", () => {
    const { node, request } = origin(1, 60_000);
    request(2);
    node.hear(2, { type: "hello", sealed: null });
    expect(request(2)).toBe(1);
  });

  test("is sent again to a peer that keeps asking", () => {
    const { node, ids, request } = origin(10, 60_000);
    request(2, ids);
    const servedAfter = (ms: number) => {
      node.wait(ms);
      return request(2);
    };
    expect([servedAfter(5_000), servedAfter(LOST_AFTER_MS - 1), servedAfter(1)]).toEqual([0, 0, 1]);
  });

  test("is not sent a third time while a link of half the assumed speed would still hold the second copy", () => {
    const log = createSentLog();
    const id = "repeated" as TxId;
    // Each copy takes 2.5 s on the assumed link.
    for (const atMs of [0, 0]) noteSent(log, id, null, 62_500, atMs);
    const served = [1_000, 1_000 + LOST_AFTER_MS, 9_999, 10_000].map((atMs) => takeRequest(log, id, atMs, () => false));
    expect(served).toEqual([false, false, false, true]);
  });

  test("is announced again in case the peer has lost it", () => {
    const { node, last } = origin(40, 10_000);
    const isRemindedAfter = (ms: number) => {
      node.wait(ms);
      const sent = sentTo(node.dispatch({ type: "timer", timer: { type: "remind" }, lateMs: 0 }), 2);
      return sent.some((it) => it.type === "announce" && it.ids.includes(last));
    };
    expect([isRemindedAfter(5_000), isRemindedAfter(QUEUED_MAX_MS)]).toEqual([true, true]);
  });
});
