import fc from "fast-check";
import { expect, test } from "vitest";
import type { PeerId } from "@/lib/base/peer";
import type { TxId } from "@/lib/protocol/chain/ids";
import { unsaltedTx } from "@/lib/protocol/chain/testing/samples";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { type Early, heldTx, offer, release, resolve, takeGaps, takeOrphans } from "./early";
import {
  addToPool,
  confirm,
  createPool,
  emptyPool,
  LANE_LIMITS,
  type LaneId,
  type Pool,
  predecessorToSend,
  removeFromPool,
  submitToPool,
  withdraw,
} from "./pool";
import { takeFromPool } from "./selection";

const txOf = (bytes = 1): Transaction => unsaltedTx(new Uint8Array(bytes));
const PEERS: readonly LaneId[] = ["seat 1", "seat 2", "guest 0", "guest 1"];

/** A proposer whose peers are named after their lanes. */
function createProposer() {
  const pool = createPool();
  const early: Early = new Map();
  const log: string[] = [];
  const releaseAll = () => release(pool, early, (peer) => peer as LaneId);
  return {
    pool,
    early,
    log,
    receive(lane: LaneId, id: string, after: string | null, tx = txOf()) {
      if (log.includes(id)) return "duplicate";
      const arrival = { id: id as TxId, tx, after: after as TxId | null, isAfterFinal: log.includes(after ?? "") };
      const outcome = offer(pool, early, lane as PeerId, lane, arrival);
      releaseAll();
      return outcome;
    },
    decide(txs = 1_000, bytes = 2 ** 30, rotation = 0) {
      const ids = takeFromPool(pool, { txs, bytes }, rotation).map(({ id }) => id);
      log.push(...ids);
      removeFromPool(pool, ids);
      for (const id of ids) resolve(early, id);
      releaseAll();
    },
  };
}

test("S16: transactions submitted to one node are finalized in submission order, under random routing, loss and block sizes", () => {
  const COUNT = 8;
  const txAt = (number: number) => txOf(200 * (number % 3));
  const at = fc.nat(COUNT - 1);
  const origin = fc.constantFrom(0, 1);
  const step = fc.oneof(
    { weight: 8, arbitrary: fc.record({ origin, at, route: fc.nat(1) }) },
    fc.record({ txs: fc.nat(5), bytes: fc.nat(900), rotation: fc.nat(7) }),
    fc.record({ learner: origin }),
  );
  const sharing = fc.uniqueArray(fc.tuple(at, at), { maxLength: 3, selector: ([, inB]) => inB });
  fc.assert(
    fc.property(sharing, fc.array(step, { maxLength: 100, size: "max" }), (pairs, steps) => {
      const { receive, decide, log, early } = createProposer();
      const orders = [..."ab"].map((name) => Array.from({ length: COUNT }, (_, i) => `${name}${i}` as TxId));
      const shared = new Set(pairs.map(([inA]) => `a${inA}`));
      for (const [inA, inB] of pairs) orders[1]?.splice(inB, 1, `a${inA}` as TxId);
      const pools = orders.map((order) => {
        const pool = createPool();
        for (const id of order) addToPool(pool, "own", id, txOf());
        return pool;
      });
      const learn = (of: number) => removeFromPool(pools[of] as Pool, log as TxId[]);
      const send = (of: number, number: number, route: number) => {
        const id = orders[of]?.[number] as TxId;
        const after = predecessorToSend(pools[of] as Pool, id);
        if (after !== undefined) receive(PEERS[2 * route + of] as LaneId, id, after, txAt(number));
      };
      for (const next of steps)
        if ("route" in next) send(next.origin, next.at, next.route);
        else if ("learner" in next) learn(next.learner);
        else decide(next.txs, next.bytes, next.rotation);
      // The origins learn each block and repeat what is pending. Every block then makes progress.
      for (let before = -1; log.length > before; decide()) {
        before = log.length;
        for (const of of [0, 1]) {
          learn(of);
          for (let number = COUNT - 1; number >= 0; number--) send(of, number, 0);
        }
      }
      expect(log.toSorted()).toEqual([...new Set(orders.flat())].sort());
      for (const order of orders) {
        const unique: string[] = order.filter((id) => !shared.has(id));
        expect(log.filter((id) => unique.includes(id))).toEqual(unique);
      }
      expect(early.size).toBe(0);
    }),
    { numRuns: 300 },
  );
});

test("S16: a node that both forwards and submits transactions keeps each sender's order, whichever messages are lost", () => {
  const order = (name: string) =>
    fc.shuffledSubarray([`${name}0`, `${name}1`, `${name}2`, "s0", "s1"], { minLength: 3 });
  const steps = fc.array(fc.tuple(fc.nat(7), fc.nat(10)), { maxLength: 120, size: "max" });
  fc.assert(
    fc.property(fc.tuple(order("a"), order("b"), order("c")), steps, ([a, b, own], moves) => {
      const [relay, proposer] = [createProposer(), createProposer()];
      // Each of two origins reaches the relay over two links.
      const links = [a, a, b, b].map((ids, at) => ({ ids, lane: `guest ${at}` as const, sent: 0 }));
      const unsubmitted = [...own] as TxId[];
      const forward = (id: TxId | undefined) => {
        const after = id && predecessorToSend(relay.pool, id);
        if (id !== undefined && after !== undefined) proposer.receive("guest 0", id, after);
      };
      for (const [kind, at] of moves) {
        const link = links[kind];
        const id = link?.ids[link.sent];
        if (link !== undefined && id !== undefined) relay.receive(link.lane, id, link.ids[link.sent++ - 1] ?? null);
        else if (kind === 4) for (const next of unsubmitted.splice(0, 1)) addToPool(relay.pool, "own", next, txOf());
        else forward([...relay.pool.laneOf.keys()][at]);
      }
      for (let left = relay.pool.laneOf.size; left >= 0; left--) {
        proposer.decide();
        removeFromPool(relay.pool, proposer.log as TxId[]);
        for (const id of relay.pool.laneOf.keys()) forward(id);
      }
      expect(relay.pool.laneOf.size).toBe(0);
      for (const ids of [a, b, own]) {
        const unique = ids.filter((id) => !id.startsWith("s"));
        const final = proposer.log.filter((id) => unique.includes(id));
        expect(final).toEqual(unique.slice(0, final.length));
      }
    }),
    { numRuns: 300 },
  );
});

test("P19: if two peers send the same transactions in different orders, a peer's next transaction is still finalized after them", () => {
  const ids = [..."abcdef"];
  const first = fc.shuffledSubarray(ids, { minLength: ids.length });
  const some = fc.shuffledSubarray(ids);
  fc.assert(
    fc.property(first, some, first, some, (inFirst, inSecond, arrivals, finalElsewhere) => {
      const [relay, proposer] = [createProposer(), createProposer()];
      for (const [at, id] of inFirst.entries()) relay.receive("guest 0", id, inFirst[at - 1] ?? null);
      for (const [at, id] of [...inSecond, "y"].entries()) relay.receive("guest 1", id, inSecond[at - 1] ?? null);
      const forward = (id: string) => {
        const after = predecessorToSend(relay.pool, id as TxId);
        expect(after).toBeDefined();
        proposer.receive("seat 1", id, after ?? null);
      };
      forward("y");
      proposer.log.push(...finalElsewhere);
      removeFromPool(relay.pool, finalElsewhere as TxId[]);
      for (const id of [...arrivals, "y"]) if (!finalElsewhere.includes(id)) forward(id);
      proposer.decide();
      expect(proposer.log).toContain("y");
      expect(proposer.log.slice(0, proposer.log.indexOf("y"))).toEqual(expect.arrayContaining(inSecond));
    }),
    { numRuns: 300 },
  );
});

test.each(["c", "d"])(
  "S16: a transaction that must follow two unrelated transactions, c and d, is forwarded only once one of them (%s) is final",
  (final) => {
    const { pool, receive } = createProposer();
    receive("guest 0", "c", null);
    receive("guest 1", "d", null);
    receive("guest 1", "c", "d");
    receive("guest 1", "y", "c");
    // Neither names the other, so with either name y would overtake the other one if that is lost.
    expect([..."cdy"].map((id) => predecessorToSend(pool, id as TxId))).toEqual([null, null, undefined]);
    removeFromPool(pool, [final as TxId]);
    expect(predecessorToSend(pool, "y" as TxId)).toBe(final === "c" ? "d" : "c");
  },
);

test("S16: a forwarding node keeps a sender's order if a transaction that two peers sent is finalized during the forwarding", () => {
  const [relay, proposer] = [createProposer(), createProposer()];
  relay.receive("guest 1", "w", null);
  relay.receive("guest 1", "b", "w");
  relay.receive("guest 0", "b", null);
  relay.receive("guest 0", "c", "b");
  relay.receive("guest 1", "c", "b");
  relay.receive("guest 1", "y", "c");
  const forward = (id: string) => {
    const after = predecessorToSend(relay.pool, id as TxId);
    if (after !== undefined) proposer.receive("seat 1", id, after);
  };
  forward("y");
  proposer.log.push("b");
  for (const id of "cwy") {
    removeFromPool(relay.pool, proposer.log as TxId[]);
    forward(id);
    proposer.decide();
  }
  expect(proposer.log.join("")).toBe("bcwy");
});

test("P19: a node forwards a sender's transactions at once and in order, whichever peer delivers each one first", () => {
  const step = fc.tuple(fc.shuffledSubarray([...PEERS], { minLength: PEERS.length }), fc.nat(4));
  fc.assert(
    fc.property(fc.array(step, { maxLength: 30, size: "max" }), (steps) => {
      const { pool, receive, decide } = createProposer();
      for (const [at, [lanes, pendingMax]] of steps.entries()) {
        const after = pool.laneOf.size === 0 ? null : `${at - 1}`;
        for (const lane of lanes) receive(lane, `${at}`, after);
        expect(predecessorToSend(pool, `${at}` as TxId)).toBe(after);
        decide(Math.max(0, pool.laneOf.size - pendingMax));
      }
    }),
  );
});

test("if two peers send the same transaction, the first peer's backlog does not delay the second peer's next transaction", () => {
  const { receive, decide, log } = createProposer();
  for (const id of "123456d") receive("seat 1", id, null);
  receive("seat 2", "d", null);
  receive("seat 2", "y", "d");
  decide(4);
  expect(log.join("")).toBe("1d2y");
});

test("a validator's own transaction does not wait behind the backlog that the validator forwards for a non-voting peer", () => {
  const { receive, decide, log } = createProposer();
  for (const lane of ["guest 0", "seat 1"] as const)
    for (let at = 1; at <= 6; at++) receive(lane, `${at}`, at === 1 ? null : `${at - 1}`);
  receive("seat 1", "y", null);
  receive("seat 1", "7", "6");
  decide();
  expect(log.join("")).toBe("1y234567");
});

test("S16: after a mempool reset, a peer's transaction waits until that peer resends the transaction before it", () => {
  const { pool, receive, log } = createProposer();
  receive("guest 0", "x", null);
  receive("guest 0", "d", "x");
  emptyPool(pool);
  log.push("d");
  expect(receive("guest 0", "y", "d")).toBe("held");
  receive("guest 1", "x", null);
  expect(receive("guest 0", "y", "x")).toBe("held");
  receive("guest 0", "x", null);
  expect(predecessorToSend(pool, "y" as TxId)).toBe("x");
});

test("P23: a gap in a peer's sequence of transactions is requested once, with a limited number of earlier transactions", () => {
  const { pool, early, receive } = createProposer();
  receive("seat 2", "y", "d");
  for (const id of "abcd") receive("seat 1", id, null, txOf(100_000));
  const asked = () => takeGaps(pool, early, "seat 2" as PeerId, "seat 2").join("");
  expect([asked(), asked()]).toEqual(["bcd", ""]);
});

test("P23: a transaction that arrived out of order is requested again if the one before it is finalized through another peer", () => {
  const { receive, decide, early } = createProposer();
  receive("seat 1", "d", null);
  receive("seat 2", "y", "d");
  const asked = () => [...takeOrphans(early)];
  expect(asked()).toEqual([]);
  decide();
  expect([asked(), asked()]).toEqual([[["seat 2", ["y"]]], []]);
  receive("seat 2", "y", "d");
  expect([asked(), asked()]).toEqual([[["seat 2", ["y"]]], []]);
});

test.each([
  ["before it is relayed, the next local submission is ordered after it", false, "d"],
  ["after it was relayed, the next local submission does not depend on it", true, "x"],
])("S16: if a peer's transaction is also submitted locally %s", (_, isIndirect, expected) => {
  const { pool, receive } = createProposer();
  receive("guest 0", "d", null);
  if (isIndirect) predecessorToSend(pool, "d" as TxId);
  for (const id of "xdy") submitToPool(pool, id as TxId, txOf());
  for (const id of "xdy") confirm(pool, id as TxId);
  expect(predecessorToSend(pool, "y" as TxId)).toBe(expected);
});

test("if a peer claims that a transaction must follow a nonexistent one, another peer's correct copy is still finalized", () => {
  const { receive, decide, log, early } = createProposer();
  expect(receive("seat 1", "a0", "invented")).toBe("held");
  expect(receive("seat 2", "a0", null)).toBe("added");
  decide();
  expect([log, early.size]).toEqual([["a0"], 0]);
});

test("P23: each peer has its own bounded buffer for transactions that arrive out of order", () => {
  const { receive, early } = createProposer();
  const large = txOf(LANE_LIMITS.other.bytes / 2 - 100);
  expect(["x", "y", "z"].map((id) => receive("seat 1", id, "invented", large))).toEqual(["held", "held", "full"]);
  expect(heldTx(early, "z" as TxId)).toBeUndefined();
  expect(receive("seat 2", "z", "invented", large)).toBe("held");
});

test("a peer's small transaction does not overtake its large one that waits for room in the mempool", () => {
  const { receive, decide, log } = createProposer();
  const large = txOf(LANE_LIMITS.other.bytes / 2);
  const outcomes = [receive("seat 1", "a0", null, large), receive("seat 1", "a1", "a0", large)];
  expect([...outcomes, receive("seat 1", "a2", "a1")]).toEqual(["added", "full", "held"]);
  decide();
  decide();
  expect(log).toEqual(["a0", "a1", "a2"]);
});

test("S16: if a peer becomes a validator, its buffered transaction keeps waiting, and the one before it is requested again", () => {
  const { pool, early, receive } = createProposer();
  const large = txOf(LANE_LIMITS.other.bytes / 2);
  receive("guest 0", "a0", null, large);
  receive("guest 0", "a1", "a0", large);
  expect(release(pool, early, () => "seat 1").size).toBe(0);
  expect(takeGaps(pool, early, "guest 0" as PeerId, "seat 1")).toEqual(["a0"]);
});

test("a local submission is ordered after the last submission that was stored, skipping one whose write failed", () => {
  const pool = createPool();
  const [first, failed, third] = ["first", "failed", "third"] as [TxId, TxId, TxId];
  for (const id of [first, failed, third]) submitToPool(pool, id, txOf());
  confirm(pool, first);
  withdraw(pool, failed);
  confirm(pool, third);
  expect([predecessorToSend(pool, first), predecessorToSend(pool, third)]).toEqual([null, first]);
});

test("a peer's two transactions keep their order if the first is also submitted locally and that write fails", () => {
  const { pool, decide, log } = createProposer();
  const [first, second] = ["a0", "a1"] as [TxId, TxId];
  addToPool(pool, "seat 1", first, txOf());
  addToPool(pool, "seat 1", second, txOf());
  submitToPool(pool, first, txOf());
  withdraw(pool, first);
  expect(predecessorToSend(pool, second)).toBe(first);
  decide();
  expect(log).toEqual([first, second]);
});

test("a local submission whose retried write completes out of order does not block other local submissions", () => {
  const { pool, decide, log } = createProposer();
  const [twice, other] = ["twice", "other"] as [TxId, TxId];
  for (const id of [twice, other, twice]) submitToPool(pool, id, txOf());
  withdraw(pool, twice);
  confirm(pool, other);
  confirm(pool, twice);
  decide();
  expect(log.toSorted()).toEqual([other, twice]);
});

test("if a peer sends two transactions in reverse order, and a local write of the earlier one fails, both are still finalized", () => {
  const { pool, receive, decide, log } = createProposer();
  submitToPool(pool, "a0" as TxId, txOf());
  receive("seat 1", "a1", "a0");
  withdraw(pool, "a0" as TxId);
  receive("seat 1", "a0", null);
  decide();
  expect(log.toSorted()).toEqual(["a0", "a1"]);
});

test("a peer's two transactions are finalized in order even if the first is then also submitted locally", () => {
  const { pool, receive, decide, log } = createProposer();
  receive("seat 1", "a0", null);
  receive("seat 1", "a1", "a0");
  submitToPool(pool, "a0" as TxId, txOf());
  decide();
  confirm(pool, "a0" as TxId);
  decide();
  expect(log).toEqual(["a0", "a1"]);
});
