import { expect, onTestFinished, test, vi } from "vitest";
import { parseAddress } from "@/extras/ethereum/rpc/params";
import { createTestServer } from "@/extras/ethereum/rpc/testing/testServer";
import { developmentNode } from "./development";
import { createHolds, setHolds } from "./holds";
import { DEVELOPMENT_ACCOUNTS } from "./keys";

test("eth_sendTransaction and roundtable_heal stop waiting for a block when a new fault is injected into the devnet", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const [holds, from] = [createHolds(), parseAddress(DEVELOPMENT_ACCOUNTS[0].address, "from")];
  const accounts = [{ address: from, balance: String(10n ** 20n) }];
  const server = await createTestServer({ accounts }, { extend: developmentNode("quiet", () => undefined, holds) });
  const sent = server.call("eth_sendTransaction", { from, to: from });
  await vi.waitUntil(() => server.table.mempool.length > 0, 30_000);
  const healed = server.call("roundtable_heal");
  setHolds(holds, { parties: {}, named: [], isLate: true });
  await vi.advanceTimersByTimeAsync(200);
  expect(await server.call("eth_getTransactionByHash", await sent)).toMatchObject({ blockNumber: null });
  expect(await healed).toBe(true);
});
