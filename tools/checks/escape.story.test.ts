/** The bridge's main story, on a devnet's practice L1. extras/bridge/cli/exits.system.test.ts has the other ways to fail. */
import { parseEther } from "viem";
import { expect, onTestFinished, test } from "vitest";
import { httpCall } from "@/extras/bridge/l1/call";
import { readStatus } from "@/extras/bridge/l1/read";
import { validatorsOf } from "@/extras/devnet/control";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { escapeBalance, freezePortal } from "@/extras/sdk/ethereum/viem";
import { present } from "@/lib/base/assert";
import { bridgeUser } from "@/tools/harness/bridgeUser";
import { startEvmDevnet } from "@/tools/harness/devnet";

const [ALICE, BOB] = DEVELOPMENT_ACCOUNTS;
const DEADLINE_SECONDS = 600;

test("B5: a user forces a payment through L1, and withdraws the remaining balance on L1 after the table stalls", async () => {
  const args = ["--evm", "--l1", "--l1-deadline", `${DEADLINE_SECONDS}`, "--no-webrtc"];
  const child = startEvmDevnet(args, { LOG_LEVEL: "warn" });
  onTestFinished(async () => void (await child.stop()));
  const devnet = await child.ready;
  const { portal, rpc } = devnet.l1;
  const l1 = httpCall(rpc);
  const alice = await bridgeUser(devnet, ALICE.privateKey);
  const payment = { to: BOB.address, value: parseEther("2") };

  const { blockNumber } = await alice.arrival(await alice.deposit(payment));
  expect(await alice.l2.getBalance(BOB)).toBe(parseEther("102"));
  await expect
    .poll(async () => (await readStatus(l1, portal))?.l2BlockNumber, { timeout: 120_000 })
    .toBeGreaterThanOrEqual(blockNumber);

  for (const validator of await validatorsOf(devnet)) await validator.pause();
  await alice.deposit(payment);
  await l1("evm_increaseTime", [DEADLINE_SECONDS + 1]);
  await l1("evm_mine");
  const where = { portalAddress: portal, l2Client: alice.l2 };
  await freezePortal(alice.l1, where);
  await expect.poll(() => readStatus(l1, portal)).toMatchObject({ frozen: true });

  const locked = await alice.l1.getBalance({ address: portal });
  await alice.l1.waitForTransactionReceipt({ hash: present(await escapeBalance(alice.l1, where), "the escape") });
  expect(locked - (await alice.l1.getBalance({ address: portal }))).toBe(parseEther("98"));
});
