import { BrowserProvider, Contract, ContractFactory, Wallet, type WebSocketLike, WebSocketProvider } from "ethers";
import {
  createWalletClient,
  custom,
  defineChain,
  keccak256,
  parseGwei,
  publicActions,
  serializeTransaction,
} from "viem";
import { expect, onTestFinished, test, vi } from "vitest";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import { present } from "@/lib/base/assert";
import { createTestServer, STORE_ABI, STORE_CODE } from "./testing/testServer";

const [alice, bob] = ACCOUNTS;

async function setUp() {
  const server = await createTestServer();
  server.table.automatic = true;
  const nativeCurrency = { name: "Ether", symbol: "ETH", decimals: 18 };
  const chain = defineChain({
    id: server.chain.chainId,
    name: "test",
    nativeCurrency,
    rpcUrls: { default: { http: [] } },
  });
  const transport = custom(server.provider, { retryCount: 0 });
  const client = createWalletClient({ account: alice.signer, chain, transport, pollingInterval: 5 }).extend(
    publicActions,
  );
  return { ...server, client };
}

test("viem can deploy, write and read a contract, fetch events and proofs, and decode a revert reason", async () => {
  const { client, chain } = await setUp();
  const deployed = await client.waitForTransactionReceipt({
    hash: await client.deployContract({ abi: STORE_ABI, bytecode: STORE_CODE }),
  });
  const store = { address: present(deployed.contractAddress, "the address"), abi: STORE_ABI };
  const receipt = await client.writeContractSync({ ...store, functionName: "set", args: [42n] });
  expect(receipt).toMatchObject({ status: "success", blockNumber: 2n, logsBloom: chain.head().logsBloom });
  expect(await client.readContract({ ...store, functionName: "get" })).toBe(42n);
  expect(await client.readContract({ ...store, functionName: "get", blockNumber: 1n })).toBe(0n);
  expect(await client.getContractEvents({ ...store, fromBlock: 0n })).toMatchObject([{ args: { value: 42n } }]);
  await expect(client.writeContract({ ...store, functionName: "set", args: [0n] })).rejects.toThrow(/reason:\s+zero/);
  const proof = await client.getProof({ address: store.address, storageKeys: ["0x0"] });
  expect(keccak256(present(proof.accountProof[0], "the root"))).toBe(chain.head().stateRoot);
  expect(proof.storageProof).toMatchObject([{ key: "0x0", value: 42n }]);
  const history = await client.getFeeHistory({ blockCount: 10, rewardPercentiles: [50] });
  expect(history).toMatchObject({ oldestBlock: 0n, reward: [[0n], [parseGwei("1")], [parseGwei("1")]] });
  expect(history.baseFeePerGas.at(-1)).toBe(chain.nextBaseFee());
});

test("for each transaction type, re-encoding the fields from eth_getTransactionByHash gives the transaction's hash", async () => {
  const { client, call } = await setUp();
  const authorization = await client.signAuthorization({ account: bob.signer, contractAddress: alice.address });
  const accessList = [{ address: bob.address, storageKeys: [keccak256("0x")] }];
  const gasPrice = parseGwei("2");
  const types = [];
  for (const fields of [
    { gasPrice },
    { gasPrice, accessList },
    { accessList },
    { authorizationList: [authorization] },
  ]) {
    const receipt = await client.sendTransactionSync({ to: alice.address, gas: 100_000n, ...fields });
    const tx = await client.getTransaction({ hash: receipt.transactionHash });
    expect(keccak256(serializeTransaction({ ...tx, data: tx.input }, tx))).toBe(tx.hash);
    expect(await call("eth_getTransactionByHash", tx.hash)).toHaveProperty(
      "gasPrice",
      `0x${receipt.effectiveGasPrice.toString(16)}`,
    );
    types.push(tx.type);
  }
  expect(types).toEqual(["legacy", "eip2930", "eip1559", "eip7702"]);
});

test("ethers can deploy, write and read a contract, fetch events, and recognize the error codes", async () => {
  const server = await setUp();
  const provider = new BrowserProvider(server.provider, undefined, { cacheTimeout: -1, pollingInterval: 5 });
  const wallet = new Wallet(bob.privateKey, provider);
  const deployed = await (await new ContractFactory(STORE_ABI, STORE_CODE, wallet).deploy()).waitForDeployment();
  const store = new Contract(await deployed.getAddress(), STORE_ABI, wallet);
  const receipt = await (await store.getFunction("set").send(7)).wait();
  expect([receipt?.status, await store.getFunction("get")()]).toEqual([1, 7n]);
  expect(await store.queryFilter("Set")).toMatchObject([{ transactionHash: receipt?.hash }]);
  expect((await provider.getBlock("finalized", true))?.prefetchedTransactions).toMatchObject([{ hash: receipt?.hash }]);
  await expect(store.getFunction("set")(0)).rejects.toMatchObject({ code: "CALL_EXCEPTION", reason: "zero" });
  await expect(wallet.sendTransaction({ to: alice.address, nonce: 0 })).rejects.toMatchObject({
    code: "NONCE_EXPIRED",
  });
  const tooMuch = { to: alice.address, value: 10n ** 30n };
  await expect(wallet.sendTransaction(tooMuch)).rejects.toMatchObject({ code: "INSUFFICIENT_FUNDS" });
  provider.destroy();
});

test.each([20, 200, 280, 450, 700])(
  "over a WebSocket, ethers' wait() does not hang if the transaction's block arrives after %i ms and no further block follows",
  async (ms) => {
    const { rpc, order } = await createTestServer();
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const receive = (data: string) => socket.onmessage?.({ data });
    const { handle } = rpc().connect(receive, { delaysReceipts: true });
    const socket: WebSocketLike = {
      ...{ onopen: null, onmessage: null, onerror: null, readyState: 1 },
      send: (text) => void handle(text).then(receive),
      close: () => undefined,
    };
    const wallet = new Wallet(bob.privateKey, new WebSocketProvider(socket));
    socket.onopen?.();
    const statuses: unknown[] = [];
    async function pay(): Promise<void> {
      const sent = await wallet.sendTransaction({ to: alice.address });
      setTimeout(order, ms);
      statuses.push((await sent.wait())?.status);
    }
    const paid = pay().then(pay);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(statuses).toEqual([1, 1]);
    await paid;
  },
);
