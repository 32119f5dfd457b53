import { expect, test } from "vitest";
import { faucetRequest } from "@/extras/ethereum/chain/faucet";
import { ACCOUNTS, secondRules, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import { createTestTable } from "./testing/testTable";

test("E20: after an upgrade to rules version 2, validators replay the chain and certify its state, and a new tab loads a snapshot", async () => {
  const table = await createTestTable(["a", "b"], testGenesis());
  const amended = { ...table.genesis.params, ...secondRules(), gasLimit: 40_000_000 };
  for (let height = 1; height <= 600; height++) table.order(height % 100 ? [] : [faucetRequest(ACCOUNTS[0].address)]);
  table.order([], (block) => ({ ...block, amended }));
  const seats = ["a", "b"].map((name) => table.start(name, { history: "none" }));
  table.wait(10_000);
  for (const { executor } of seats) expect(executor.status().certified).toMatchObject({ tableHeight: 601 });

  const [tab, gateway] = [table.start("tab"), table.start("gateway", { history: "all" })];
  table.wait(3_000);
  expect([tab, gateway].map(({ chain }) => chain?.firstBlock())).toEqual([7, 0]);
  expect(tab.chain?.params()).toEqual(amended);
  table.order([faucetRequest(ACCOUNTS[1].address)]);
  for (const { executor, chain } of [tab, gateway]) {
    expect(chain?.head()).toMatchObject({ number: 8, gasLimit: 40_000_000 });
    expect(executor.status().certified).toMatchObject({ blockHash: chain?.head().hash });
  }
});
