import { expect, test } from "vitest";
import { secondRules, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import { serveWithoutChain } from "./withoutChain";

test("while a node loads a snapshot, it answers eth_chainId and eth_syncing, and refuses other requests with the reason", async () => {
  const batch = ["eth_chainId", "eth_syncing", "eth_blockNumber"].map((method, id) => ({ jsonrpc: "2.0", id, method }));
  const status = { waiting: "it is loading", snapshot: { blockNumber: 16, pieces: 1, bytes: 1, missing: 1 } };
  const text = await serveWithoutChain(JSON.stringify(batch), testGenesis(secondRules({ chainId: 9 })), status);
  expect(JSON.parse(text)).toMatchObject([
    { result: "0x9" },
    { result: { highestBlock: "0x10" } },
    { error: { code: -32002, message: "it is loading" } },
  ]);
});
