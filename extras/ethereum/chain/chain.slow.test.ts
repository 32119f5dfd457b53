import { fromNumber, type Hex } from "ox/Hex";
import { getContractAddress } from "viem";
import { expect, test } from "vitest";
import { Damage } from "@/extras/ethereum/engine/damage";
import { present } from "@/lib/base/assert";
import { openChain } from "./chain";
import { createMemoryStorage } from "./memoryStorage";
import { MARK, NUMBER } from "./records";
import { ACCOUNTS, createTestChain, GENESIS_TIME_MS, sign, tableBlock, testGenesis } from "./testing/testChain";
import type { Storage, StorageTable } from "./types";

const [alice, bob] = ACCOUNTS;
const pay = (nonce: number) => sign(alice, { nonce, to: bob.address, value: 1n });
const word = (value: number): Hex => fromNumber(value, { size: 32 });
const sizeOf = (storage: Storage, table: StorageTable): number =>
  storage.entries(table, new Uint8Array(0), new Uint8Array(200).fill(255), Number.POSITIVE_INFINITY).length;

/** A storage that counts its reads and writes, and whose writes fail while `full` is set. */
function observedStorage() {
  const inner = createMemoryStorage();
  const disk = { reads: 0, writes: 0, full: false };
  const storage: Storage = {
    entries: inner.entries,
    get(table, key) {
      disk.reads++;
      return inner.get(table, key);
    },
    write(changes) {
      if (disk.full) throw new Error("the disk is full");
      disk.writes++;
      inner.write(changes);
    },
  };
  return { storage, disk };
}

test("after a restart, the chain finds its stored blocks and transactions, and returns null for unknown ones", async () => {
  const { order, reopen } = await createTestChain();
  // As creation code: LOG1 of one zero byte, with the topic 7.
  const logging = await sign(alice, { nonce: 1, data: "0x600760015fa1", gas: 100_000n });
  const block = present(order([await pay(0), logging]).blocks[0], "block 1");
  const { hash, logs } = present(block.transactions[1], "the second transaction");
  expect(logs).toMatchObject([{ topics: [word(7)], data: "0x00" }]);
  const chain = reopen();
  expect([chain.block(1), chain.block(block.hash)]).toEqual([block, block]);
  expect(chain.locate(hash)).toEqual({ number: 1, index: 1 });
  const absent = [chain.block(2), chain.header(-1), chain.header(hash), chain.locate(block.hash), chain.stateAt(2)];
  expect(absent).toEqual([null, null, null, null, null]);
});

test("two blocks appended together need one disk write, empty blocks rarely need any, and startup reads do not grow with the chain", async () => {
  const { storage, disk } = observedStorage();
  const { chain, order, reopen } = await createTestChain({}, storage);
  const readsToOpen = () => {
    disk.reads = 0;
    reopen();
    return disk.reads;
  };
  const readsAtFirst = readsToOpen();
  disk.writes = 0;
  chain.append([tableBlock(1, [await pay(0)]), tableBlock(2, [await pay(1)])]);
  expect(disk.writes).toBe(1);
  for (let count = 0; count < 100; count++) order([]);
  expect([disk.writes, chain.tableHeight(), reopen().tableHeight()]).toEqual([2, 102, 66]);
  expect(readsToOpen()).toBe(readsAtFirst);
});

test.each([0, 1] as const)(
  "a failed disk write leaves the chain unchanged, with a minimum block interval of %i s",
  async (blockSeconds) => {
    const { storage, disk } = observedStorage();
    const { chain } = await createTestChain({ blockSeconds }, storage);
    const sources = [tableBlock(1, [await pay(0)], GENESIS_TIME_MS + 1), tableBlock(2, [await pay(1)])];
    chain.append(sources.slice(0, 1));
    const head = chain.head();
    disk.full = true;
    expect(() => chain.append(sources.slice(1))).toThrow("the disk is full");
    expect([chain.head(), chain.tableHeight(), chain.block(head.number + 1)]).toEqual([head, 1, null]);
    disk.full = false;
    chain.append(sources.slice(1));
    const undisturbed = await createTestChain({ blockSeconds });
    undisturbed.chain.append(sources);
    expect(chain.head()).toEqual(undisturbed.chain.head());
  },
);

test("an append that skips a consensus height is refused, and none of its blocks is applied", async () => {
  const { chain } = await createTestChain();
  const sources = [tableBlock(1, [await pay(0)]), tableBlock(3, [])];
  expect(() => chain.append(sources)).toThrow("got the table's block 3, want block 2");
  expect([chain.head().number, chain.tableHeight()]).toEqual([0, 0]);
});

test("the chain refuses to open storage from another network or with an unknown format version", async () => {
  const { chain, storage, reopen } = await createTestChain();
  const other = { ...testGenesis(), networkId: "ab".repeat(32) };
  expect(() => openChain(chain.engine, storage, other)).toThrow(`belongs to network ${chain.genesis.networkId}`);
  storage.write([["marks", MARK.version, NUMBER.encode(3)]]);
  expect(reopen).toThrow("has format version 3, and this release reads version 2");
  expect(reopen).not.toThrow(Damage);
});

test("the chain prunes a state only when it is more than ten minutes and 128 blocks old", async () => {
  const { chain, storage, order, reopen } = await createTestChain();
  // The contract stores its call data in slot 0. Its values repeat, so obsolete trie nodes are written again.
  order([await sign(alice, { nonce: 0, data: "0x645f355f55005f526005601bf3", gas: 100_000n })]);
  const contract: Hex = `0x${getContractAddress({ from: alice.address, nonce: 0n }).slice(2).toLowerCase()}`;
  const valueAt = (number: number) => word(Math.floor(number / 5) % 3);
  let timeMs = GENESIS_TIME_MS + 1_000;
  async function growTo(head: number, stepSeconds: number): Promise<void> {
    for (let number = chain.head().number + 1; number <= head; number++) {
      timeMs += 1_000 * stepSeconds;
      order([await sign(alice, { nonce: number - 1, to: contract, data: valueAt(number), gas: 100_000n })], timeMs);
    }
  }

  await growTo(140, 0);
  expect(chain.stateAt(0)).not.toBeNull();

  // EIP-4788 has a ring of 8,191 slots, so with this step it always writes the same slots.
  await growTo(280, 8_191);
  const entries = sizeOf(storage, "state");
  await growTo(340, 8_191);
  // The ring of EIP-2935 still gains one slot per block: a leaf, and at times a branch.
  expect(sizeOf(storage, "state") - entries).toBeLessThan(2 * 60);
  expect(sizeOf(storage, "obsolete")).toBe(128);

  const reopened = reopen();
  expect([reopened.stateAt(211), reopened.block(211)?.number]).toEqual([null, 211]);
  for (let number = 212; number <= 340; number++) {
    const state = present(reopened.stateAt(number), `state ${number}`);
    expect(chain.engine.storage(state, contract, word(0))).toBe(valueAt(number));
    expect(chain.engine.account(state, alice.address).nonce).toBe(number);
    expect(chain.engine.account(state, bob.address).balance).toBe(10n ** 22n);
  }
});
