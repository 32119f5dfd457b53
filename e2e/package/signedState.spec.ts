/**
 * E17 to E19 from the installed package. The tests continue one table of four validators that prune. One of them, Mallory,
 * serves false pieces throughout, and later withholds her state votes.
 */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect as expectBriefly, test } from "@playwright/test";
import { createNetwork } from "@/e2e/helpers/actors";
import { overHttp, type Rpc, rpcOf } from "@/e2e/helpers/ethereumNodes";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import { present } from "@/lib/base/assert";
import { responds, textOf } from "@/tools/harness/process";
import { openWorkspace, type Workspace } from "@/tools/harness/workspace";
import type { Misdeeds } from "./dishonest.program";
import { FALSE_BALANCE, openFalsifyingProxy } from "./falsifyingProxy";
import { CHAIN_ID, foundTable, type Member, type PruningTable, WINDOW } from "./pruningTable";

const expect = expectBriefly.configure({ timeout: 90_000 });
const PAYEE = `0x${"77".repeat(20)}` as const;

let workspace: Workspace;
let table: PruningTable;
let gateway: Awaited<ReturnType<PruningTable["gateway"]>>;
let mallory: Member;
let seats: Member[] = [];
let traffic: NodeJS.Timeout;
/** Each payment is one wei. */
let payments = 0;

test.describe.configure({ mode: "serial", timeout: 600_000 });
test.beforeAll(async ({ baseURL }) => {
  test.setTimeout(600_000);
  workspace = openWorkspace("signed-state");
  const honest = ["ada", "ben", "cleo"];
  table = await foundTable(workspace, baseURL ?? "", [...honest, "mallory"]);
  mallory = await table.validator("mallory", "e2e/package/dishonest.program.ts");
  seats = [...(await Promise.all(honest.map((name) => table.validator(name)))), mallory];
  // An idle table would sign only one state a minute.
  traffic = setInterval(() => say(1), 1_000);
  for (const seat of seats) await expectReady(seat);
  gateway = await table.gateway();
});
test.afterEach(() => {
  const info = test.info();
  if (info.status === "passed") return;
  for (const { name, out } of [...seats, { name: "gateway", out: gateway.out }])
    writeFileSync(info.outputPath(`${name}.log`), textOf(out));
});
test.afterAll(async () => {
  clearInterval(traffic);
  await table?.server.stop();
  await workspace.close();
});

test("after all validators prune, a new gateway and tab sync although a peer forges snapshot chunks", async ({
  context,
}) => {
  const early = await pay();
  const { tableHeight } = await certificateFor(early);
  say(3 * WINDOW);
  for (const { of, name } of seats)
    await expect.poll(() => of("history").at(-1)?.first ?? 0, `${name} prunes`).toBeGreaterThan(Number(tableHeight));
  const last = await pay();
  await certificateFor(last);

  await gateway.end("SIGKILL");
  rmSync(join(workspace.folder, "gateway"), { recursive: true });
  expect((await mallory.ask<Misdeeds>("report")).liedTo).toEqual([]);
  gateway = await table.gateway();
  await gateway.until("a snapshot", () => gateway.of("snapshot-loaded").length);
  expect((await mallory.ask<Misdeeds>("report")).liedTo, "Mallory has lied to the gateway").not.toEqual([]);

  const network = createNetwork(context, table.server.origin);
  const tab = rpcOf(await network.tab(table.roomCode, `?watch#${table.networkId}`));
  for (const node of [rpc, tab])
    await expect.poll(() => node("eth_getBalance", [PAYEE, "latest"]).then(Number, String)).toBe(payments);
  const { blockNumber, blockHash } = await certificateFor(await pay());
  for (const node of [rpc, tab])
    await expect
      .poll(() => node("eth_getBlockByNumber", [blockNumber, false]).catch(failure))
      .toMatchObject({ hash: blockHash });
  await expect(rpc("eth_getBlockByNumber", [early, false])).rejects.toMatchObject({ code: 4444 });
  expect(network.mishaps, "errors in the tab's console").toEqual([]);
});

test("behind a proxy that falsifies balances, the verifying transport throws", async () => {
  await expectVerifiedBalance();
  const proxy = await openFalsifyingProxy(gateway.origin);
  const read = await table.readBalance(proxy.origin, PAYEE).finally(proxy.close);
  expect(read).toEqual({ plain: `${FALSE_BALANCE}`, verified: { thrown: "not-proven" } });
});

test("a quorum keeps signing the Ethereum state while all four validators are replaced and one withholds its signatures", async () => {
  await mallory.ask("withhold");
  for (const [seat, name] of ["eve", "fay", "gus", "hal"].entries()) {
    expect(await signersOfNewState()).toEqual(keysOf(seats.filter((each) => each !== mallory)));
    expect((await mallory.ask<Misdeeds>("report")).withheld).toBeGreaterThan(seat);
    await replace(seat, await table.validator(name));
  }
  expect(keysOf(seats)).toEqual(expect.arrayContaining(await signersOfNewState()));
  await expectVerifiedBalance();
  const warnings = [...seats, gateway].flatMap(({ of }) => of("warning"));
  expect(warnings.filter(({ code }) => /^(state|executor|certificates)-/.test(code))).toEqual([]);
});

/** As in docs/extras/validators.md. The leaver is killed as soon as it has lost its seat. */
async function replace(seat: number, newcomer: Member): Promise<void> {
  const leaver = present(seats[seat], "the leaver");
  await expectReady(newcomer);
  expect(newcomer.of("snapshot-loaded")).not.toEqual([]);
  for (const { name } of seats.filter((each) => each !== leaver))
    await expect
      .poll(() => table.run(`seats vouch ${newcomer.identity} --seat ${seat} --data ${name}`))
      .toMatchObject({ code: 0 });
  await newcomer.until("its seat", () => newcomer.of("validators").at(-1)?.seat === seat);
  seats[seat] = newcomer;
  await leaver.end("SIGKILL");
  await newcomer.until("its first vote", () => newcomer.of("mode").at(-1)?.mode === "validating");
  await expectReady(newcomer);
}

const expectReady = ({ until, name, origin }: Member) => until(`/ready of ${name}`, () => responds(`${origin}/ready`));
const keysOf = (members: readonly Member[]): string[] => members.map(({ signingKey }) => signingKey).toSorted();
const signersOfNewState = async (): Promise<string[]> => (await certificateFor(await pay())).signers.toSorted();
const failure = (fault: unknown) => ({ failure: String(fault) });

async function expectVerifiedBalance(): Promise<void> {
  expect(await table.readBalance(gateway.origin, PAYEE)).toEqual({ plain: `${payments}`, verified: `${payments}` });
}

let lines = 0;
function say(count: number): void {
  for (let line = 0; line < count; line++) seats[0]?.say(`line ${lines++}`);
}

const rpc: Rpc = (method, params) => overHttp(`${gateway.origin}/api/v1/tables/${table.roomCode}/rpc`)(method, params);

/** Resolves to the number of the payment's block. */
async function pay(): Promise<string> {
  const { signer, address } = ACCOUNTS[0];
  const nonce = () => rpc("eth_getTransactionCount", [address, "latest"]).then(Number, String);
  await gateway.until("the newest state", async () => (await nonce()) === payments);
  const fees = { gas: 21_000n, maxFeePerGas: 10n ** 10n, maxPriorityFeePerGas: 0n };
  const raw = await signer.signTransaction({ chainId: CHAIN_ID, to: PAYEE, nonce: payments++, value: 1n, ...fees });
  const hash = await rpc("eth_sendRawTransaction", [raw]);
  const receipt = await gateway.until("a receipt", () => rpc("eth_getTransactionReceipt", [hash]).catch(() => null));
  return (receipt as { readonly blockNumber: string }).blockNumber;
}

type Certified = Record<"tableHeight" | "blockNumber" | "blockHash", string> & { readonly signers: string[] };

/** Waits until the gateway has a certificate for this block or a later one. */
const certificateFor = (blockNumber: string): Promise<Certified> =>
  gateway.until(`a certificate for block ${blockNumber}`, async () => {
    const found = (await rpc("roundtable_getCertificate").catch(() => null)) as Certified | null;
    return Number(found?.blockNumber) >= Number(blockNumber) ? found : null;
  });
