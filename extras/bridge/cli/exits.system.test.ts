/** B5: however the bridge fails, all users leave, and the portal keeps exactly the L2's fees. */
import { fromNumber, type Hex } from "ox/Hex";
import { createClient, http } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { expect, onTestFinished, test } from "vitest";
import { httpCall } from "@/extras/bridge/l1/call";
import { readStatus } from "@/extras/bridge/l1/read";
import { startRelayer } from "@/extras/bridge/relayer/relayer";
import { deposit, finalization, proof, withdrawal, withdrawalsIn } from "@/extras/bridge/user/actions";
import { quantity, type Receipt, transact } from "@/extras/bridge/user/sender";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { escapeBalance, freezePortal, refundDeposits } from "@/extras/sdk/ethereum/viem";
import { present } from "@/lib/base/assert";
import {
  DEADLINE_SECONDS,
  ETHER,
  PATIENCE,
  type SettledTable,
  startAnvil,
  startSettledTable,
} from "@/tools/harness/settledTable";

const [RELAYER, ALICE, BOB, CAROL, THIEF] = DEVELOPMENT_ACCOUNTS;
type User = (typeof DEVELOPMENT_ACCOUNTS)[number];

const payIn = ({ l1, portal }: Pick<SettledTable, "l1" | "portal">, user: User, ether: bigint) =>
  transact(l1, user.privateKey, deposit(portal, { to: user.address, value: ether * ETHER }));

/** The thief withdraws ether that the real portal has never received, and the committee certifies that. */
async function spendUnbacked({ l2, bridge }: SettledTable): Promise<void> {
  await expect.poll(() => quantity(l2, "eth_getBalance", THIEF.address, "latest"), PATIENCE).toBe(100n * ETHER);
  const { blockNumber } = await transact(l2, THIEF.privateKey, withdrawal({ to: THIEF.address, value: 9n * ETHER }));
  await expect
    .poll(async () => (await bridge()).certified.at(-1)?.output.l2BlockNumber, PATIENCE)
    .toBe(Number(blockNumber));
}

/** Each failure, and what the relayer then reports. */
const FAILURES: readonly (readonly [string, string | undefined, (table: SettledTable) => Promise<void>])[] = [
  [
    "all validators are killed",
    undefined,
    async (table) => {
      await Promise.all(table.validators.map((each) => each.end("SIGKILL")));
      await table.gateway.end("SIGKILL");
      // Only the folder of a gateway is left.
      table.server.stop();
      table.startGateway();
      await expect.poll(table.bridge, PATIENCE).toMatchObject({ portal: table.portal });
    },
  ],
  [
    "an L1 endpoint reports a false deposit to the validators",
    "false-inbox",
    async (table) => {
      table.endpoint.target = await startAnvil(table.workspace, "--fork-url", table.l1Url, "--no-storage-caching");
      await payIn({ ...table, l1: httpCall(table.endpoint.target) }, THIEF, 100n);
      await spendUnbacked(table);
    },
  ],
  [
    "a deep L1 reorg drops a deposit and posted states",
    "false-inbox",
    async (table) => {
      const { l1, portal } = table;
      const snapshot = await l1("evm_snapshot");
      await payIn(table, THIEF, 100n);
      await spendUnbacked(table);
      const newest = (await table.bridge()).certified.at(-1)?.output.number;
      await expect.poll(async () => (await table.bridge()).l1OutputNumber, PATIENCE).toBe(newest);
      expect(await readStatus(l1, portal)).toMatchObject({ outputNumber: newest });
      await l1("evm_revert", [snapshot]);
      // B4: the seats' reports follow, so that nodes keep the state of the older output.
      const older = (await readStatus(l1, portal))?.outputNumber;
      await expect
        .poll(async () => (await table.bridge()).seats, PATIENCE)
        .toMatchObject(Array(4).fill({ outputNumber: older }));
    },
  ],
];

test.for(FAILURES)(
  "after %s, all users recover their ether on Layer 1",
  { tags: "long", timeout: 300_000 },
  async ([, reason, fail]) => {
    const table = await startSettledTable(4, onTestFinished);
    const { l1, l2, portal } = table;
    let error: string | undefined;
    const relayer = startRelayer({ l1, l2, ...RELAYER, pollMs: 100, onStatus: (now) => (error = now.error?.reason) });
    onTestFinished(relayer.close);
    await expect.poll(() => readStatus(l1, portal), PATIENCE).not.toBeNull();

    await payIn(table, ALICE, 10n);
    await payIn(table, BOB, 5n);
    await expect.poll(() => quantity(l2, "eth_getBalance", BOB.address, "latest"), PATIENCE).toBe(5n * ETHER);
    const paid = await transact(l2, ALICE.privateKey, { to: CAROL.address, value: 2n * ETHER });
    const withdrawn = await transact(l2, BOB.privateKey, withdrawal({ to: BOB.address, value: ETHER }));
    const sent = present(withdrawalsIn(withdrawn)[0], "the withdrawal");
    await expect.poll(() => proof(table, sent), PATIENCE).not.toBeNull();

    await fail(table);
    await payIn(table, CAROL, 3n);
    await payIn(table, CAROL, 4n);
    await expect.poll(() => error, PATIENCE).toBe(reason);
    const clientOf = ({ privateKey }: User) =>
      createClient({ account: privateKeyToAccount(privateKey), transport: http(table.l1Url) });
    const where = { portalAddress: portal, l2Client: createClient({ transport: http(table.l2Url) }) };
    await expect(freezePortal(clientOf(CAROL), where)).rejects.toThrow("no deposit is overdue");
    await expect(escapeBalance(clientOf(CAROL), where)).rejects.toThrow("not frozen");
    await l1("evm_increaseTime", [fromNumber(DEADLINE_SECONDS)]);
    await l1("evm_mine");
    await freezePortal(clientOf(CAROL), where);
    await expect.poll(() => error, PATIENCE).toBe("frozen");

    const locked = () => quantity(l1, "eth_getBalance", portal, "latest");
    await transact(l1, BOB.privateKey, present(await proof(table, sent), "a proof"));
    await transact(l1, BOB.privateKey, finalization(portal, sent));
    expect(await locked()).toBe(21n * ETHER);
    const leave = async (user: User) => {
      const before = await locked();
      const hashes = [await escapeBalance(clientOf(user), where), ...(await refundDeposits(clientOf(user), where))];
      const receiptOf = (hash: Hex) => l1("eth_getTransactionReceipt", [hash]);
      for (const hash of hashes) if (hash) await expect.poll(() => receiptOf(hash)).toMatchObject({ status: "0x1" });
      return before - (await locked());
    };
    expect(await leave(ALICE)).toBe(8n * ETHER - feeOf(paid));
    expect(await leave(BOB)).toBe(4n * ETHER - feeOf(withdrawn));
    expect(await leave(CAROL)).toBe(9n * ETHER);
    for (const user of [THIEF, ALICE, BOB, CAROL]) expect(await leave(user)).toBe(0n);
    expect(await locked()).toBe(feeOf(paid) + feeOf(withdrawn));
    expect(await locked()).toBeGreaterThan(0n);
  },
);

const feeOf = ({ gasUsed, effectiveGasPrice }: Receipt): bigint => BigInt(gasUsed) * BigInt(effectiveGasPrice);
