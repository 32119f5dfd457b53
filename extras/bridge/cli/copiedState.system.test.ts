/** B5: on a pruned table, a gateway that starts after the freeze gets the state for escapes from a validator. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fromNumber } from "ox/Hex";
import { createClient, http } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { expect, onTestFinished, test } from "vitest";
import { httpCall } from "@/extras/bridge/l1/call";
import { readStatus } from "@/extras/bridge/l1/read";
import { startRelayer } from "@/extras/bridge/relayer/relayer";
import { deposit, finalization, proof, withdrawal, withdrawalsIn } from "@/extras/bridge/user/actions";
import { quantity, transact } from "@/extras/bridge/user/sender";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { escapeBalance, freezePortal } from "@/extras/sdk/ethereum/viem";
import { present } from "@/lib/base/assert";
import { programArgs } from "@/lib/cli/tools";
import { freePorts } from "@/lib/network/testing/freePorts";
import { startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { DEADLINE_SECONDS, ETHER, PATIENCE, type SettledTable, startSettledTable } from "@/tools/harness/settledTable";

const [RELAYER, ALICE] = DEVELOPMENT_ACCOUNTS;
const WINDOW = 1_024;
const PRUNING = {
  genesis: [`--param=dedupWindow=${WINDOW}`, "--param=maxBlockTxs=200"],
  validator: ["--keep=1", "--keep-for=0s"],
};

test("after `snapshot copy`, a new gateway of a pruned table proves an escape and a withdrawal", {
  tags: "long",
  timeout: 300_000,
}, async () => {
  const table = await startSettledTable(1, onTestFinished, PRUNING);
  const { l1, portal, workspace } = table;
  const validator = present(table.validators[0], "the validator");
  const client = createClient({ account: privateKeyToAccount(ALICE.privateKey), transport: http(table.l1Url) });
  const { sent, fee, block } = await settleAndPrune(table);
  await transact(l1, ALICE.privateKey, deposit(portal, { to: ALICE.address, value: 1n }));
  await l1("evm_increaseTime", [fromNumber(DEADLINE_SECONDS)]);
  await l1("evm_mine");
  await freezePortal(client, { portalAddress: portal });
  await expect.poll(table.bridge, PATIENCE).toMatchObject({ isFrozen: true });
  const { networkId } = await table.bridge();
  const link = `${table.link}#${networkId}`;
  await table.gateway.end("SIGKILL");

  const late = await openGateway(table, link, "late");
  await expect.poll(late.bridge, PATIENCE).toMatchObject({ isFrozen: true });
  const step = new RegExp(`pruned history unavailable; .*roundtable snapshot copy .* --block ${block}"`);
  await expect(escapeBalance(client, late.where)).rejects.toThrow(step);
  await expect(proof({ l1, l2: late.l2, portal }, sent)).rejects.toThrow(step);
  await expect(late.l2("eth_getProof", [ALICE.address, [], fromNumber(block)])).rejects.toMatchObject({ code: 4444 });
  await late.process.end();

  const data = join(workspace.folder, "escape");
  async function copy({ from = validator.folder, room = link, at = block, to = data }) {
    const args = ["copy", from, "--room", room, "--block", String(at), "--data", to];
    const program = [...programArgs("extras/gateway/commands/snapshot.ts"), ...args];
    const command = workspace.start(process.execPath, program, { stderr: "keep" });
    return `${await command.ended} ${[...command.out, ...command.err].join("\n")}`;
  }
  expect(await copy({})).toMatch(/^1 .*Stop that validator/);
  // Its newest blocks are then only in the write-ahead log.
  await validator.end("SIGKILL");
  const lateChain = join(workspace.folder, "late", table.roomCode, `evm-${networkId}.db`);
  const lateBytes = readFileSync(lateChain);
  expect(await copy({ room: `${table.link}#${"ab".repeat(32)}` })).toMatch(/^1 .*but --room names network abab/);
  expect(await copy({ room: table.link })).toMatch(/^64 .*whole link/);
  expect(await copy({ from: join(workspace.folder, "typo") })).toMatch(/^1 .*has no Ethereum chain/);
  expect(await copy({ to: join(workspace.folder, "late") })).toMatch(/^1 .*is not empty/);
  expect(await copy({ to: validator.folder })).toMatch(/^1 .*is not empty/);
  expect(readFileSync(lateChain).equals(lateBytes)).toBe(true);
  expect(existsSync(data)).toBe(false);
  expect(await copy({ at: 1_000 })).toMatch(/^1 .*but not of block 1000\./);
  // Like a validator that has joined after the last output, this node has only later states.
  expect(await copy({ from: dirname(lateChain) })).toMatch(`but not of block ${block}.`);
  expect(await copy({})).toMatch(/^0 Copied/);
  expect(readdirSync(join(data, table.roomCode))).toEqual([expect.stringMatching(/^evm-\w+\.db$/)]);

  const own = await openGateway(table, link, "escape");
  const proving = await own.process.until("a proof without a validator", () =>
    proof({ l1, l2: own.l2, portal }, sent).catch(() => null),
  );
  await transact(l1, ALICE.privateKey, proving);
  await transact(l1, ALICE.privateKey, finalization(portal, sent));
  table.startValidator(validator.name);
  // The gateway answers this once it has caught up with the validator, and must then still have the old state.
  await expect.poll(() => own.l2("eth_blockNumber"), PATIENCE).toBeTypeOf("string");
  const hash = await escapeBalance(client, own.where);
  await expect.poll(() => l1("eth_getTransactionReceipt", [hash])).toMatchObject({ status: "0x1" });
  // The last deposit waits for its refund.
  expect(await quantity(l1, "eth_getBalance", portal, "latest")).toBe(fee + 1n);
});

/** Alice's deposit and withdrawal reach the portal. The table then goes on without a relayer, until that block is pruned. */
async function settleAndPrune(table: SettledTable) {
  const { l1, l2, portal } = table;
  const relayer = startRelayer({ l1, l2, ...RELAYER, pollMs: 100, onStatus: () => {} });
  onTestFinished(relayer.close);
  await expect.poll(() => readStatus(l1, portal), PATIENCE).not.toBeNull();
  await transact(l1, ALICE.privateKey, deposit(portal, { to: ALICE.address, value: 10n * ETHER }));
  await expect.poll(() => quantity(l2, "eth_getBalance", ALICE.address, "latest"), PATIENCE).toBe(10n * ETHER);
  const receipt = await transact(l2, ALICE.privateKey, withdrawal({ to: ALICE.address, value: ETHER }));
  const sent = present(withdrawalsIn(receipt)[0], "the withdrawal");
  await expect.poll(() => proof(table, sent), PATIENCE).not.toBeNull();
  await relayer.close();
  const { outputNumber, l2BlockNumber } = present(await readStatus(l1, portal), "the portal");
  await expect.poll(table.bridge, PATIENCE).toMatchObject({ l1OutputNumber: outputNumber });

  await transact(l2, ALICE.privateKey, { to: RELAYER.address, value: 1n });
  const validator = present(table.validators[0], "the validator");
  const height = present(validator.of("block").at(-1), "a block").height;
  for (let line = 0; line < 3 * WINDOW; line++) validator.say(`line ${line}`);
  // The validator prunes only after the next state certificate.
  await expect.poll(() => validator.of("history").at(-1)?.first ?? 0, PATIENCE).toBeGreaterThan(height);
  return { sent, block: l2BlockNumber, fee: BigInt(receipt.gasUsed) * BigInt(receipt.effectiveGasPrice) };
}

async function openGateway({ workspace, roomCode, portal }: SettledTable, link: string, name: string) {
  const [port = 0] = await freePorts(1);
  const env = { ...UNSUPERVISED, GATEWAY_PORT: String(port) };
  const url = `http://127.0.0.1:${port}/api/v1/tables/${roomCode}/rpc`;
  const l2 = httpCall(url);
  return {
    process: startPeer(workspace, "gateway", name, ["--room", link, "--no-webrtc"], { env }),
    l2,
    bridge: () => l2("roundtable_getBridge") as ReturnType<SettledTable["bridge"]>,
    where: { portalAddress: portal, l2Client: createClient({ transport: http(url) }) },
  };
}
