/**
 * The flow of docs/extras/validators.md from the installed package, under load (P36). The tests of the first group
 * continue one table, whose log passes its deduplication window several times.
 */
import { readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect as expectBriefly, test } from "@playwright/test";
import { freePorts } from "@/lib/network/testing/freePorts";
import { type Installation, install, type Service } from "./operators";

const expect = expectBriefly.configure({ timeout: 120_000 });
const WINDOW = 4_096;
const API_KEY = "made-up-for-this-test";
/** Too long for the path of a socket. */
const LONG = "long-".repeat(24);
const FOUNDERS = ["ada", "ben", "cleo", "dan"];
/** In each tick of the load, the gateway gets one batch, and the validators of Ada and Ben get one line each. */
const TICK_MS = 200;
const BATCH = 36;

let installed: Installation;
let ports: Record<"gateway" | "unlisted" | "metrics" | "unused", number>;
let stopLoad: () => Promise<string[]>;
const identities = new Map<string, string>();
/** The newest process of each data folder, with the means to start it again. */
const current = new Map<string, { readonly service: Service; restart(): Service }>();
const started: Service[] = [];

test.describe.configure({ mode: "serial" });
test.beforeAll(async () => {
  test.setTimeout(900_000);
  installed = await install();
  const [gateway = 0, unlisted = 0, metrics = 0, unused = 0] = await freePorts(4);
  ports = { gateway, unlisted, metrics, unused };
});
test.afterAll(() => installed.remove());

test("the only validator of a table rotates its key, and still votes after a restart", async () => {
  for (const name of ["old", "new"]) await createKey(name);
  await command("genesis", "small.json", "--validator", `old=${identities.get("old")}`, "--preset", "fast");
  validator("old", "--genesis", "small.json");
  validator("new", "--genesis", "small.json", "--stand-in");
  await vouch("old", "new");
  await command("seats", "hand-over", "--data", "old");
  await expect.poll(() => seatOf("new")).toBe(0);
  await stop("new");
  await votes(0, validator("new", "--genesis", "small.json"));
  await Promise.all(["old", "new"].map(stop));
});

test("four operators start a table from a genesis file, and a fifth validator is rejected", async () => {
  await Promise.all([...FOUNDERS, "eve", "gateway", "unlisted", LONG].map(createKey));
  const founders = FOUNDERS.flatMap((name) => ["--validator", `${name}=${identities.get(name)}`]);
  const rules = ["--submitter", identities.get("gateway") ?? "", "--param", `dedupWindow=${WINDOW}`];
  expect(await command("genesis", "table.json", ...founders, ...rules)).toMatchObject({ code: 0 });
  const early = ["ada", "ben", "cleo"].map((name) => validator(name));
  await expect.poll(() => early.map((it) => it.of("joined").length)).toEqual([1, 1, 1]);
  expect((await askAda("/ready")).status).toBe(503);

  const refused = await command("validator", ...filesOf("eve"), "--server", installed.server.origin);
  expect(refused).toMatchObject({ code: 1, err: expect.stringContaining("is not in the genesis file") });
  const stranger = start("stranger", ["validator", "--room", roomCode(), "--data", "stranger", "--stdin"]);
  await expect.poll(() => stranger.of("joined")).toMatchObject([{ seatKey: null }]);
  expect(stranger.of("warning")).toMatchObject([{ code: "room-full", detail: expect.stringContaining("reserved") }]);

  validator("dan");
  await expect.poll(() => Math.min(...FOUNDERS.map((name) => at(name).of("block").length))).toBeGreaterThan(2);
  expect(FOUNDERS.flatMap((name) => at(name).modes())).not.toContain("amnesiac");
  await expectAdaHealthy();
});

test("a gateway can submit transactions only if its key is on the table's allowlist", async () => {
  gateway("gateway");
  gateway("unlisted");
  stopLoad = load();
  await expect(clientOf("unlisted").submit("from an unlisted key")).rejects.toMatchObject({ code: "not-submitter" });
  at("stranger").submit("from an observer");
  await expect.poll(() => at("stranger").of("refused")).toMatchObject([{ code: "not-submitter" }]);
  await Promise.all(["unlisted", "stranger"].map(stop));
  await logReaches(BATCH);
});

test("a validator's crashed child process restarts with the encrypted key", async () => {
  process.kill(Number.parseInt(read("cleo", "lock"), 10), "SIGKILL");
  await expect.poll(() => at("cleo").warnings()).toContain("crash");
  await expect.poll(() => seatOf("cleo")).toBe(2);
});

test("a validator with a restored key and no data recovers and votes, after its peers have pruned", async () => {
  await logReaches(2 * WINDOW);
  await loseFolder("dan");
  const dan = validator("dan");
  await expect.poll(() => dan.modes()).toContain("amnesiac");
  await votes(3);
});

test("three operators give a stopped validator's seat to a newcomer", async () => {
  await stop("dan");
  const eve = validator("eve", "--watch");
  await expect.poll(() => eve.of("block").length).toBeGreaterThan(0);
  expect(eve.of("block")[0]?.logSize, "the newcomer skips the start of the log").toBeGreaterThan(WINDOW / 2);
  expect((await command("seats", "stand-in", "--data", "eve")).code).toBe(0);
  for (const operator of ["ada", "ben", "cleo"]) await vouch(operator, "eve", "--seat", "3");
  await expect.poll(() => seatOf("eve")).toBe(3);
  await votes(3);
});

test("a validator that joined after genesis keeps its seat across a restart, and votes again after losing its data folder", async () => {
  await stop("eve");
  validator("eve", "--watch");
  await expect.poll(() => seatOf("eve")).toBe(3);
  await loseFolder("eve");
  const eve = validator("eve", "--stand-in");
  await expect.poll(() => eve.modes()).toContain("amnesiac");
  await votes(3);
});

test("an operator rotates a key, and the old key file stays as it was", async () => {
  const before = read("ben.key");
  validator(LONG, "--stand-in", "--name", "ben");
  await vouch("ada", LONG, "--seat", "1");
  await expect
    .poll(() => command("seats", "hand-over", identities.get(LONG) ?? "", "--data", "ben"))
    .toMatchObject({ code: 0 });
  await expect.poll(() => seatOf(LONG)).toBe(1);
  await votes(1);
  expect(read("ben.key")).toBe(before);
  expect((await command("seats", "stand-in", "--data", "ben")).err).toContain("this key has lost its seat");
  await stop("ben");
});

for (const signal of ["SIGKILL", "SIGTERM"] as const)
  test(`all processes restart after ${signal} while the web server is off`, async () => {
    await installed.server.stop();
    const all = [...current.values()];
    expect(all).toHaveLength(5);
    const before = logSize();
    await Promise.all(all.map(({ service }) => service.stop(signal)));
    for (const { restart } of all) restart();
    await logReaches(before + WINDOW / 2);
    for (const seat of [0, 1, 2, 3]) await votes(seat);
    await expectAdaHealthy();
  });

test("the gateway's archive has every accepted transaction exactly once", async () => {
  const throughGateway = await stopLoad();
  const throughValidators = started.flatMap((it) => it.of("accepted").map(({ id }) => id));
  expect(throughGateway.length).toBeGreaterThan(3 * WINDOW);
  expect(throughValidators.length).toBeGreaterThan(100);
  const client = clientOf("gateway");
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
  expect(await client.submit("batch 0, entry 0"), "a repeat from below the window").toMatchObject({ duplicate: true });
  expect(started.flatMap((it) => it.warnings())).not.toContain("evidence");
  expectNoSecretIn("ada");
});

const command = (...args: readonly string[]) => installed.run(args);
const read = (...path: readonly string[]): string => readFileSync(join(installed.home, ...path), "utf8");
const roomCode = (): string => JSON.parse(read("table.json")).roomCode;
const tablePath = (): string => `/r/${roomCode()}#${JSON.parse(read("table.json")).networkId}`;
const filesOf = (name: string): string[] => ["--genesis", "table.json", "--key", `${name}.key`, "--data", name];

async function createKey(name: string): Promise<void> {
  const { out } = await command("keys", "new", `${name}.key`, ...(name === "cleo" ? ["--encrypt"] : []));
  identities.set(name, out.trim());
}

function start(folder: string, args: readonly string[], variables: Record<string, string> = {}): Service {
  const service = installed.start(args, variables);
  current.set(folder, { service, restart: () => start(folder, args, variables) });
  started.push(service);
  return service;
}

function validator(name: string, ...flags: readonly string[]): Service {
  const args = [
    "validator",
    ...filesOf(name),
    "--keep",
    `${WINDOW}`,
    "--keep-for",
    "0s",
    "--json",
    "--stdin",
    ...flags,
  ];
  return start(name, args, name === "ada" ? { METRICS_PORT: `${ports.metrics}` } : {});
}

function gateway(name: "gateway" | "unlisted"): void {
  const args = ["gateway", "--room", installed.server.origin + tablePath(), "--key", `${name}.key`, "--data", name];
  start(name, args, { GATEWAY_PORT: `${ports[name]}`, API_KEYS: `app=${API_KEY}` });
}

function clientOf(name: "gateway" | "unlisted") {
  const link = `http://127.0.0.1:${ports[name]}${tablePath()}`;
  return installed.createClient({ url: link, table: link, key: API_KEY, timeoutMs: 120_000 });
}

function at(folder: string): Service {
  const service = current.get(folder)?.service;
  if (service === undefined) throw new Error(`no process runs in ${folder}`);
  return service;
}

async function stop(folder: string): Promise<void> {
  const service = at(folder);
  current.delete(folder);
  await service.stop();
}

async function loseFolder(folder: string): Promise<void> {
  await stop(folder);
  rmSync(join(installed.home, folder), { recursive: true });
}

/** The returned function stops the load, and resolves to the IDs that the gateway has accepted. */
function load(): () => Promise<string[]> {
  const client = clientOf("gateway");
  const accepted: string[] = [];
  let isRunning = true;
  const done = (async () => {
    for (let tick = 0; isRunning; tick++) {
      for (const name of ["ada", "ben"]) current.get(name)?.service.submit(`line ${tick} of ${name}`);
      const batch = Array.from({ length: BATCH }, (_, entry) => `batch ${tick}, entry ${entry}`);
      const [results] = await Promise.all([client.submitBatch(batch), setTimeout(TICK_MS)]);
      expect(results.filter((result) => !("id" in result))).toEqual([]);
      accepted.push(...results.flatMap((result) => ("id" in result ? result.id : [])));
    }
  })();
  return async () => {
    isRunning = false;
    await done;
    return accepted;
  };
}

const logSize = (): number => at("ada").of("block").at(-1)?.logSize ?? 0;
const logReaches = (size: number): Promise<void> => expect.poll(logSize).toBeGreaterThanOrEqual(size);

const seatOf = async (folder: string): Promise<unknown> =>
  JSON.parse((await command("seats", "list", "--data", folder, "--json")).out).self?.seat;

/** A validator can vouch only after the newcomer's request has arrived. */
const vouch = (operator: string, newcomer: string, ...flags: readonly string[]): Promise<void> =>
  expect
    .poll(() => command("seats", "vouch", identities.get(newcomer) ?? "", "--data", operator, ...flags))
    .toMatchObject({ code: 0 });

/** Waits until the witness finalizes a new block with a vote of this seat. */
function votes(seat: number, witness = at("ada")): Promise<void> {
  const seen = witness.of("block").length;
  const signers = () => witness.of("block").flatMap((block, index) => (index < seen ? [] : (block.signers ?? [])));
  return expect.poll(signers).toContain(seat);
}

const askAda = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${ports.metrics}${path}`);

async function expectAdaHealthy(): Promise<void> {
  await expect.poll(async () => (await askAda("/ready")).status).toBe(200);
  await expect
    .poll(async () => (await askAda("/metrics")).text())
    .toMatch(/^roundtable_validator_connected_seats.* 4$/m);
  const variables = { PORT: `${ports.unused}`, GATEWAY_PORT: `${ports.unused}`, METRICS_PORT: `${ports.metrics}` };
  expect(await installed.run(["health"], variables)).toMatchObject({ code: 0 });
}

function expectNoSecretIn(name: string): void {
  const { secret } = JSON.parse(read(`${name}.key`));
  const paths = readdirSync(join(installed.home, name)).map((file) => join(installed.home, name, file));
  const stored = Buffer.concat(paths.filter((path) => statSync(path).isFile()).map((path) => readFileSync(path)));
  for (const half of [secret.slice(0, 64), secret.slice(64)])
    expect([stored.includes(half), stored.includes(Buffer.from(half, "hex"))]).toEqual([false, false]);
}
