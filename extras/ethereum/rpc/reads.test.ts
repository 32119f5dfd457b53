import { expect, test } from "vitest";
import { PROXY, STORE, serverWithContracts, setting, word } from "./testing/contracts";

test("eth_getStorageValues reads the slots of several accounts, at the newest block or an earlier block", async () => {
  const { call, include } = await serverWithContracts();
  await include({ to: STORE, data: setting(9) });
  const request = { [STORE]: [word(1), word(0)], [PROXY]: [word(0)] };
  expect(await call("eth_getStorageValues", request)).toEqual({ [STORE]: [word(0), word(9)], [PROXY]: [word(0)] });
  expect(await call("eth_getStorageValues", request, "0x1")).toMatchObject({ [STORE]: [word(0), word(7)] });
});

test.each([
  ["no slots", { [STORE]: [] }],
  ["too many slots in all", { [STORE]: Array(1024).fill(word(0)), [PROXY]: [word(0)] }],
  [
    "too many addresses",
    Object.fromEntries(Array.from({ length: 1025 }, (_, at) => [`0x${word(at).slice(-40)}`, at ? [] : [word(0)]])),
  ],
  ["a malformed address", { store: [word(0)] }],
  ["a slot outside a list", { [STORE]: word(0) }],
])("eth_getStorageValues with %s fails as invalid parameters", async (_, request) => {
  const { call } = await serverWithContracts();
  await expect(call("eth_getStorageValues", request)).rejects.toMatchObject({ code: -32602 });
});

test("eth_baseFee gives the base fee of the next block", async () => {
  const { call, chain, include } = await serverWithContracts();
  const announced = await call("eth_baseFee");
  await include({ to: STORE, data: setting(9) });
  expect(BigInt(announced)).toBe(chain.head().baseFeePerGas);
});
