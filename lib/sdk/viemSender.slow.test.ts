import { custom, toHex } from "viem";
import { expect, test } from "vitest";
import { ACCOUNTS, secondRules, sign } from "@/lib/evm/chain/testing/testChain";
import { serverWithContracts } from "@/lib/evm/rpc/testing/contracts";
import { createSender } from "./viemSender";

test("if the node has pruned a sealed payment's block, the sender reports 'pruned' instead of 'skipped'", async () => {
  const { chain, order, provider } = await serverWithContracts(secondRules({ idleSeconds: 1 }));
  const raw = await sign(ACCOUNTS[1], { chainId: chain.chainId, nonce: 0, to: ACCOUNTS[2].address, value: 5n });
  const table = {
    getTable: async () => ({ evm: { namespace: 1, rules: 2 } }),
    submitSealed: async () => ({ id: "" }),
    async waitForOpening() {
      expect(order([raw]).blocks[0]?.transactions).toHaveLength(1);
      const height = chain.tableHeight();
      chain.retain({ stateBlocks: 0, stateSeconds: 0, tableFirst: height + 1 });
      for (let i = 0; i < 4; i++) order([]);
      return { type: "opened", receipt: { height } };
    },
  };
  const sender = createSender(Object(table), custom(provider)({}).request);
  await expect(sender.send(toHex(raw) as `0x02${string}`)).rejects.toMatchObject({ code: "pruned" });
});
