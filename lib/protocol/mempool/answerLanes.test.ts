import { expect, test } from "vitest";
import type { PublicKey, TxId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { addToPool, createPool, type LaneId, removeFromPool } from "./pool";
import { takeFromPool } from "./selection";

const TX = { version: 1, namespace: 0, salt: new Uint8Array(0), payload: new Uint8Array(1) };
const answersOf = (name: string): LaneId => `answers ${hashOf<PublicKey>(name)}`;

test.each([1, 2, 5, 256])(
  "P38: faulty validators that flood the mempool with key shares starve no other sender, with %i transactions a block",
  (txs) => {
    const pool = createPool();
    const faulty = ["a", "b", "c"].map(answersOf);
    for (const lane of faulty) for (let i = 0; i < 2_000; i++) addToPool(pool, lane, hashOf<TxId>(`${lane} ${i}`), TX);
    const others: LaneId[] = [answersOf("honest"), "own", "seat 0", "seat 1", "guest 0"];
    for (const lane of others) addToPool(pool, lane, hashOf<TxId>(lane), TX);
    for (let height = 1; height <= (txs < 256 ? 16 : 1); height++) {
      const ids = takeFromPool(pool, { txs, bytes: 2 ** 20 }, height).map(({ id }) => id);
      removeFromPool(pool, ids);
    }
    expect(others.filter((lane) => pool.laneOf.has(hashOf<TxId>(lane)))).toEqual([]);
  },
);
