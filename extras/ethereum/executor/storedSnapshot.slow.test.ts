import { expect, test } from "vitest";
import { faucetRequest } from "@/extras/ethereum/chain/faucet";
import { createMemoryStorage } from "@/extras/ethereum/chain/memoryStorage";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import { STORAGE_TABLES } from "@/extras/ethereum/chain/types";
import { fromHex } from "@/lib/base/bytes";
import stored from "./testing/snapshotStorage.json";
import { createTestTable } from "./testing/testTable";

test("a node resumes from the storage fixture of a snapshot-synced chain, serves its state to a new node, and neither node diverges", async () => {
  const table = await createTestTable(["a"]);
  for (const { address } of ACCOUNTS.slice(1)) table.order([faucetRequest(address)]);
  const storage = createMemoryStorage();
  for (const name of STORAGE_TABLES)
    storage.write(Object.entries<string>(stored[name]).map(([key, value]) => [name, fromHex(key), fromHex(value)]));
  const nodes = [table.start("resumed", { storage, first: 3 }), table.start("joined", { first: 3 })];
  table.wait(1_000);
  table.start("a");
  table.order([faucetRequest(ACCOUNTS[0].address)]);
  table.order();
  for (const { executor } of nodes)
    expect(executor.status()).toMatchObject({ firstBlock: 2, divergedAt: null, certified: { blockNumber: 3 } });
});
