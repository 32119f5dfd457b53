import { expect, test } from "vitest";
import { RpcRefusal } from "@/lib/bridge/l1/call";
import { createDeployer } from "./deployer";

/** An L1 on which the keyless account has 1 wei, and which refuses the creation with this text. */
const refusing = (text: string) => async (method: string) =>
  method === "eth_getBalance" ? "0x1" : Promise.reject(new RpcRefusal(text, {}));

test("pays only what the keyless account lacks, and only if the L1 would take its transaction", async () => {
  expect(await createDeployer(refusing("insufficient funds for gas * price + value"))).toMatchObject({
    value: 10n ** 16n - 1n,
  });
  expect(await createDeployer(refusing("already known"))).toBeNull();
  await expect(
    createDeployer(refusing("only replay-protected (EIP-155) transactions allowed over RPC")),
  ).rejects.toMatchObject({
    reason: "no-deployer",
    message: expect.stringContaining("--rpc.allow-unprotected-txs"),
  });
});
