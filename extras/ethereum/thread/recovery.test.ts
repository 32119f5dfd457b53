import { MessageChannel } from "node:worker_threads";
import { type Hex, hexToBytes } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { expect, onTestFinished, test, vi } from "vitest";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import { createRecovery, serveRecovery } from "./recovery";

const engine = await loadEngine();
const transactions = await Promise.all(
  Array.from({ length: 16 }, (_, at) =>
    privateKeyToAccount(`0x${(at + 1).toString(16).padStart(64, "0")}`).signTransaction({
      chainId: 1,
      gas: 21_000n,
      maxFeePerGas: 7n,
    }),
  ),
);

/** Resolves to what a job finds for each transaction, and to the work that the job has caused. */
async function prepare(raws: readonly Hex[], others: readonly string[] = []) {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  void serveRecovery(engine, port2);
  const [recover, spawn] = [vi.fn(engine.recover), vi.fn(() => port1)];
  const recovery = createRecovery({ ...engine, recover }, spawn);
  const text = JSON.stringify([...others, ...raws].map((raw) => ({ method: "eth_sendRawTransaction", params: [raw] })));
  const found = await new Promise((resolve) =>
    recovery.prepare(text, (withSenders) =>
      withSenders(() => resolve(raws.map((raw) => recovery.engine.recover(new Uint8Array(hexToBytes(raw)))))),
    ),
  );
  return { found, ownRecoveries: recover.mock.calls.length, threads: spawn.mock.calls.length };
}

const recovered = (raws: readonly Hex[]) => raws.map((raw) => engine.recover(new Uint8Array(hexToBytes(raw))));

test("a helper thread recovers all senders of a large batch, even if the batch also contains malformed transactions", async () => {
  const found = recovered(transactions);
  expect(found).not.toContain(null);
  expect(await prepare(transactions, ["0x123", "0x02c0", "0xzz"])).toEqual({ found, ownRecoveries: 0, threads: 1 });
});

test("a sender that the helper thread has not recovered is recovered on the calling thread", async () => {
  const raws = transactions.map((raw, at): Hex => (at === 3 ? `0x${raw.slice(2).toUpperCase()}` : raw));
  expect(await prepare(raws)).toEqual({ found: recovered(raws), ownRecoveries: 1, threads: 1 });
});

test("the senders of a small batch are recovered without starting a helper thread", async () => {
  const raws = transactions.slice(1);
  expect(await prepare(raws)).toEqual({ found: recovered(raws), ownRecoveries: 15, threads: 0 });
});
