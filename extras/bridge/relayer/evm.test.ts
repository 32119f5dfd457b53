import { expect, test } from "vitest";
import { RpcRefusal } from "@/extras/bridge/l1/call";
import { checkEvm } from "./relayer";

/** An L1 that refuses its first calls. */
function refusing(count: number, code: number) {
  let calls = 0;
  return async (method: string) =>
    method === "eth_call" && calls++ < count ? Promise.reject(new RpcRefusal("refused", { code })) : "0x";
}

test.each([1, 3])(
  "the check of the L1's EVM version still passes if the endpoint refuses the first %i of the calls",
  async (count) => {
    await expect(checkEvm(refusing(count, -32_000))).resolves.toBeUndefined();
  },
);

test.each([-32_005, -32_002, 429])(
  "the check of the L1's EVM version rethrows a busy endpoint's error %i instead of calling the EVM unsupported",
  async (code) => {
    await expect(checkEvm(refusing(1, code))).rejects.toBeInstanceOf(RpcRefusal);
  },
);
