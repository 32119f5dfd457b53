/** The account's nonces and stages with sealed transactions. The test plays the table; e2e/transact/ethereumSealed.spec.ts has a real one. */
import type { Hex } from "ox/Hex";
import { expect, onTestFinished, test, vi } from "vitest";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { createTestServer } from "@/extras/ethereum/rpc/testing/testServer";
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex } from "@/lib/base/bytes";
import type { Opening } from "@/lib/protocol/envelope/opener";
import { sealFor } from "@/lib/validator/session/envelopes";
import { ownEnvelopesOf } from "@/lib/validator/session/ownEnvelopes";
import { createChain } from "@/lib/validator/session/testing/sealingSession";
import { openKeyring } from "./keyring";
import { createSealer } from "./sealer";
import type { Sealer } from "./stages";
import { createWallet } from "./wallet";

/** The recipient has capitals, like the checksummed addresses that the page shows and users copy. */
const PAYMENT = { to: "0x000000000000000000000000000000000000dEaD", value: 1n } as const;

async function fundedWallet(params: Parameters<typeof createTestServer>[0] = {}, real?: Sealer) {
  const server = await createTestServer(params);
  const envelopes: { raw: Hex; height?: number; opening?: Opening }[] = [];
  const sealer: Sealer = {
    async send(raw, { onSealed }) {
      onSealed(String(envelopes.length));
      return String(envelopes.push({ raw }) - 1);
    },
    async statusOf(id) {
      const { height } = envelopes[Number(id)] ?? {};
      if (height !== undefined) return { type: "final", height, index: 0 };
      return Number(id) < envelopes.length ? { type: "pooled", own: true } : { type: "unknown" };
    },
    openingOf: async (id) => present(envelopes[Number(id)]?.opening, "a resolved envelope"),
  };
  const items = new Map<string, string>();
  const local = {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => void items.set(key, value),
    key: (at: number) => [...items.keys()][at] ?? null,
    length: 1,
  };
  const platform = { local, session: null, locks: undefined };
  const { address } = (await openKeyring(platform, "table", "Ada")).own;
  /** Opens the account in another page. */
  async function open() {
    const wallet = createWallet({
      firstBlock: () => 0,
      provider: server.provider,
      head: () => server.chain.head().number,
      keyring: await openKeyring(platform, "table", "Ada", address),
      sealer: real ?? sealer,
      name: () => "Ada",
      after(delayMs, run) {
        const timer = setTimeout(run, delayMs / 50);
        return () => clearTimeout(timer);
      },
    });
    onTestFinished(wallet.watch());
    return { wallet, stages: () => wallet.store.getState().sent.map(({ stage }) => stage.type) };
  }
  /** Orders the newest envelope after these payloads. */
  function resolve(isVoid = false, before: readonly Bytes[] = []): void {
    const envelope = present(envelopes.at(-1), "an envelope");
    const payload = fromHex(envelope.raw.slice(2));
    server.order(isVoid ? [] : [...before, payload]);
    envelope.height = server.chain.tableHeight();
    envelope.opening = isVoid ? { state: "void", reason: "former-set" } : { state: "opened", payload, answers: [] };
  }
  const first = await open();
  server.table.automatic = true;
  await first.wallet.requestFunds();
  server.table.automatic = false;
  return { ...first, server, envelopes, open, resolve };
}

test("sealed and unsealed payments are sent in order, and only unsealed ones enter the mempool", async () => {
  const { wallet, server, envelopes, stages, resolve } = await fundedWallet();
  const sending = Promise.all([false, true, true, false].map((isSealed) => wallet.send("Pay", PAYMENT, isSealed)));
  await expect.poll(() => server.table.mempool.length).toBe(1);
  expect(envelopes).toEqual([]);
  server.order();
  for (const count of [1, 2]) {
    await expect.poll(() => stages().slice(0, 2)).toEqual(["sealed", "executed"]);
    expect([envelopes.length, server.table.mempool]).toEqual([count, []]);
    resolve();
    await expect.poll(() => stages().length).toBe(count + 2);
  }
  await sending;
  await expect.poll(() => server.table.mempool.length).toBe(1);
  server.order();
  await expect.poll(stages).toEqual(["executed", "executed", "executed", "executed"]);
});

test("after a reload, a new payment waits for a pending sealed payment, and reuses the nonce if decryption fails", async () => {
  const { wallet, server, open, resolve } = await fundedWallet();
  await wallet.send("Pay", PAYMENT, true);
  const reloaded = await open();
  const sending = reloaded.wallet.send("Pay more", { ...PAYMENT, value: 2n });
  await expect.poll(reloaded.stages).toEqual(["sealed"]);
  expect(server.table.mempool).toEqual([]);
  server.table.automatic = true;
  resolve(true);
  expect(await server.call("eth_getTransactionByHash", await sending)).toMatchObject({ nonce: "0x0" });
  await expect.poll(reloaded.stages).toEqual(["executed", "void"]);
});

test("a sealed payment that a validator set change makes undecryptable is sealed again with the same nonce", async () => {
  const { session, networkId, state, idOf, add, respond: answer, addSeat } = createChain();
  const sealer = createSealer(session, networkId, 7);
  const openingOf = vi.spyOn(sealer, "openingOf");
  const { wallet, server, stages, open } = await fundedWallet({}, sealer);
  const hash = await wallet.send("Pay", PAYMENT, true);
  const next = wallet.send("Pay more", { ...PAYMENT, value: 2n });

  // The tab is behind, so it cannot seal again yet.
  state.behindMs = 3_600_000;
  addSeat();
  add(state.submitted.splice(0));
  for (const _ of state.blocks) server.order([]);
  await expect.poll(() => openingOf.mock.settledResults.length).toBeGreaterThan(3);
  expect([stages(), server.table.mempool]).toEqual([["sealed"], []]);

  state.behindMs = 0;
  add([]);
  await expect.poll(() => state.submitted.length).toBe(1);
  const envelope = idOf(present(state.submitted[0], "the second envelope"));
  await expect.poll(() => wallet.store.getState().sent).toMatchObject([{ hash, envelope }]);
  expect((await open()).wallet.store.getState().sent).toMatchObject([{ hash, envelope }]);

  const block = add(state.submitted);
  add([answer(block, 4), answer(block, 1)]);
  const opening = await sealer.openingOf(envelope);
  server.order(opening?.state === "opened" ? [opening.payload] : []);
  expect(await server.call("eth_getTransactionByHash", await next)).toMatchObject({ nonce: "0x1" });
  await expect.poll(stages).toEqual(["pending", "executed"]);
});

test("after a reload and a validator set change, a sealed payment is shown as void, and the next payment gets its nonce", async () => {
  const { session, networkId, state, idOf, add, addSeat } = createChain();
  const { wallet, server, open } = await fundedWallet(
    {},
    {
      ...createSealer(session, networkId, 7),
      // The validator has the envelope, but the payload went with the earlier page.
      async send(raw) {
        const envelope = await sealFor(session, {
          namespace: 7,
          salt: new Uint8Array(0),
          payload: fromHex(raw.slice(2)),
        });
        state.submitted.push(envelope);
        void ownEnvelopesOf(session).adopt(idOf(envelope));
        return idOf(envelope);
      },
    },
  );
  await wallet.send("Pay", PAYMENT, true);
  const reloaded = await open();
  addSeat();
  add(state.submitted.splice(0));
  for (const _ of state.blocks) server.order([]);
  await expect.poll(reloaded.stages).toEqual(["void"]);
  const next = await reloaded.wallet.send("Pay more", { ...PAYMENT, value: 2n });
  expect(await server.call("eth_getTransactionByHash", next)).toMatchObject({ nonce: "0x0" });
});

test("a sealed payment is shown as “skipped” if the chain does not execute it, and as “lost” if the node no longer has it", async () => {
  const { wallet, envelopes, stages, resolve } = await fundedWallet();
  await expect(wallet.send("Pay", { ...PAYMENT, value: 10n ** 19n }, true)).rejects.toThrow("insufficient funds");
  await wallet.send("Pay", { ...PAYMENT, maxFeePerGas: 8n }, true);
  resolve();
  await wallet.send("Pay", PAYMENT, true);
  envelopes.pop();
  await expect.poll(stages).toEqual(["lost", "skipped"]);
});

test("a decrypted payment that waits for the next Ethereum block is shown as in progress, not as skipped", async () => {
  const { wallet, server, stages, resolve } = await fundedWallet({ blockSeconds: 1, gasLimit: 1_000_000 });
  await wallet.send("Pay", PAYMENT, true);
  resolve(false, [await sign(ACCOUNTS[0], { nonce: 0, data: "0x5b5f56", gas: 1_000_000n })]);
  await expect.poll(stages).toEqual(["opening"]);
  server.order([]);
  await expect.poll(stages).toEqual(["executed"]);
});

test("two tabs with one account list each other's payments, and a new payment waits for the other tab's sealed payment", async () => {
  const { wallet, server, open, stages, resolve } = await fundedWallet();
  const other = await open();
  await wallet.send("First", PAYMENT, true);
  const sending = other.wallet.send("Second", { ...PAYMENT, value: 2n });
  await expect.poll(other.stages).toEqual(["sealed"]);
  server.table.automatic = true;
  resolve();
  expect(await server.call("eth_getTransactionByHash", await sending)).toMatchObject({ nonce: "0x1" });
  await wallet.send("Third", PAYMENT);
  await expect.poll(stages).toEqual(["executed", "executed", "executed"]);
  expect((await open()).wallet.store.getState().sent.map(({ title }) => title)).toEqual(["Third", "Second", "First"]);
});
