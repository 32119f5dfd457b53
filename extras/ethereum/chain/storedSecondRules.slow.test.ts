import { keccak256, parseGwei } from "viem";
import { expect, test } from "vitest";
import { fromHex } from "@/lib/base/bytes";
import { createMemoryStorage } from "./memoryStorage";
import { createSealedTable } from "./testing/sealedTable";
import stored from "./testing/secondRulesStorage.json";
import { ACCOUNTS, secondRules, sign, tableBlock } from "./testing/testChain";
import { STORAGE_TABLES } from "./types";

test("a chain resumed from a storage fixture reaches the same head as a fresh chain, and never executes a sealed transaction it had skipped", async () => {
  const [alice, bob, carol] = ACCOUNTS;
  const chainId = 1_234;
  const table = await createSealedTable(secondRules({ chainId }));
  const payment = await sign(alice, { chainId, nonce: 0, to: carol.address });
  const underpriced = await sign(bob, { chainId, nonce: 0, to: carol.address, maxFeePerGas: parseGwei("0.5") });
  const answer = table.add(tableBlock(1, [payment]), [table.plain(payment), table.seal(underpriced)]);
  table.add(tableBlock(2, [payment]), [0, 1].flatMap(answer));
  // The storage was written after height 2. Later, the base fee falls below the fee cap of the replayed transaction.
  for (let height = 3; height < 80; height++) table.add(tableBlock(height, []), []);
  table.add(tableBlock(80, [underpriced]), [table.plain(underpriced)]);

  const storage = createMemoryStorage();
  for (const name of STORAGE_TABLES)
    storage.write(Object.entries<string>(stored[name]).map(([key, value]) => [name, fromHex(key), fromHex(value)]));
  const [resumed, fresh] = [await table.start(storage), await table.start()];
  expect(resumed.chain.tableHeight()).toBe(2);
  resumed.feed();
  fresh.feed();

  expect(resumed.chain.head()).toEqual(fresh.chain.head());
  expect(resumed.chain.head().baseFeePerGas).toBeLessThan(parseGwei("0.5"));
  expect(resumed.chain.locate(keccak256(payment))).toEqual({ number: 1, index: 0 });
  expect(resumed.chain.locate(keccak256(underpriced))).toBeNull();
});
