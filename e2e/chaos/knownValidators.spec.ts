/** The flow of docs/guides/known-validators.md with real processes and no browser (P36). */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect as expectBriefly, test } from "@playwright/test";
import { type SignalingServer, serveSignaling } from "@/lib/cli/testing/signalingServer";
import { programArgs } from "@/lib/cli/tools";
import type { HeadlessEvent } from "@/lib/validator/headless/events";

const expect = expectBriefly.configure({ timeout: 120_000 });
const ENV = { ...process.env, ROUNDTABLE_PASSPHRASE: "correct horse" };
/** Too long for the path of a socket. */
const LONG = "long-".repeat(24);

let home: string;
let server: SignalingServer;
const running: ChildProcess[] = [];
const identities = new Map<string, string>();

test.beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), "roundtable-known-"));
  server = await serveSignaling(`Basic ${btoa("a:b")}`);
});
test.afterAll(() => {
  for (const child of running) child.kill("SIGKILL");
  server.stop();
  rmSync(home, { recursive: true, force: true, maxRetries: 10 });
});

test("four operators found a table, restore a key, replace a dead member and rotate a key under load", async () => {
  test.setTimeout(600_000);
  await writeFiles();
  const [ada, ben, cleo] = [start("ada"), start("ben"), start("cleo")];
  await expect.poll(() => [ada, ben, cleo].map((it) => it.of("joined").length)).toEqual([1, 1, 1]);

  await test.step("a key that is not in the genesis is refused", async () => {
    const refused = await command("validator", "--genesis", "table.json", "--key", "eve.key", "--data", "eve");
    expect(refused).toMatchObject({ code: 1, err: expect.stringContaining("is not in the genesis file") });
  });
  await test.step("a validator with keys of its own does not get the seat that is still free", async () => {
    const { roomCode } = JSON.parse(readFileSync(join(home, "table.json"), "utf8"));
    const stranger = start("stranger", "--genesis", "", "--key", "", "--room", roomCode);
    await expect.poll(() => stranger.of("joined")).toMatchObject([{ seatKey: null }]);
    expect(stranger.of("warning")).toMatchObject([{ code: "room-full", detail: expect.stringContaining("reserved") }]);
    await stranger.stop();
  });
  let dan = start("dan");
  await expect.poll(() => Math.min(...[ada, ben, cleo, dan].map((it) => it.of("block").length))).toBeGreaterThan(2);
  expect([ada, ben, cleo, dan].flatMap((it) => it.modes())).not.toContain("amnesiac");
  const stopLoad = load([ada, ben]);

  await test.step("a crashed child restarts with the encrypted key", async () => {
    process.kill(Number.parseInt(readFileSync(join(home, "cleo", "lock"), "utf8"), 10), "SIGKILL");
    await expect.poll(() => cleo.of("warning").map(({ code }) => code)).toContain("crash");
    await expect.poll(() => seatOf("cleo")).toBe(2);
  });

  await test.step("a restored key with an empty folder takes the lost-memory path", async () => {
    await dan.stop();
    rmSync(join(home, "dan"), { recursive: true });
    dan = start("dan");
    await expect.poll(() => dan.modes()).toContain("amnesiac");
    await votes(3, ada);
  });

  await dan.stop();
  let eve = start("eve", "--watch");
  await test.step("three operators give a dead member's seat to a newcomer", async () => {
    await expect.poll(() => eve.of("block").length).toBeGreaterThan(0);
    expect((await command("seats", "stand-in", "--data", "eve")).code).toBe(0);
    for (const operator of ["ada", "ben", "cleo"]) await vouch(operator, "eve", "--seat", "3");
    await expect.poll(() => seatOf("eve")).toBe(3);
    await votes(3, ada);
  });

  await test.step("the newcomer restarts with the same command line, and survives the loss of its folder", async () => {
    await eve.stop();
    eve = start("eve", "--watch");
    await expect.poll(() => seatOf("eve")).toBe(3);
    await eve.stop();
    rmSync(join(home, "eve"), { recursive: true });
    eve = start("eve", "--stand-in");
    await expect.poll(() => eve.modes()).toContain("amnesiac");
    await votes(3, ada);
  });

  await test.step("an operator rotates a key, and the old key file stays as it was", async () => {
    const before = readFileSync(join(home, "ben.key"), "utf8");
    start(LONG, "--stand-in", "--name", "ben");
    for (const operator of ["ada", "ben"]) await vouch(operator, LONG);
    expect((await command("seats", "hand-over", "--data", "ben")).code).toBe(0);
    await expect.poll(() => seatOf(LONG)).toBe(1);
    await votes(1, ada);
    expect(readFileSync(join(home, "ben.key"), "utf8")).toBe(before);
    expect((await command("seats", "stand-in", "--data", "ben")).err).toContain("this key has lost its seat");
  });

  const lines = stopLoad();
  const accepted = () => [ada, ben].flatMap((it) => it.of("accepted").map(({ id }) => id));
  await expect.poll(() => accepted().length + ada.of("refused").length + ben.of("refused").length).toBe(lines);
  const final = () => ada.of("block").flatMap(({ txIds }) => txIds);
  await expect.poll(() => accepted().filter((id) => !final().includes(id))).toEqual([]);
  expect(accepted().length).toBeGreaterThan(20);
  expect(new Set(final()).size).toBe(final().length);
  expect(ada.of("warning").map(({ code }) => code)).not.toContain("evidence");
  expectNoSecretIn("ada");
});

test("the only validator of a table rotates its key, although the table is too small for lost memory", async () => {
  for (const name of ["old", "new"]) identities.set(name, (await command("keys", "new", `${name}.key`)).out.trim());
  await command("genesis", "small.json", "--validator", `old=${identities.get("old")}`, "--preset", "fast");
  start("old", "--genesis", "small.json");
  const successor = start("new", "--genesis", "small.json", "--stand-in");
  await vouch("old", "new");
  await command("seats", "hand-over", "--data", "old");
  await expect.poll(() => seatOf("new")).toBe(0);
  await successor.stop();
  await votes(0, start("new", "--genesis", "small.json"));
});

async function writeFiles(): Promise<void> {
  for (const name of ["ada", "ben", "cleo", "dan", "eve", "gateway", LONG]) {
    const { out } = await command("keys", "new", `${name}.key`, ...(name === "cleo" ? ["--encrypt"] : []));
    identities.set(name, out.trim());
  }
  const founders = ["ada", "ben", "cleo", "dan"].flatMap((name) => ["--validator", `${name}=${identities.get(name)}`]);
  expect(
    await command("genesis", "table.json", ...founders, "--submitter", identities.get("gateway") ?? ""),
  ).toMatchObject({ code: 0 });
}

function command(name: string, ...args: readonly string[]): Promise<{ code: unknown; out: string; err: string }> {
  const program = [...programArgs(`lib/cli/commands/${name}.ts`), ...args];
  return new Promise((done) =>
    execFile(process.execPath, program, { cwd: home, env: ENV }, (fault, out, err) =>
      done({ code: fault?.code ?? 0, out, err }),
    ),
  );
}

type Validator = ReturnType<typeof start>;

function start(name: string, ...flags: readonly string[]) {
  const files = ["--genesis", "table.json", "--key", `${name}.key`, "--data", name];
  const args = [...files, "--server", server.url.replace("//", "//a:b@"), "--json", "--stdin", ...flags];
  const child = spawn(process.execPath, [...programArgs("lib/cli/commands/validator.ts"), ...args], {
    cwd: home,
    env: ENV,
    stdio: ["pipe", "pipe", "inherit"],
  });
  running.push(child);
  const events: HeadlessEvent[] = [];
  createInterface({ input: child.stdout }).on("line", (line) => events.push(JSON.parse(line)));
  const of = <T extends HeadlessEvent["event"]>(type: T) =>
    events.filter((event): event is Extract<HeadlessEvent, { event: T }> => event.event === type);
  return {
    of,
    modes: () => of("mode").map(({ mode }) => mode),
    submit: (line: string) => child.stdin.write(`${line}\n`),
    async stop() {
      child.kill("SIGTERM");
      await once(child, "close");
    },
  };
}

/** Slow enough that a block's event lists all its transactions. The returned function stops and counts the lines. */
function load(validators: readonly Validator[]): () => number {
  let lines = 0;
  const timer = setInterval(() => {
    for (const { submit } of validators) submit(`pay ${lines++}`);
  }, 1_000).unref();
  return () => {
    clearInterval(timer);
    return lines;
  };
}

const seatOf = async (folder: string): Promise<unknown> =>
  JSON.parse((await command("seats", "list", "--data", folder, "--json")).out).self?.seat;

/** A validator can vouch only after the newcomer's request has arrived. */
const vouch = (operator: string, newcomer: string, ...flags: readonly string[]): Promise<void> =>
  expect
    .poll(() => command("seats", "vouch", identities.get(newcomer) ?? "", "--data", operator, ...flags))
    .toMatchObject({ code: 0 });

/** Waits until the witness finalizes a new block with a vote of this seat. */
function votes(seat: number, witness: Validator): Promise<void> {
  const seen = witness.of("block").length;
  const signers = () => witness.of("block").flatMap((block, at) => (at < seen ? [] : (block.signers ?? [])));
  return expect.poll(signers).toContain(seat);
}

function expectNoSecretIn(name: string): void {
  const { secret } = JSON.parse(readFileSync(join(home, `${name}.key`), "utf8"));
  const paths = readdirSync(join(home, name)).map((file) => join(home, name, file));
  const stored = Buffer.concat(paths.filter((path) => statSync(path).isFile()).map((path) => readFileSync(path)));
  for (const half of [secret.slice(0, 64), secret.slice(64)])
    expect([stored.includes(half), stored.includes(Buffer.from(half, "hex"))]).toEqual([false, false]);
}
