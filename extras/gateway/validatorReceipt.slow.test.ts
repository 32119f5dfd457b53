/** P30: the receipts that a validator makes itself, checked by the light client. */
import { expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { verifyReceipt } from "@/lib/protocol/lightClient/receipt";
import { receiptOf } from "@/lib/validator/runtime/receipt";
import { createTestNetwork } from "@/lib/validator/runtime/testing/testNetwork";

test("the receipt of a transaction in a block that changes the validator set verifies", async () => {
  const network = await createTestNetwork(4, { awayMs: 0 }, 1);
  onTestFinished(network.stop);
  const { whole, messageVerifier, node } = present(network.hosts[4], "the newcomer").runner;
  for (const { runner } of network.hosts.slice(0, 4)) runner.vouch(present(node.signingKey, "its key"), 0);
  await network.until(() => node.core.seat === 0);
  const changing = await whole.block(node.table.from - 1);
  const receipt = await receiptOf(whole, messageVerifier, node, present(changing?.txIds[0], "the change"));
  const clock = (): number => 0;
  expect(await verifyReceipt(present(receipt, "a receipt"), createVerifier(), clock, () => undefined)).toBe(true);
});
