import { numberToHex, parseEther } from "viem";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { faucetRequest, GRANTS_MAX } from "@/extras/ethereum/chain/faucet";
import { ACCOUNTS, GENESIS_TIME_MS } from "@/extras/ethereum/chain/testing/testChain";
import { FUNDS_WAIT_MS } from "./limits";
import { createTestServer } from "./testing/testServer";

const { address, signer } = ACCOUNTS[0];
const METHOD = "roundtable_requestFunds";

beforeEach(() => void vi.useFakeTimers({ now: GENESIS_TIME_MS, toFake: ["setTimeout", "clearTimeout", "Date"] }));
afterEach(() => void vi.useRealTimers());

test("roundtable_requestFunds resolves when the funds have arrived, and then refuses the same address for a minute", async () => {
  const { call, table, order } = await createTestServer({ accounts: [] });
  const both = Promise.all([call(METHOD, address), call(METHOD, signer.address)]);
  order();
  const amount = numberToHex(parseEther("10"));
  expect(await both).toEqual(Array(2).fill({ amount, blockNumber: "0x1" }));
  expect(await call("eth_getBalance", address)).toBe(amount);
  expect(await call("eth_getBlockByNumber", "0x1")).toMatchObject({
    tableHeight: "0x1",
    withdrawals: [{ index: "0x0", validatorIndex: "0x0", address, amount: numberToHex(1e10) }],
  });
  await expect(call(METHOD, address)).rejects.toMatchObject({ code: -32005, data: { retryAfterSeconds: 60 } });
  expect(table.submissions).toEqual([1]);
});

test("roundtable_requestFunds reports the faucet's rate limit if requests from other nodes have used it up first", async () => {
  const { call, table, order } = await createTestServer();
  const asked = call(METHOD, address);
  const others = Array.from({ length: GRANTS_MAX }, (_, at) => faucetRequest(numberToHex(at, { size: 20 })));
  order([...others, ...table.mempool]);
  await expect(asked).rejects.toThrow("the faucet pays at most 256 addresses a minute; try again in 60 s");
});

test("roundtable_requestFunds fails if the table refuses the request, makes no blocks, or has no faucet", async () => {
  const { call, table } = await createTestServer();
  const late = expect(call(METHOD, address)).rejects.toMatchObject({ code: -32002 });
  await vi.advanceTimersByTimeAsync(FUNDS_WAIT_MS);
  await late;
  table.refusal = "pool-full: try again later";
  await expect(call(METHOD, address)).rejects.toThrow("the table refused the request: pool-full");
  await expect((await createTestServer({ faucet: false })).call(METHOD, address)).rejects.toThrow("has no faucet");
});
