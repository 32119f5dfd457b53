import { custom, toHex } from "viem";
import { expect, test } from "vitest";
import { ACCOUNTS, secondRules, sign } from "@/extras/ethereum/chain/testing/testChain";
import { serverWithContracts } from "@/extras/ethereum/rpc/testing/contracts";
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

test("if a sealed payment is aborted after it was sent, the payment with the next nonce is still executed", async () => {
  const { chain, order, provider } = await serverWithContracts(secondRules({ idleSeconds: 1 }));
  const stopping = new AbortController();
  const table = {
    getTable: async () => ({ evm: { namespace: 1, rules: 2 } }),
    async submitSealed(raw: Uint8Array<ArrayBuffer>) {
      order([raw]);
      stopping.abort();
      return { id: "" };
    },
    waitForOpening: async () => ({ type: "opened", receipt: { height: chain.tableHeight() } }),
  };
  const sender = createSender(Object(table), custom(provider)({}).request);
  const payment = async (nonce: number) =>
    toHex(await sign(ACCOUNTS[1], { chainId: chain.chainId, nonce, to: ACCOUNTS[2].address })) as `0x02${string}`;
  const [first, second] = [await payment(0), await payment(1)];
  expect(await Promise.allSettled([sender.send(first, undefined, stopping.signal), sender.send(second)])).toMatchObject(
    [{ reason: { code: "aborted" } }, { value: { status: "0x1" } }],
  );
});
