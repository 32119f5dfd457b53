/** E10. The reference is a chain whose table ordered the same payloads unsealed. */
import { expect, test } from "vitest";
import { ANSWER_HEIGHTS_MAX } from "@/lib/protocol/chain/envelopeTags";
import { faucetRequest } from "./faucet";
import { createSealedTable } from "./testing/sealedTable";
import { ACCOUNTS, createTestChain, sign, tableBlock } from "./testing/testChain";

const [alice, bob] = ACCOUNTS;
const pay = (nonce: number) => sign(alice, { nonce, to: bob.address, value: 1n });
const [first, second, third, fourth] = await Promise.all([pay(0), pay(1), pay(2), pay(3)]);
const at = (height: number) => tableBlock(height, []);

async function hashOf(...blocks: Parameters<typeof tableBlock>[1][]) {
  const { chain, order } = await createTestChain();
  for (const payloads of blocks) order(payloads);
  return chain.head().hash;
}

test("a sealed transaction executes at its original position once decrypted, and later blocks wait for it, even across restarts", async () => {
  const table = await createSealedTable();
  const request = faucetRequest(bob.address);
  table.add(at(1), [table.plain(first)]);
  const answer = table.add(at(2), [table.seal(second), table.plain(third), table.seal(request)]);
  table.add(at(3), [...answer(3), table.plain(fourth)]);
  const [steady, stopped] = [await table.start(), await table.start()];
  for (const { feed, chain } of [steady, stopped]) {
    feed();
    expect([chain.tableHeight(), chain.settledHeight(), chain.head().number]).toEqual([1, 1, 1]);
  }
  table.add(at(4), answer(1));
  const want = await hashOf([first], [second, third, request], [fourth]);
  for (const { feed, chain } of [steady, await table.start(stopped.storage), await table.start()]) {
    feed();
    expect([chain.tableHeight(), chain.head().hash]).toEqual([4, want]);
  }
  expect(steady.chain.block(2)?.transactions).toHaveLength(2);
});

test("a sealed transaction is decrypted by the validators that ordered it, and is ignored if encrypted for an earlier validator set", async () => {
  const table = await createSealedTable();
  const late = table.seal(second);
  const before = table.add(at(1), [table.seal(first)]);
  table.add(at(2), []);
  table.changeSet();
  table.add(at(3), [late]);
  const after = table.add(at(4), [table.seal(second)]);
  table.add(at(5), [0, 1].flatMap(after));
  const { feed, chain } = await table.start();
  feed();
  expect(chain.tableHeight()).toBe(0);
  table.add(at(6), [2, 3].flatMap(before));
  feed();
  expect([chain.tableHeight(), chain.head().hash]).toEqual([6, await hashOf([first], [], [], [second])]);
});

test("a sealed Ethereum transaction that is never decrypted delays execution by 256 blocks, but another application's causes no delay", async () => {
  const table = await createSealedTable();
  table.add(at(1), [table.seal(second, 7)]);
  table.add(at(2), [table.plain(first), table.seal(second)]);
  for (let height = 3; height <= 2 + ANSWER_HEIGHTS_MAX; height++) table.add(at(height), []);
  const { feed, chain } = await table.start();
  feed(1 + ANSWER_HEIGHTS_MAX);
  expect(chain.tableHeight()).toBe(1);
  feed();
  expect([chain.tableHeight(), chain.head().hash]).toEqual([2 + ANSWER_HEIGHTS_MAX, await hashOf([], [first])]);
});
