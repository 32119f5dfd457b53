/** B4: what a gateway and the SDK tell a sender after a real freeze, with and without validators. */
import { toHex } from "viem";
import { expect, onTestFinished, test } from "vitest";
import { readStatus } from "@/extras/bridge/l1/read";
import { startRelayer } from "@/extras/bridge/relayer/relayer";
import { deposit, freezing, withdrawal } from "@/extras/bridge/user/actions";
import { transact } from "@/extras/bridge/user/sender";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { createClient } from "@/extras/sdk/client";
import { DEADLINE_SECONDS, ETHER, PATIENCE, startSettledTable } from "@/tools/harness/settledTable";

const [RELAYER, ALICE] = DEVELOPMENT_ACCOUNTS;
const ENDED = { code: "chain-ended", retryable: false };

test("after a freeze, a gateway tells each sender that the chain has ended", {
  tags: "long",
  timeout: 300_000,
}, async () => {
  const table = await startSettledTable(4, onTestFinished, { genesis: ["--param=sealedMax=16"] });
  const { l1, l2, portal, gatewayUrl: url, roomCode } = table;
  const options = { url, table: roomCode, allowUnknownNetwork: true };
  const client = createClient(options);
  const namespace = (await client.getTable()).evm?.namespace ?? expect.fail("the table has no chain");
  const early = await client.submit("early", namespace);
  await client.waitForReceipt(early);

  const relayer = startRelayer({ l1, l2, ...RELAYER, pollMs: 100, onStatus: () => undefined });
  onTestFinished(relayer.close);
  await expect.poll(async () => (await readStatus(l1, portal))?.outputNumber, PATIENCE).toBeGreaterThan(0);
  await relayer.close();
  const payIn = () => transact(l1, ALICE.privateKey, deposit(portal, { to: ALICE.address, value: ETHER }));
  await payIn();
  await l1("evm_increaseTime", [toHex(DEADLINE_SECONDS + 1)]);
  await l1("evm_mine");
  await transact(l1, ALICE.privateKey, freezing(portal));
  await expect(payIn()).rejects.toThrow("Portal: frozen");

  async function expectRefusals(): Promise<void> {
    await expect.poll(table.bridge, PATIENCE).toMatchObject({ isFrozen: true });
    await expect(transact(l2, ALICE.privateKey, withdrawal({ to: ALICE.address }))).rejects.toThrow("chain has ended");
    const response = await fetch(`${url}/api/v1/tables/${roomCode}/transactions?namespace=${namespace}&wait=final`, {
      method: "POST",
      headers: { "content-type": "application/octet-stream" },
      body: "late",
    });
    expect([response.status, response.headers.get("retry-after"), await response.json()]).toMatchObject([
      409,
      null,
      ENDED,
    ]);
    await expect(client.submit("late", namespace)).rejects.toMatchObject(ENDED);
    await expect(client.submitSealed("late", namespace)).rejects.toMatchObject(ENDED);
    const stale = createClient({ ...options, headAgeMaxMs: 1, timeoutMs: 2_000 });
    await expect(stale.submitSealed("late", namespace)).rejects.toMatchObject(ENDED);
  }
  await expectRefusals();
  const mixed = [
    { payload: "late", namespace },
    { payload: "other", namespace: namespace + 1 },
    { payload: "early", namespace },
  ];
  expect(await client.submitBatch(mixed)).toMatchObject([
    { code: "chain-ended" },
    { duplicate: false },
    { ...early, duplicate: true },
  ]);

  // The observer of a starting gateway can submit before the chain has loaded the freeze.
  await table.gateway.end("SIGTERM");
  const restarted = table.startGateway();
  let attempts = 0;
  async function isDecided(): Promise<number | null> {
    const body = JSON.stringify({ text: `attempt ${attempts++}`, namespace });
    const response = await fetch(`${url}/api/v1/tables/${roomCode}/transactions`, { method: "POST", body });
    return Object(await response.json()).retryable ? null : response.status;
  }
  expect(await restarted.until("a response that is final", () => isDecided().catch(() => null))).toBe(409);

  await Promise.all([...table.validators, restarted].map((each) => each.end("SIGTERM")));
  table.startGateway();
  await expectRefusals();
});
