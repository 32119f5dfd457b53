import { BrowserProvider, verifyTypedData } from "ethers";
import { createWalletClient, custom, pad, parseEther, toEventSelector, verifyMessage } from "viem";
import { expect, onTestFinished, test, vi } from "vitest";
import { createProvider } from "@/extras/ethereum/page/provider";
import type { LockRequests } from "@/extras/ethereum/page/storedKeys";
import { createTestServer } from "@/extras/ethereum/rpc/testing/testServer";
import { sleep } from "@/lib/base/sleep";
import { memoryStorage } from "@/lib/base/testing/memoryStorage";
import { compileSolidity } from "@/tools/testing/solidity";
import { type AccountChoice, type KeyringPlatform, openKeyring } from "./keyring";
import { assetOf, describeRefusal, readAmount, readRecipient } from "./payment";
import SAMPLE from "./sampleToken.json";
import { signerOf } from "./signer";
import { sampleDeployment, tokensReceived, tokenTransfer } from "./token";
import { createWallet } from "./wallet";

const BOB = "0x70997970C51812dc3A010C7d01b50e0d17dc79C8";

/** Returns a function that opens a tab of one browser. */
function browser(local = memoryStorage()): () => KeyringPlatform {
  const held = new Set<string>();
  const locks: LockRequests = {
    async request(name, _options, onLock) {
      if (held.has(name)) return onLock(null);
      held.add(name);
      await onLock({});
      held.delete(name);
    },
  };
  return () => ({ local, locks, session: memoryStorage() });
}

async function fundedWallet() {
  const server = await createTestServer({ faucet: true });
  const chainId = Number(await server.call("eth_chainId"));
  const openTab = browser();
  async function open(platform = openTab()) {
    const keyring = await openKeyring(platform, "table", "Ada");
    const after = (_delayMs: number, run: () => void) => {
      const timer = setTimeout(run, 1);
      return () => clearTimeout(timer);
    };
    const wallet = createWallet({
      firstBlock: () => 0,
      provider: server.provider,
      head: () => server.chain.head().number,
      keyring,
      sealer: null,
      name: () => "Ada",
      after,
    });
    onTestFinished(wallet.watch());
    return { wallet, keyring, platform, state: wallet.store.getState };
  }
  const tab = await open();
  server.table.automatic = true;
  const granted = await tab.wallet.requestFunds();
  return { ...tab, server, chainId, granted, open };
}

test("each tab has its own key, which survives a reload and is reused after the tab closes", async () => {
  const openTab = browser();
  const second = openTab();
  const [ada, ben] = await Promise.all([openKeyring(openTab(), "table", "Ada"), openKeyring(second, "table", "Ben")]);
  expect(ada.others().map(({ name, address }) => [name, address])).toEqual([["Ben", ben.own.address]]);
  expect(ben.own.address).not.toBe(ada.own.address);
  ada.close();
  ben.close();
  await sleep(0);
  expect((await openKeyring(second, "table", "Ben")).own.address).toBe(ben.own.address);
  expect((await openKeyring(openTab(), "table", "Dee")).own.address).toBe(ada.own.address);
  expect((await openKeyring(openTab(), "another", "Ada")).others()).toEqual([]);
});

test("a tab keeps its account even if another page is using that account, until the user switches accounts", async () => {
  const openTab = browser();
  const tab = openTab();
  const [ada, ben] = [await openKeyring(tab, "table", "Ada"), await openKeyring(openTab(), "table", "Ben")];
  const addressWith = async (choice?: AccountChoice) => (await openKeyring(tab, "table", "Ada", choice)).own.address;
  expect(await addressWith()).toBe(ada.own.address);
  expect([await addressWith(ben.own.address), await addressWith()]).toEqual([ben.own.address, ben.own.address]);
  expect([ada.own.address, ben.own.address]).not.toContain(await addressWith("new"));
});

test("a new tab picks the stored account that has the user's name, even if the account's payment history is corrupt", async () => {
  const local = memoryStorage();
  for (const [at, name] of ["Ada", "Ben", "Cai"].entries())
    local.setItem(
      `roundtable/ethereum/table/${at}`,
      JSON.stringify({ privateKey: pad(`0x0${at + 1}`), name, sent: 7 }),
    );
  expect((await openKeyring(browser(local)(), "table", "Ben")).own.privateKey).toBe(pad("0x02"));
});

test("two tabs with one account keep each other's changes", async () => {
  const tab = browser()();
  const [first, second] = [await openKeyring(tab, "table", "Ada"), await openKeyring(tab, "table", "Ada")];
  first.keep({ tokens: [BOB] });
  second.keep({ name: "Ben" });
  expect((await openKeyring(tab, "table", "Cai", "new")).others()).toMatchObject([{ name: "Ben", tokens: [BOB] }]);
});

test("a wallet lists the other accounts with their balances, and sends nothing on a chain that has ended", async () => {
  const { wallet, granted, open, server } = await fundedWallet();
  const ben = await open();
  await expect.poll(() => ben.state().others).toMatchObject([{ address: wallet.account.address, balance: granted }]);
  const chain = { provider: server.provider, head: () => 1, firstBlock: () => 0, hasEnded: () => true };
  const ended = createWallet({
    ...chain,
    keyring: ben.keyring,
    sealer: null,
    name: () => "Ben",
    after: () => () => {},
  });
  await expect(ended.send("Late", { to: BOB }, true)).rejects.toMatchObject({
    code: -32000,
    message: expect.stringContaining("this chain has ended"),
  });
});

test("the wallet ignores a stored account with an invalid key, and works without browser storage", async () => {
  const local = memoryStorage();
  local.setItem(
    "roundtable/ethereum/table/x",
    JSON.stringify({ privateKey: `0x${"0".repeat(64)}`, name: "", sent: [] }),
  );
  expect((await openKeyring({ local, session: null, locks: undefined }, "table", "Ada")).others()).toEqual([]);
  expect((await openKeyring({ local: null, session: null, locks: undefined }, "table", "Ada")).isKept).toBe(false);
});

test("payments stay pending while the table orders nothing, also across a reload, and are then executed once", async () => {
  const { wallet, server, keyring, platform, open } = await fundedWallet();
  server.table.automatic = false;
  await Promise.all([1n, 2n, 3n].map((value) => wallet.send(`Send ${value}`, { to: BOB, value })));
  const before = BigInt(await server.call("eth_getBalance", BOB, "latest"));
  keyring.close();
  await sleep(0);
  const { state } = await open(platform);
  const stages = () => state().sent.map(({ stage }) => stage.type);
  await expect.poll(stages).toEqual(["pending", "pending", "pending"]);
  await expect.poll(() => server.table.mempool.length).toBe(3);
  server.order();
  await expect.poll(stages).toEqual(["executed", "executed", "executed"]);
  expect(BigInt(await server.call("eth_getBalance", BOB, "latest"))).toBe(before + 6n);
});

test("the recipient of the sample token finds it, and reads its balance", async () => {
  const { wallet, state, open } = await fundedWallet();
  const ben = await open();
  await wallet.send("Deploy", sampleDeployment());
  const token = await vi.waitUntil(() => state().tokens[0], 20_000);
  expect(token).toMatchObject({ symbol: "EXT", decimals: 18, balance: parseEther("1000000") });
  await wallet.send("Transfer", tokenTransfer(token.address, ben.wallet.account.address, 5n));
  await expect.poll(() => ben.state().tokens).toEqual([{ ...token, balance: 5n }]);
});

test("the wallet shows a failed transaction as reverted, and a replaced transaction as dropped", async () => {
  const { wallet, state, server } = await fundedWallet();
  await wallet.send("Revert", { data: "0x5f5ffd", gas: 100_000n });
  await expect.poll(() => state().sent[0]?.stage).toEqual({ type: "reverted", blockNumber: 2 });
  // The node holds a transaction with a nonce gap back, and a replacement takes its place.
  await wallet.send("Replaced", { to: BOB, nonce: 5n });
  await wallet.send("Replacement", { to: BOB, nonce: 5n, maxPriorityFeePerGas: 10n ** 10n });
  server.order([]);
  await expect.poll(() => state().sent.map(({ stage }) => stage.type)).toEqual(["pending", "dropped", "reverted"]);
});

test("the wallet estimates a replacement before the transaction that it replaces, and a new one after it", async () => {
  const { wallet, server } = await fundedWallet();
  // Reverts if the caller's slot is filled, and else fills it.
  const deployment = await wallet.send("Deploy", { data: "0x600e8060095f395ff33354156009575f5ffd5b60013355" });
  await expect.poll(() => server.call("eth_getTransactionReceipt", deployment)).toMatchObject({ status: "0x1" });
  const { contractAddress: to } = await server.call("eth_getTransactionReceipt", deployment);
  server.table.automatic = false;
  server.table.refusal = "pool-full";
  await wallet.send("Stuck", { to });
  await expect(wallet.send("Again", { to })).rejects.toThrow("reverted");
  const hash = await wallet.send("Speed-up", { to, nonce: 1n, maxPriorityFeePerGas: 10n ** 10n });
  Object.assign(server.table, { refusal: null, automatic: true });
  await expect.poll(() => server.call("eth_getTransactionReceipt", hash)).toMatchObject({ status: "0x1" });
});

test("the search for tokens survives a flood of transfers, and ignores ERC-721 transfers", async () => {
  const { wallet, server } = await fundedWallet();
  const topics = `7f${pad(BOB).slice(2)}5f7f${toEventSelector("Transfer(address,address,uint256)").slice(2)}`;
  // Two constructors that log 5,001 transfers each, and one that logs a transfer with four topics.
  const flood = `0x6113895b${topics}5f5fa3600190038060035700` as const;
  for (const data of [flood, flood, `0x5f${topics}5f5fa4`] as const) {
    const hash = await wallet.send("Log", { data, gas: 9_000_000n });
    await expect.poll(() => server.call("eth_getTransactionReceipt", hash)).toMatchObject({ status: "0x1" });
  }
  const found = await tokensReceived(server.provider, BOB, 1, server.chain.head().number);
  expect([found.length, new Set(found).size]).toEqual([10_002, 2]);
});

test("a payment in a token that the wallet no longer lists is refused, not paid in ether", () => {
  const token = { address: BOB, symbol: "EXT", decimals: 2, balance: 1n } as const;
  expect(assetOf(BOB, 5n, [token])).toEqual({ ok: true, value: token });
  expect(assetOf("", 5n, [token])).toMatchObject({ value: { symbol: "ETH", balance: 5n } });
  expect(assetOf(BOB, 5n, [])).toMatchObject({ ok: false });
});

test("a payment that the balance cannot cover is rejected with the reason", async () => {
  const { wallet, granted } = await fundedWallet();
  expect(await wallet.send("All", { to: BOB, value: granted }).catch(describeRefusal)).toMatch(/too little ether/);
});

test("viem signs and sends through the page's provider, which refuses another account or chain", async () => {
  const { wallet, server, chainId } = await fundedWallet();
  const { provider, setSigner } = createProvider(chainId, (text) => server.rpc().handle(text));
  setSigner(signerOf(wallet.account, chainId));
  const client = createWalletClient({ transport: custom(provider) });
  const account = wallet.account.address;
  expect(await client.requestAddresses()).toEqual([account]);
  const signature = await client.signMessage({ account, message: "Grüße" });
  expect(await verifyMessage({ address: account, message: "Grüße", signature })).toBe(true);
  const hash = await client.sendTransaction({ account, chain: null, to: BOB, value: 7n });
  await expect.poll(() => server.call("eth_getTransactionReceipt", hash)).toMatchObject({ status: "0x1" });
  const send = (fields: object) =>
    provider.request({ method: "eth_sendTransaction", params: [{ to: BOB, ...fields }] });
  await expect(send({ from: BOB })).rejects.toMatchObject({ code: 4100 });
  for (const fields of [{ chainId: "0x1" }, { value: 1 }, { authorizationList: [] }])
    await expect(send(fields)).rejects.toMatchObject({ code: -32602 });
});

test("the page's provider signs typed data for viem and ethers, and refuses to switch to another chain", async () => {
  const { wallet, server, chainId } = await fundedWallet();
  const { provider, setSigner } = createProvider(chainId, (text) => server.rpc().handle(text));
  setSigner(signerOf(wallet.account, chainId));
  const client = createWalletClient({ transport: custom(provider) });
  const { address } = wallet.account;
  const fields = (...list: string[]) =>
    list.map((field) => ({ type: field.split(" ")[0] ?? "", name: field.split(" ")[1] ?? "" }));
  const types = {
    Order: fields("Leg[] legs", "string note", "bytes data"),
    Leg: fields("address to", "uint256 amount", "int8 step"),
  };
  const domain = { name: "Pool", version: "1", chainId, verifyingContract: BOB } as const;
  const message = { legs: [{ to: BOB, amount: 2n ** 200n + 1n, step: -5 }], note: "0x41 Grüße", data: "0x0102" };
  const typed = { types, domain, primaryType: "Order", message } as const;
  const signature = await client.signTypedData({ account: address, ...typed });
  expect(verifyTypedData(domain, types, message, signature)).toBe(address);
  expect(await (await new BrowserProvider(provider).getSigner()).signTypedData(domain, types, message)).toBe(signature);

  const codeOf = (method: string, ...params: unknown[]) =>
    provider.request({ method, params }).catch(({ code }) => code);
  const text = (changes: object) =>
    JSON.stringify({ types: { Move: fields("uint64 to") }, primaryType: "Move", message: { to: 1 }, ...changes });
  const plain = await codeOf("eth_signTypedData_v4", address, text({}));
  expect(plain).toMatch(/^0x/);
  // The example in MetaMask's manual has a fraction in a field that no type names.
  for (const changes of [{ message: { to: 1, attachedMoneyInEth: 4.2 } }, { domain: { chainId: null } }])
    expect(await codeOf("eth_signTypedData_v4", address, text(changes))).toBe(plain);
  const [byNumber, byText] = [chainId, `${chainId}`].map((id) =>
    codeOf("eth_signTypedData_v4", address, text({ domain: { chainId: id } })),
  );
  expect(await byText).toBe(await byNumber);
  const misfit = (type: string, to: unknown) => ({ types: { Move: fields(`${type} to`) }, message: { to } });
  expect(await codeOf("eth_signTypedData_v4", BOB, text({}))).toBe(4100);
  for (const changes of [
    { domain: { chainId: "0x1" } },
    { primaryType: "Other" },
    { message: {} },
    { message: { to: 2 ** 60 } },
    { message: { to: "-1" } },
    { message: { to: "" } },
    misfit("string", undefined),
    misfit("string[]", [{ a: 1 }]),
    misfit("bytes", "abcd"),
    misfit("bytes4", "aabbccddee"),
    { types: { Move: fields("uint64 to"), EIP712Domain: fields("string name") } },
  ])
    for (const given of [text(changes), JSON.parse(text(changes))])
      expect(await codeOf("eth_signTypedData_v4", address, given)).toBe(-32602);
  expect(await codeOf("eth_signTypedData_v4", address, "{")).toBe(-32602);
  await client.switchChain({ id: chainId });
  expect(await codeOf("wallet_switchEthereumChain", { chainId: "0x1" })).toBe(4902);
  for (const method of ["wallet_addEthereumChain", "wallet_watchAsset", "eth_sign", "eth_signTransaction"])
    expect(await codeOf(method, { chainId: "0x1" })).toBe(4200);
});

test.each([
  ["trims spaces around an address", ` ${BOB} `, BOB],
  ["accepts a lower-case address", BOB.toLowerCase(), BOB],
  ["accepts an upper-case address", `0x${BOB.slice(2).toUpperCase()}`, BOB],
  ["rejects a wrong checksum", BOB.replace("C5", "c5"), "checksum"],
  ["rejects an address that is too short", BOB.slice(0, -1), "40 hexadecimal digits"],
  ["asks for an address if it is empty", "", "Enter"],
])("the recipient field %s", (_, text, outcome) => {
  const read = readRecipient(text);
  expect(read.ok ? read.value : read.error).toContain(outcome);
});

test.each<readonly [string, bigint | string]>([
  ["1.5", 150n],
  [".5", 50n],
  ["1,5", 150n],
  [",5", 50n],
  ["0,500", 50n],
  ["1,2500", 125n],
  ...[
    ["1,000", "1000 or 1"],
    ["10,000", "10000 or 10"],
    ["1,250", "1250 or 1,25"],
    ["1,125", "1125 or 1,1250"],
  ].map(
    ([text = "", choices]) => [text, `In ${text} the comma can mean thousands or decimals. Enter ${choices}.`] as const,
  ),
  ...["1,000,000", "1,000.5", "1.000,5"].map(
    (text) => [text, "Enter the number without thousands separators, such as 1234.5 or 1234,5."] as const,
  ),
  ["2.", 200n],
  ["2.01", "You have only 2 EXT."],
  ["0.001", "EXT has at most 2 decimals."],
  ["0.00", "Enter more than 0."],
  ...["", "-1", ",", "1e2"].map((text) => [text, "Enter a number, such as 2 or 0.5."] as const),
])("for a token with 2 decimals, typing the amount %j gives: %s", (text, outcome) => {
  const read = readAmount(text, { symbol: "EXT", decimals: 2, balance: 200n });
  expect(read.ok ? read.value : read.error).toBe(outcome);
});

test("sampleToken.json matches the bytecode from solc for examples/dapp/src/Token.sol", () => {
  expect(SAMPLE.bytecode).toBe(compileSolidity("examples/dapp/src/Token.sol").Token?.bytecode);
});
