import { expect, test } from "vitest";
import { secondRules } from "@/extras/ethereum/chain/testing/testChain";
import { serverWithContracts } from "./testing/contracts";

test("requests and filters that need a pruned block fail with geth's code 4444, while block 0 stays available", async () => {
  const { chain, call, order } = await serverWithContracts(secondRules({ idleSeconds: 1 }));
  const [logs, blocks] = [await call("eth_newFilter", { fromBlock: "0x1" }), await call("eth_newBlockFilter")];
  chain.retain({ stateBlocks: 0, stateSeconds: 0, tableFirst: 5 });
  for (let i = 0; i < 8; i++) order([]);
  const requests: [string, ...unknown[]][] = [
    ["eth_getBlockByNumber", "0x4"],
    ["eth_getLogs", { fromBlock: "0x0" }],
    ["eth_getFilterLogs", logs],
    ["eth_getFilterChanges", logs],
    ["eth_getFilterChanges", blocks],
  ];
  for (const request of requests) await expect(call(...request)).rejects.toMatchObject({ code: 4444 });
  expect(await call("eth_getBlockByNumber", "earliest")).toMatchObject({ number: "0x5" });
  expect(await call("eth_getBlockByNumber", "0x0")).toMatchObject({ number: "0x0" });
});
