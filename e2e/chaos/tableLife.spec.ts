/**
 * A table's life by the manual, from the installed package and under load (P40 to P43). It starts from the folders that release
 * 1.1.0 has stored. If ROUNDTABLE_RELEASE names a checkout of the last release, two validators run that release during the first
 * amendments.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect as expectBriefly, test } from "@playwright/test";
import { overHttp } from "@/e2e/helpers/ethereumNodes";
import { restoreTable, STORED_TABLES } from "@/extras/gateway/testing/storedTables";
import { present } from "@/lib/base/assert";
import { freePorts } from "@/lib/network/testing/freePorts";
import { responds } from "@/tools/harness/process";
import { LAST_RELEASE } from "./olderRelease";
import { type Commands, type Installation, install, type Service } from "./operators";
import { PAYEE, startTraffic, type Traffic } from "./traffic";

const expect = expectBriefly.configure({ timeout: 120_000 });
const last = LAST_RELEASE || undefined;
/** The validators that are upgraded in two steps. A quorum needs one of them. */
const LAGGING = last === undefined ? [] : ["cleo", "dan"];
/** The stored table's `dedupWindow`. */
const WINDOW = 2_048;
const { roomCode, networkId, validators: FOUNDERS } = STORED_TABLES.firstRules;
const STORED_PAYMENTS = 2;
/** The stored table lists its submitters, so its clients need a key. */
const API_KEY = "key-for-the-stored-table";
const MULTICALL3 = "0xca11bde05977b3631167028862be2a173976ca11";

type Running = Service & { readonly origin: string; readonly commands: Commands };

let installed: Installation;
let traffic: Traffic;
const identities = new Map<string, string>();
/** The newest process and the port of each data folder. */
const current = new Map<string, Running>();
const ports = new Map<string, number>();
const started: (readonly [folder: string, service: Service])[] = [];
/** One from each stage, by its file's name. */
const receipts = new Map<string, string>();

test.afterEach(async () => {
  const info = test.info();
  for (const [at, [folder, service]] of info.status === "passed" ? [] : started.entries())
    writeFileSync(info.outputPath(`${folder}.${at}.log`), service.said());
  traffic?.abandon();
  await installed?.remove();
});

test("a table of release 1.1.0 is upgraded, amended and revived, and loses nothing", async () => {
  test.setTimeout(1_500_000);
  installed = await test.step("install", install);
  for (const [name, stage] of Object.entries(STAGES))
    await test.step(name, async () => {
      await stage();
      const submitted = await traffic.client.submit(name);
      receipts.set(`${name}.json`, (await traffic.client.waitForReceipt(submitted)).text);
    });
  await test.step("every accepted transaction is final once", expectAllFinalOnce);
  await test.step("a new gateway joins the pruned history", joinPruned);
  await test.step("every receipt verifies", verifyReceipts);
  expect(started.flatMap(([folder, service]) => faultsOf(service).map((error) => `${folder}: ${error}`))).toEqual([]);
});

function faultsOf(service: Service): readonly string[] {
  return service
    .of("warning")
    .map(({ code, detail }) => `${code}: ${detail}`)
    .filter((error) => /^(evidence|crash|blamed|state-|executor-)/.test(error));
}

const STAGES: Readonly<Record<string, () => Promise<void>>> = {
  async "open the folders of release 1.1.0"() {
    restoreTable("firstRules", installed.home);
    receipts.set("receipt.json", read(installed.home, "receipt.json"));
    for (const name of ["eve", "leaked"]) identities.set(name, (await must(`keys show ${name}.key`)).trim());
    identities.set("ben2", (await must("keys new ben2.key")).trim());
    const releaseOf = (name: string) => (last && LAGGING.includes(name) ? installed.release(last) : installed);
    await Promise.all(FOUNDERS.map(async (name) => ready(await validator(name, "", releaseOf(name)))));
    await gateway("gateway");
    // The disks of these validators survive.
    const lines = () => ["ada", "ben"].flatMap((name) => current.get(name) ?? []);
    traffic = startTraffic(clientOf("gateway"), rpc("gateway"), lines, STORED_PAYMENTS);
    await traffic.paid();
  },
  async "raise the gas limit"() {
    await byQuorum("amend --param evm.gasLimit=60000000");
    await traffic.paid();
    const newest = () => rpc("gateway")("eth_getBlockByNumber", ["latest", false]);
    await expect.poll(newest).toMatchObject({ gasLimit: `0x${(60_000_000).toString(16)}` });
  },
  async "turn sealing on"() {
    await byQuorum("amend --param sealedMax=256");
    await sealAndOpen("first sealed");
  },
  async "upgrade the lagging validators"() {
    for (const name of LAGGING) {
      await stop(name);
      await ready(await validator(name));
    }
  },
  async "switch to the second rules"() {
    await byQuorum("amend --param evm.rules=2");
    await expect.poll(() => rpc("gateway")("eth_getCode", [MULTICALL3, "latest"])).toMatch(/^0x60/);
    await certified("gateway");
  },
  async "revoke a submitter"() {
    const leaked = await validator("leaked", "--watch");
    await ready(leaked);
    leaked.submit("before the revocation");
    await expect.poll(() => leaked.of("accepted")).toHaveLength(1);
    await traffic.client.waitForReceipt(present(leaked.of("accepted")[0], "an accepted line"));
    await byQuorum(`amend --revoke-submitter ${identities.get("leaked")}`);
    await expect.poll(() => leaked.of("amended").at(-1)?.changes).toMatchObject([{ after: "not listed" }]);
    leaked.submit("after the revocation");
    await expect.poll(() => leaked.of("refused")).toMatchObject([{ code: "not-submitter" }]);
    await stop("leaked");
  },
  async "remove a dead member"() {
    await stop("eve", "SIGKILL");
    await byQuorum(`seats remove ${identities.get("eve")}`);
    expect(JSON.parse(await must("seats list --json --data dan")).seats).toHaveLength(4);
  },
  async "rotate a key while another validator fails"() {
    const ben2 = await validator("ben2", "--stand-in --name ben");
    for (const line of ["vouch KEY --seat 1 --data ada", "hand-over KEY --data ben"])
      await expect
        .poll(() => installed.run(`seats ${line.replace("KEY", identities.get("ben2") ?? "")}`.split(" ")))
        .toMatchObject({ code: 0 });
    const ada = at("ada");
    await ada.until("the change", () => ada.of("validators").length === 2);
    await stop("dan", "SIGKILL");
    const { from } = present(ada.of("validators").at(-1), "the change");
    await ada.until("blocks without Dan", () => (ada.of("block").at(-1)?.height ?? 0) > from + 8);
    expect(ben2.modes()).not.toContain("amnesiac");
    await stop("ben");
    await ready(await validator("dan"));
  },
  async "lose two disks and revive"() {
    const lost = ["cleo", "dan"];
    await Promise.all(lost.map((name) => stop(name, "SIGKILL")));
    for (const name of lost) rmSync(join(installed.home, name), { recursive: true });
    await Promise.all(lost.map((name) => validator(name)));
    await expect.poll(async () => (await fetch(`${at("ada").origin}/ready`)).text()).toContain("roundtable revive");
    const operators = ["ada", "ben2", ...lost];
    const said: string[] = [];
    for (const name of operators) said.push(await must(`revive --yes --data ${name}`));
    expect(said[0]).toContain("Lost stores: cleo, dan. Surviving stores: ada, ben.");
    expect(said.at(-1)).toContain("The table runs again");
    await Promise.all(operators.map((name) => ready(at(name))));
    await sealAndOpen("sealed after the revival");
    await certified("gateway");
  },
};

async function expectAllFinalOnce(): Promise<void> {
  const { client } = traffic;
  const revivedAt = present(at("ada").of("revived")[0], "the revival").height;
  const hasPruned = (name: string) => (at(name).of("history").at(-1)?.first ?? 0) > revivedAt;
  traffic.hurry();
  await expect.poll(() => ["ada", "ben2", "cleo", "dan"].filter((name) => !hasPruned(name))).toEqual([]);
  const throughGateway = await traffic.stop();
  const throughValidators = started.flatMap(([, service]) => service.of("accepted").map(({ id }) => id));
  expect(throughGateway.length).toBeGreaterThan(WINDOW);
  expect(throughValidators.length).toBeGreaterThan(100);
  const final: string[] = [];
  let from = 1;
  const missing = async (): Promise<string[]> => {
    for (let blocks = await client.getBlocks({ from }); blocks.length > 0; blocks = await client.getBlocks({ from })) {
      final.push(...blocks.flatMap(({ txIds }) => txIds));
      from += blocks.length;
    }
    const known = new Set(final);
    return [...throughGateway, ...throughValidators].filter((id) => !known.has(id));
  };
  await expect.poll(missing).toEqual([]);
  expect(new Set(final).size).toBe(final.length);
}

async function joinPruned(): Promise<void> {
  const balance = (name: string) => rpc(name)("eth_getBalance", [PAYEE, "latest"]).then(Number, String);
  await expect.poll(() => balance("gateway")).toBe(traffic.payments());
  // The first gateway would serve all blocks.
  await stop("gateway");
  const late = await gateway("late");
  await expect.poll(() => balance("late")).toBe(traffic.payments());
  expect(late.of("snapshot-loaded")).not.toEqual([]);
  await certified("late");
  const client = clientOf("late");
  const table = await client.getTable();
  expect(table).toMatchObject({ sealedMax: 256, evm: { rules: 2 } });
  expect(table.first).toBeGreaterThan(at("ada").of("revived")[0]?.height ?? Number.NaN);
  receipts.set("late.json", (await client.waitForReceipt(await client.submit("at the new gateway"))).text);
  await sealAndOpen("sealed at the new gateway", client);
}

async function verifyReceipts(): Promise<void> {
  for (const [name, text] of receipts) {
    writeFileSync(join(installed.home, name), text);
    for (const commands of last ? [installed, installed.release(last)] : [installed])
      expect(await commands.run(["verify", name, "--network", networkId]), name).toMatchObject({ code: 0 });
  }
}

const read = (...path: readonly string[]): string => readFileSync(join(...path), "utf8");
const at = (folder: string): Running => present(current.get(folder), `a process in ${folder}`);
const ready = ({ until, origin }: Running) => until(`${origin}/ready`, () => responds(`${origin}/ready`));
const rpc = (name: string) =>
  overHttp(`http://127.0.0.1:${ports.get(name)}/api/v1/tables/${roomCode}/rpc?key=${API_KEY}`);
const linkPath = (): string => `/r/${roomCode}#${networkId}`;

function clientOf(name: string) {
  const link = at(name).origin + linkPath();
  return installed.createClient({ url: link, table: link, key: API_KEY, timeoutMs: 300_000 });
}

async function must(line: string, commands: Commands = installed): Promise<string> {
  const { code, out, err } = await commands.run(line.split(" "));
  expect(code, `${line}\n${out}${err}`).toBe(0);
  return out;
}

/** Four of five operators run the command one after the other, each with the release of their validator. */
async function byQuorum(line: string): Promise<void> {
  for (const name of ["ada", "ben", "cleo"]) await must(`${line} --data ${name}`, at(name).commands);
  expect(await must(`${line} --wait --data dan`, at("dan").commands)).toContain("It has taken effect");
}

async function serve(folder: string, line: string, variable: string, commands: Commands): Promise<Running> {
  const port = ports.get(folder) ?? present((await freePorts(1))[0], "a port");
  const service = commands.start(`${line} --data ${folder}`.split(/ +/), {
    [variable]: `${port}`,
    API_KEYS: `app=${API_KEY}`,
  });
  ports.set(folder, port);
  started.push([folder, service]);
  current.set(folder, { ...service, origin: `http://127.0.0.1:${port}`, commands });
  return at(folder);
}

function validator(name: string, flags = "", commands: Commands = installed): Promise<Running> {
  const line = `validator --genesis table.json --key ${name}.key --json --stdin --keep ${WINDOW} --keep-for 0s ${flags}`;
  return serve(name, line, "METRICS_PORT", commands);
}

async function gateway(name: string): Promise<Running> {
  const line = `gateway --room ${installed.server.origin}${linkPath()} --key gateway.key`;
  const service = await serve(name, line, "GATEWAY_PORT", installed);
  await service.until("the gateway", () => responds(`${service.origin}/api/v1/ready?table=${roomCode}`));
  return service;
}

async function stop(folder: string, signal?: "SIGKILL"): Promise<void> {
  const service = at(folder);
  current.delete(folder);
  await service.stop(signal);
}

async function sealAndOpen(payload: string, client = traffic.client): Promise<void> {
  const opening = await client.waitForOpening(await client.submitSealed(payload, 7));
  expect(opening).toMatchObject({ type: "opened", payload: new TextEncoder().encode(payload) });
  receipts.set(`${payload}.json`, opening.receipt.text);
}

/** Waits until a state certificate covers the gateway's present Ethereum block. */
async function certified(name: string): Promise<void> {
  const latest = Number(await rpc(name)("eth_blockNumber"));
  const newest = async () =>
    (await rpc(name)("roundtable_getCertificate").catch(() => null)) as { blockNumber: string } | null;
  await expect.poll(async () => Number((await newest())?.blockNumber)).toBeGreaterThanOrEqual(latest);
}
