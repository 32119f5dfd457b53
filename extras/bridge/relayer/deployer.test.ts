import { expect, test } from "vitest";
import { type Call, RpcRefusal } from "@/extras/bridge/l1/call";
import { createDeployer } from "./deployer";

/** Tries the creation on an L1 that refuses it with this text. The keyless account has 1 wei, and these nonces. */
function refused(text: string, { pending = "0x0", latest = "0x0", code = "0x" } = {}) {
  const l1: Call = async (method, [, block] = []) => {
    if (method === "eth_sendRawTransaction") throw new RpcRefusal(text, {});
    if (method === "eth_getTransactionCount") return block === "pending" ? pending : latest;
    return method === "eth_getCode" ? code : "0x1";
  };
  return createDeployer(l1, `0x${"4e".repeat(20)}`, 9);
}

test.each(["insufficient funds for gas * price + value", "InsufficientFunds", "Upfront cost exceeds account balance"])(
  "when creating the CREATE2 deployer fails with %j, the relayer sends the missing ether to the creating account",
  async (text) => expect(await refused(text)).toMatchObject({ value: 10n ** 16n - 1n }),
);

test.each([
  ["as already known", "already known", {}],
  ["while the creation is already pending", "rejected", { pending: "0x1" }],
  ["after the deployer has been created", "OldNonce", { pending: "0x1", latest: "0x1", code: "0x7f" }],
])(
  "the relayer reports no error if its transaction to create the CREATE2 deployer is refused %s",
  async (_, text, state) => {
    expect(await refused(text, state)).toBeNull();
  },
);

test.each([
  ["only replay-protected (EIP-155) transactions allowed over RPC", {}],
  ["unknown transaction type", {}],
  ["transaction underpriced", {}],
  ["nonce too low", { pending: "0x1", latest: "0x1" }],
])(
  "when creating the CREATE2 deployer fails with %j, the relayer pays nothing and reports the deployer as missing",
  async (text, state) => {
    await expect(refused(text, state)).rejects.toMatchObject({
      reason: "no-deployer",
      message: expect.stringContaining("--rpc.allow-unprotected-txs"),
    });
  },
);

test("the relayer does not fund the CREATE2 deployer's creation twice when a lagging L1 node has not seen the first payment", async () => {
  function behind(inBlock: Record<string, string>) {
    const l1: Call = async (method, [, block] = []) => {
      if (method === "eth_sendRawTransaction") throw new RpcRefusal("insufficient funds", {});
      return (block === "0x9" && inBlock[method]) || (method === "eth_getCode" ? "0x" : "0x0");
    };
    return createDeployer(l1, `0x${"4e".repeat(20)}`, 9);
  }
  await expect(behind({ eth_getBalance: `0x${(10n ** 16n).toString(16)}` })).rejects.toThrow("insufficient funds");
  expect(await behind({ eth_getCode: "0x7f" })).toBeNull();
});

test.each(["rate limit exceeded", "quota already used", "your balance of credits is empty"])(
  "when creating the CREATE2 deployer fails with the provider error %j, the relayer rethrows it and pays nothing",
  async (text) => {
    await expect(refused(text)).rejects.toBeInstanceOf(RpcRefusal);
  },
);
