import fc from "fast-check";
import { expect, test } from "vitest";
import type { PeerId } from "@/lib/base/peer";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { type Early, heldTx, offer, release, resolve } from "./early";
import {
  addToPool,
  confirm,
  createPool,
  entryOf,
  LANE_LIMITS,
  type LaneId,
  removeFromPool,
  submitToPool,
  takeFromPool,
  withdraw,
} from "./pool";

const txOf = (bytes = 1): Transaction => ({
  version: 1,
  namespace: 0,
  salt: new Uint8Array(0),
  payload: new Uint8Array(bytes),
});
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
      const pending = after === null || log.includes(after) ? null : (after as TxId);
      const outcome = offer(pool, early, lane as PeerId, lane, { id: id as TxId, tx, after: pending });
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

test("P19: however transactions are routed, repeated, delayed and cut into blocks, each origin's order is kept", () => {
  const COUNT = 8;
  const origin = fc.constantFrom("a", "b");
  const peer = fc.constantFrom(...PEERS);
  const step = fc.oneof(
    { weight: 5, arbitrary: fc.record({ origin, number: fc.nat(COUNT - 1), peer }) },
    fc.record({ txs: fc.nat(5), bytes: fc.nat(900), rotation: fc.nat(7) }),
  );
  fc.assert(
    fc.property(fc.array(step, { maxLength: 80, size: "max" }), peer, (steps, last) => {
      const proposer = createProposer();
      const send = (lane: LaneId, of: string, number: number) =>
        proposer.receive(lane, `${of}${number}`, number === 0 ? null : `${of}${number - 1}`, txOf(200 * (number % 3)));
      for (const next of steps)
        if ("peer" in next) send(next.peer, next.origin, next.number);
        else proposer.decide(next.txs, next.bytes, next.rotation);
      // The origins repeat what is pending, and one block then has room for all of it.
      for (let number = COUNT - 1; number >= 0; number--) for (const of of "ab") send(last, of, number);
      proposer.decide();
      for (const of of "ab")
        expect(proposer.log.filter((id) => id.startsWith(of))).toEqual(
          Array.from({ length: COUNT }, (_, number) => `${of}${number}`),
        );
      expect(proposer.early.size).toBe(0);
    }),
  );
});

test("a peer that invents a predecessor delays only its own copy", () => {
  const { receive, decide, log, early } = createProposer();
  expect(receive("seat 1", "a0", "invented")).toBe("held");
  expect(receive("seat 2", "a0", null)).toBe("added");
  decide();
  expect([log, early.size]).toEqual([["a0"], 0]);
});

test("P23: a peer's buffer is bounded, and does not take another peer's room", () => {
  const { receive, early } = createProposer();
  const large = txOf(LANE_LIMITS.other.bytes / 2 - 100);
  expect(["x", "y", "z"].map((id) => receive("seat 1", id, "invented", large))).toEqual(["held", "held", "full"]);
  expect(heldTx(early, "z" as TxId)).toBeUndefined();
  expect(receive("seat 2", "z", "invented", large)).toBe("held");
});

test("a small transaction does not overtake a large one that a full lane has no room for", () => {
  const { receive, decide, log } = createProposer();
  const large = txOf(LANE_LIMITS.other.bytes / 2);
  const outcomes = [receive("seat 1", "a0", null, large), receive("seat 1", "a1", "a0", large)];
  expect([...outcomes, receive("seat 1", "a2", "a1")]).toEqual(["added", "full", "held"]);
  decide();
  decide();
  expect(log).toEqual(["a0", "a1", "a2"]);
});

test("an own submission follows the last one that was stored", () => {
  const pool = createPool();
  const [first, failed, third] = ["first", "failed", "third"] as [TxId, TxId, TxId];
  for (const id of [first, failed, third]) submitToPool(pool, id, txOf());
  confirm(pool, first);
  withdraw(pool, failed);
  confirm(pool, third);
  expect([entryOf(pool, first)?.after, entryOf(pool, third)?.after]).toEqual([null, first]);
});

test("a peer's transaction that could not be stored here returns to its place before its successor", () => {
  const { pool, decide, log } = createProposer();
  const [first, second] = ["a0", "a1"] as [TxId, TxId];
  addToPool(pool, "seat 1", first, txOf());
  addToPool(pool, "seat 1", second, txOf(), first);
  submitToPool(pool, first, txOf());
  withdraw(pool, first);
  decide();
  expect(log).toEqual([first, second]);
});

test("an own submission whose second write succeeds after a later one does not block the own lane", () => {
  const { pool, decide, log } = createProposer();
  const [twice, other] = ["twice", "other"] as [TxId, TxId];
  for (const id of [twice, other, twice]) submitToPool(pool, id, txOf());
  withdraw(pool, twice);
  confirm(pool, other);
  confirm(pool, twice);
  decide();
  expect(log.toSorted()).toEqual([other, twice]);
});

test("a predecessor that could not be stored here and arrives again behind its successor does not block the lane", () => {
  const { pool, receive, decide, log } = createProposer();
  submitToPool(pool, "a0" as TxId, txOf());
  receive("seat 1", "a1", "a0");
  withdraw(pool, "a0" as TxId);
  receive("seat 1", "a0", null);
  decide();
  expect(log.toSorted()).toEqual(["a0", "a1"]);
});

test("a peer's transaction still follows a predecessor that was submitted here afterwards", () => {
  const { pool, receive, decide, log } = createProposer();
  receive("seat 1", "a0", null);
  receive("seat 1", "a1", "a0");
  submitToPool(pool, "a0" as TxId, txOf());
  decide();
  confirm(pool, "a0" as TxId);
  decide();
  expect(log).toEqual(["a0", "a1"]);
});
