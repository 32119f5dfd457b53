import { createPublicClient, custom, fromRlp, getAddress, keccak256, size } from "viem";
import { expect, test } from "vitest";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { PROXY, STORE, serverWithContracts, setting, word } from "./testing/contracts";

const [alice, bob] = ACCOUNTS;

test("eth_createAccessList lists the accounts and slots that a call touches besides its recipient, and the gas used with the list", async () => {
  const { call, chain, provider, include } = await serverWithContracts();
  const request = { to: PROXY, data: setting(9) };
  const { accessList, gasUsed } = await createPublicClient({ transport: custom(provider) }).createAccessList(request);
  expect(accessList).toEqual([{ address: STORE, storageKeys: [word(0)] }]);
  const [hash] = await include({ ...request, accessList, type: "eip1559", chainId: chain.chainId });
  expect(BigInt((await call("eth_getTransactionReceipt", hash)).gasUsed)).toBe(gasUsed);
  expect(await call("eth_createAccessList", { to: STORE, data: setting(0) }, "pending")).toMatchObject({
    accessList: [],
    error: "execution reverted",
  });
});

test("the pool lists a transaction behind a missing nonce as queued", async () => {
  const { call, send, chain } = await serverWithContracts();
  const transfer = async (nonce: number) => send(await sign(bob, { chainId: chain.chainId, nonce, to: alice.address }));
  const [first, third] = [await transfer(0), await transfer(2)];
  expect(await call("txpool_status")).toEqual({ pending: "0x1", queued: "0x1" });
  const pending = { 0: await call("eth_getTransactionByHash", first) };
  const queued = { 2: await call("eth_getTransactionByHash", third) };
  const sender = getAddress(bob.address);
  expect(await call("txpool_content")).toEqual({ pending: { [sender]: pending }, queued: { [sender]: queued } });
  expect(await call("txpool_contentFrom", sender)).toEqual({ pending, queued });
  expect(await call("txpool_contentFrom", alice.address)).toEqual({ pending: {}, queued: {} });
});

test("the results of the debug_getRaw methods match the block's hash, size and receipts root, and the transaction's hash", async () => {
  const { call, chain, include } = await serverWithContracts();
  const [hash] = await include({ to: PROXY, data: setting(9) }, { to: STORE, data: setting(0), gasPrice: 10n ** 10n });
  const head = chain.head();
  const [header, block] = [await call("debug_getRawHeader", "latest"), await call("debug_getRawBlock", head.hash)];
  expect(keccak256(header)).toBe(head.hash);
  expect(size(block)).toBe(head.size);
  expect(fromRlp(block)[0]).toEqual(fromRlp(header));
  expect(chain.engine.listRoot(await call("debug_getRawReceipts", "latest"))).toBe(head.receiptsRoot);
  expect(keccak256(await call("debug_getRawTransaction", hash))).toBe(hash);
  expect(await call("debug_getRawBlock", "0x99")).toBe("0x");
});
