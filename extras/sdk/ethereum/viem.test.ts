import { expect, test, vi } from "vitest";
import { sealedTransport } from "./viem";

test.each(["eth_sendPrivateTransaction", "eth_sendRawTransactionConditional", "eth_sendBundle", "eth_estimateGas"])(
  "sealedTransport refuses %s, which would reveal the transaction to the gateway",
  async (method) => {
    const fetch = vi.fn(async () => Response.json({ jsonrpc: "2.0", id: 0, result: "0x" }));
    vi.stubGlobal("fetch", fetch);
    const { request } = sealedTransport({ url: "http://127.0.0.1:1", table: "ab".repeat(32) })({});
    await expect(request({ method, params: ["0x02"] })).rejects.toThrow("would reveal the transaction");
    expect(fetch).not.toHaveBeenCalled();
  },
);
