import { expect, test } from "vitest";
import { RpcRefusal } from "@/lib/bridge/l1/call";
import { checkEvm } from "./evm";

/** An L1 that refuses its first calls. */
function refusing(count: number, code: number) {
  let calls = 0;
  return async (method: string) =>
    method === "eth_call" && calls++ < count ? Promise.reject(new RpcRefusal("refused", { code })) : "0x";
}

test.each([1, 3])("does not blame the EVM if the endpoint refuses %i calls in a row", async (count) => {
  await expect(checkEvm(refusing(count, -32_000))).resolves.toBeUndefined();
});

test.each([-32_005, -32_002, 429])("decides nothing while the endpoint is busy, with the code %i", async (code) => {
  await expect(checkEvm(refusing(1, code))).rejects.toBeInstanceOf(RpcRefusal);
});
