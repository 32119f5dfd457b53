import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { PublicKey, TxId } from "@/lib/protocol/chain/ids";
import { hashOf, unsaltedTx } from "@/lib/protocol/chain/testing/samples";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import {
  addToPool,
  confirm,
  createPool,
  freeGuestLane,
  isOwn,
  LANE_LIMITS,
  type LaneId,
  laneOf,
  ownIds,
  type Pool,
  poolBytes,
  pooledTx,
  poolSize,
  removeFromPool,
  submitToPool,
  withdraw,
} from "./pool";
import { takeFromPool } from "./selection";
import { type Naive, naiveAdd, naiveTake } from "./testing/naivePool";

const idOf = (name: string): TxId => hashOf<TxId>(name);
/** A transaction that takes exactly so many bytes. */
const txOf = (bytes: number): Transaction => unsaltedTx(new Uint8Array(bytes - 13));
const SMALL = txOf(100);
const ALL = { txs: 1_000, bytes: 10 ** 9 };

const add = (pool: Pool, lane: LaneId, names: string, tx = SMALL) =>
  [...names].map((name) => addToPool(pool, lane, idOf(name), tx));
const namesOf = new Map([..."abcdefghijklmnopqrstuvwxyz"].map((name) => [idOf(name), name]));
const taken = (pool: Pool, limits: Partial<typeof ALL> = {}, turn = 0): string =>
  takeFromPool(pool, { ...ALL, ...limits }, turn)
    .map(({ id }) => namesOf.get(id))
    .join("");

describe("P19: from the mempool, the proposer takes", () => {
  test("the transactions of one sender in FIFO order", () => {
    const pool = createPool();
    add(pool, "own", "cab");
    expect(taken(pool)).toBe("cab");
  });

  test("one transaction from each peer's queue, round-robin", () => {
    const pool = createPool();
    add(pool, "own", "abcd");
    add(pool, "guest 0", "e");
    add(pool, "seat 3", "fg");
    expect(taken(pool)).toBe("aefbgcd");
  });

  test("as much from all non-voting peers together as from one validator, rotating among those peers", () => {
    const pool = createPool();
    add(pool, "guest 0", "abc");
    add(pool, "guest 1", "de");
    add(pool, "seat 1", "xyz");
    expect(taken(pool)).toBe("axdybzec");
    expect(taken(pool, {}, 1)).toBe("xdyazebc");
  });

  test("no more than the block holds, by count and by bytes", () => {
    const pool = createPool();
    add(pool, "own", "abc");
    add(pool, "guest 0", "de");
    expect(taken(pool, { txs: 3 })).toBe("adb");
    expect(taken(pool, { txs: 0 })).toBe("");
    expect(taken(pool, { bytes: 299 })).toBe("ad");
    expect(taken(pool, { bytes: 99 })).toBe("");
  });

  test("nothing more from a peer's queue once a transaction does not fit, to keep the queue's order", () => {
    const pool = createPool();
    add(pool, "own", "a");
    add(pool, "own", "b", txOf(1_000));
    add(pool, "own", "c");
    add(pool, "guest 0", "de");
    expect(taken(pool, { bytes: 500 })).toBe("ade");
  });

  test("from a different peer's queue first each time, so that small blocks starve no peer", () => {
    const pool = createPool();
    add(pool, "own", "abc");
    add(pool, "guest 0", "x");
    removeFromPool(pool, [idOf("x")]);
    add(pool, "seat 3", "de");
    add(pool, "seat 4", "f");
    expect([0, 1, 2, 3].map((turn) => taken(pool, { txs: 1 }, turn))).toEqual(["a", "d", "f", "a"]);
    expect(taken(pool, {}, 1)).toBe("dfaebc");
    expect(taken(createPool(), {}, 7)).toBe("");
  });

  test("transactions without removing them, because the round may fail", () => {
    const pool = createPool();
    add(pool, "own", "ab");
    expect([taken(pool), taken(pool), poolSize(pool)]).toEqual(["ab", "ab", 2]);
  });
});

describe("P19: the mempool", () => {
  test("counts and proposes a transaction once, however many peers have sent it", () => {
    const pool = createPool();
    expect(add(pool, "guest 0", "aa")).toEqual(["added", "duplicate"]);
    expect(add(pool, "seat 1", "a")).toEqual(["duplicate"]);
    expect([poolSize(pool), isOwn(pool, idOf("a"))]).toEqual([1, false]);
    expect([taken(pool), poolBytes(pool)]).toEqual(["a", encodedTxBytes(SMALL)]);
  });

  test("appends a peer's transaction to the node's own queue if it is also submitted locally", () => {
    const pool = createPool();
    add(pool, "seat 1", "ab");
    add(pool, "own", "c");
    expect(add(pool, "own", "a")).toEqual(["duplicate"]);
    expect(ownIds(pool)).toEqual([idOf("c"), idOf("a")]);
    expect([isOwn(pool, idOf("a")), poolSize(pool)]).toEqual([true, 3]);
    expect(add(pool, "seat 1", "a")).toEqual(["duplicate"]);
    expect(isOwn(pool, idOf("a"))).toBe(true);
  });

  test("removes finalized transactions, and ignores unknown IDs", () => {
    const pool = createPool();
    add(pool, "own", "ab");
    removeFromPool(pool, [idOf("a"), idOf("z")]);
    expect([poolSize(pool), taken(pool), ownIds(pool).length]).toEqual([1, "b", 1]);
    expect(poolBytes(pool)).toBe(encodedTxBytes(SMALL));
    removeFromPool(pool, [idOf("b")]);
    expect([poolSize(pool), ownIds(pool), pooledTx(pool, idOf("b"))]).toEqual([0, [], undefined]);
  });

  test("has one queue for each validator, and one for each connected non-voting peer", () => {
    const guest = (place: number) => ({ seat: null, key: null, guestLane: `guest ${place}` }) as const;
    const seated = { seat: 63, key: "ab" as PublicKey, guestLane: "guest 1" } as const;
    expect([laneOf(seated), laneOf(guest(3)), laneOf(undefined)]).toEqual(["seat ab", "guest 3", "guest 0"]);
    expect(freeGuestLane([guest(0), seated, guest(2)])).toBe("guest 1");
    // Eight observers and sixteen newcomers.
    expect(freeGuestLane(Array.from({ length: 23 }, (_, place) => guest(place)))).toBe("guest 23");
  });
});

describe("P23: a full mempool queue", () => {
  function full(lane: LaneId, size: number, tx: Transaction): Pool {
    const pool = createPool();
    for (let i = 0; i < size; i++) addToPool(pool, lane, `${i}` as TxId, tx);
    expect(poolSize(pool)).toBe(size);
    return pool;
  }
  const refused = { code: "pool-full" };

  test.each<readonly [string, LaneId, number, number]>([
    ["for local submissions, at its byte limit,", "own", LANE_LIMITS.own.bytes / 262_144, 262_144],
    ["for a non-voting peer, at its byte limit,", "guest 0", LANE_LIMITS.other.bytes / 262_144, 262_144],
    ["for a validator, at its byte limit,", "seat 2", LANE_LIMITS.other.bytes / 262_144, 262_144],
    ["for a non-voting peer, at its count limit,", "guest 0", LANE_LIMITS.other.txs, 14],
  ])("%s refuses more transactions, while other queues accept them", (_, lane, count, bytes) => {
    const pool = full(lane, count, txOf(bytes));
    expect(addToPool(pool, lane, idOf("one more"), txOf(14))).toMatchObject(refused);
    expect(pooledTx(pool, idOf("one more"))).toBeUndefined();
    for (const other of ["own", "guest 0", "seat 2", "seat 3"] as const)
      if (other !== lane) expect(addToPool(pool, other, idOf(other), txOf(14))).toBe("added");
    removeFromPool(pool, ["0" as TxId]);
    expect(addToPool(pool, lane, idOf("one more"), txOf(14))).toBe("added");
  });

  test("for local submissions refuses a transaction that a peer has also sent, and the peer's copy stays", () => {
    const pool = full("own", 64, txOf(262_144));
    add(pool, "seat 1", "a");
    expect(add(pool, "own", "a")).toMatchObject([refused]);
    expect(isOwn(pool, idOf("a"))).toBe(false);
    expect(pooledTx(pool, idOf("a"))).toBe(SMALL);
  });
});

test("P19: the mempool behaves like a naive list implementation under random operations", () => {
  const lane = fc.constantFrom<LaneId>("own", "guest 0", "guest 1", "guest 2", "seat 1", "seat 2");
  const name = fc.constantFrom(..."abcdefghijklmnop");
  const operation = fc.oneof(
    {
      weight: 4,
      arbitrary: fc.record({ type: fc.constant("add" as const), lane, name, bytes: fc.integer({ min: 14, max: 60 }) }),
    },
    { weight: 1, arbitrary: fc.record({ type: fc.constant("remove" as const), name }) },
    {
      weight: 2,
      arbitrary: fc.record({
        type: fc.constant("take" as const),
        txs: fc.nat({ max: 20 }),
        bytes: fc.nat({ max: 600 }),
        turn: fc.nat({ max: 9 }),
      }),
    },
  );
  fc.assert(
    fc.property(fc.array(operation, { maxLength: 60 }), (operations) => {
      const pool = createPool();
      const naive: Naive = { entries: [], lanes: [] };
      for (const step of operations) {
        if (step.type === "take")
          expect(taken(pool, step, step.turn)).toBe(naiveTake(naive, step.txs, step.bytes, step.turn));
        else if (step.type === "remove") {
          removeFromPool(pool, [idOf(step.name)]);
          naive.entries = naive.entries.filter((entry) => entry.name !== step.name);
        } else {
          const added = addToPool(pool, step.lane, idOf(step.name), txOf(step.bytes));
          expect(added).toBe(naiveAdd(naive, step.lane, step.name, step.bytes));
        }
        expect(poolSize(pool)).toBe(new Set(naive.entries.map((entry) => entry.name)).size);
        expect(ownIds(pool)).toEqual(
          naive.entries.filter((entry) => entry.lane === "own").map((entry) => idOf(entry.name)),
        );
        const bytes = [...pool.lanes.values()].reduce((sum, { bytes }) => sum + bytes, 0);
        const charged = naive.entries.filter(
          (entry) => entry.lane === "own" || entry === naive.entries.find(({ name }) => name === entry.name),
        );
        expect(bytes).toBe(charged.reduce((sum, entry) => sum + entry.bytes, 0));
      }
    }),
    { numRuns: 300 },
  );
});

test("a transaction's size is its encoded length", () => {
  expect(encodedTxBytes(txOf(100))).toBe(100);
});

describe("P19: a submission that is being written to disk", () => {
  const A = idOf("a");
  /** What may be proposed, how many they are said to be, and what peers are told of. */
  const seen = (pool: Pool) => [taken(pool), poolSize(pool), ownIds(pool).length];

  test("is neither proposed nor announced until it is persisted", () => {
    const pool = createPool();
    expect(submitToPool(pool, A, SMALL)).toBe("added");
    add(pool, "own", "b");
    expect(seen(pool)).toEqual(["b", 1, 1]);
    expect([confirm(pool, A), confirm(pool, A)]).toEqual([true, false]);
    expect(seen(pool)).toEqual(["ab", 2, 2]);
    expect(submitToPool(pool, A, SMALL)).toBe("duplicate");
    expect(seen(pool)).toEqual(["ab", 2, 2]);
  });

  test("is removed from the mempool if the write fails", () => {
    const pool = createPool();
    submitToPool(pool, A, SMALL);
    withdraw(pool, A);
    expect([pool.laneOf.size, pool.unwritten.size]).toEqual([0, 0]);
  });

  test("stays in the mempool if it was submitted twice and only one write succeeds", () => {
    const pool = createPool();
    for (const added of ["added", "duplicate"]) expect(submitToPool(pool, A, SMALL)).toBe(added);
    withdraw(pool, A);
    confirm(pool, A);
    withdraw(pool, A);
    expect(seen(pool)).toEqual(["a", 1, 1]);
  });

  test("stays in the queue of a peer that had also sent it, even if the write fails", () => {
    const pool = createPool();
    add(pool, "seat 3", "a");
    submitToPool(pool, A, SMALL);
    expect([taken(pool), ownIds(pool)]).toEqual(["a", []]);
    withdraw(pool, A);
    expect([...seen(pool), pool.laneOf.get(A)]).toEqual(["a", 1, 0, "seat 3"]);
  });

  test("is not added back if it is finalized during the write", () => {
    const pool = createPool();
    submitToPool(pool, A, SMALL);
    removeFromPool(pool, [A]);
    expect([confirm(pool, A), poolSize(pool)]).toEqual([false, 0]);
  });
});
