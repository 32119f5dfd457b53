/** An archive that is ahead of its observer's store, as after a crash. */
import { expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { createArchiving, onFinal, startArchiving } from "./archiving";
import { startTestGateway } from "./testing/testGateway";

test("P24: the table halts if the observer finalizes another block than the archive has", async () => {
  const gateway = await startTestGateway();
  onTestFinished(gateway.close);
  await gateway.tell("/transactions?wait=final", { text: "pay ada 5" });
  const warnings: string[] = [];
  const restarted = createArchiving({
    observer: { ...gateway.table.observer, isRunning: () => false },
    archive: gateway.archive,
    isShared: false,
    wasHalted: false,
    warn: (code) => void warnings.push(code),
  });
  await startArchiving(restarted, gateway.network.sealed);
  restarted.certifier?.close();
  const archive = present(restarted.archive, "an archive");
  const { height } = archive.tip;
  const { blockId } = present((await archive.heads(height, 1))[0], "the last block");
  onFinal(restarted, { height, id: blockId });
  await archive.heads(height, 1);
  expect(restarted.isHalted).toBe(false);
  onFinal(restarted, { height, id: "00".repeat(32) });
  await expect.poll(() => [restarted.isHalted, warnings]).toEqual([true, ["halted"]]);
});
