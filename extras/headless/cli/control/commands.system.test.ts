/** P40 to P43 as operators use them: the commands `amend`, `seats` and `revive` on real validator processes. */
import { rmSync } from "node:fs";
import { afterAll, beforeEach, expect, test } from "vitest";
import { checkHealth } from "@/extras/headless/cli/health";
import { present } from "@/lib/base/assert";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { scriptArgs } from "@/lib/cli/tools";
import { freePorts } from "@/lib/network/testing/freePorts";
import { type Peer, startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { responds, textOf } from "@/tools/harness/process";
import { openWorkspace, type Workspace } from "@/tools/harness/workspace";
import type { SeatsState } from "./seats";

const LONG = { timeout: 240_000 };
let workspace: Workspace;
const server = await serveSignaling(`Basic ${btoa("ada:lemons")}`);
const peers = new Map<string, Peer & { readonly port: string }>();
const identities = new Map<string, string>();
beforeEach(() => {
  workspace = openWorkspace("amend");
  return workspace.close;
});
afterAll(() => server.stop());

test(
  "operators amend a table, remove a dead validator, and give a seat to a node that had no read access",
  LONG,
  async () => {
    await found(["ada", "ben", "cleo", "dan", "eve"]);
    await at("eve").end("SIGKILL");
    const amend = "amend --param maxBlockTxs=77 --param readers=listed";
    expect(await must(`${amend} --dry-run --data ada`)).toMatch(
      /maxBlockTxs: 10000 -> 77\n.*any -> listed\n.*Warning/s,
    );
    expect(await run("amend --param roundMs=1 --data ada")).toMatchObject({
      code: 1,
      said: expect.stringMatching(/from 250 to/),
    });
    expect(await must("amend --data ben")).toMatch(/ maxBlockTxs=10000\n.*No amendment/s);
    expect(await must("amend --param maxBlockTxs=1 --data ada")).toMatch(/all but stop/);
    expect(await must("amend --param maxBlockTxs=10000 --data ada")).toMatch(
      /already has.*replaces your earlier request/s,
    );
    expect(await list("ada")).toMatchObject({ requests: [] });
    await must(`${amend} --data ada`);
    await at("ada").end("SIGKILL");
    await must(`${amend} --data ben`);
    await ready(await start("ada"));
    const listed = await must("seats list --data ben");
    expect(listed).toMatch(/ada {2}\(release \d.*Approved by ada, ben: 2 of the 4 needed/s);
    await must(`seats withdraw ${/^ {2}(\w+) .*expires/m.exec(listed)?.[1]} --data ben`);
    for (const name of ["cleo", "dan"]) await must(`${amend} --data ${name}`);
    expect(await list("cleo")).toMatchObject({
      params: { maxBlockTxs: "10000" },
      motions: [{ approvedBy: [0, 2, 3] }],
    });
    expect(await must(`${amend} --wait --data ben`)).toContain("It has taken effect");
    await at("ada").until("the log line", () => at("ada").of("amended").length);
    expect(at("ada").of("amended")[0]?.changes[0]).toEqual({ name: "maxBlockTxs", before: "10000", after: "77" });
    expect(await must(`${amend} --data ada`)).toContain("already has these values");

    const waiting = must(`seats remove ${identities.get("eve")} --wait --data ada`);
    for (const name of ["ben", "cleo", "dan"])
      expect(await must(`seats remove ${identities.get("eve")} --data ${name}`)).toContain("f stays 1");
    expect(await waiting).toContain("It has taken effect");
    expect(await must(`seats remove ${identities.get("eve")} --data ada`)).toContain("eve has no seat any more");
    // A removal renumbers the seats, so a late operator's number would name another validator.
    expect(await run("seats remove 3 --data ada")).toMatchObject({ code: 64 });
    expect(await must(`seats remove ${identities.get("dan")} --dry-run --data ada`)).toContain("f falls from 1 to 0");

    await createKey("fay");
    const fay = await start("fay", "--stand-in");
    await fay.until("its refusal", () => fay.of("warning").some(({ code }) => code === "not-reader"));
    expect(fay.of("block")).toEqual([]);
    for (const name of ["ada", "ben", "cleo"])
      await must(`seats vouch ${identities.get("fay")} --seat 3 --data ${name}`);
    await fay.until("its seat", () => fay.of("validators").at(-1)?.seat === 3);
  },
);

test.each([
  [
    "of four validators after one loses its disk and another stays offline",
    { names: ["gus", "hal", "ida", "jo"], lost: ["ida"], absent: ["jo"], isSafe: true },
  ],
  [
    "of three validators after two lose their disks",
    { names: ["kim", "lev", "max"], lost: ["kim", "lev"], absent: [], isSafe: true },
  ],
  ["whose only validator has lost its disk", { names: ["ned"], lost: ["ned"], absent: [], isSafe: false }],
])("`revive` restarts a table %s", LONG, async (_, table) => {
  const { names, lost, absent, isSafe } = table;
  await found(names);
  const [first = "", ...others] = names.filter((name) => !absent.some((it) => it === name));
  expect(await run(`revive --yes --data ${first}`)).toMatchObject({
    code: 1,
    said: expect.stringMatching(/^not-stuck/),
  });
  await Promise.all([...lost, ...absent].map((name) => at(name).end("SIGKILL")));
  for (const name of lost) {
    rmSync(at(name).folder, { recursive: true });
    await start(name);
  }
  const { port } = at(first);
  const ask = async (path: string) => (await fetch(`http://127.0.0.1:${port}${path}`)).text();
  await at(first).until("the log line", () => at(first).of("readiness").at(-1)?.reason === "stuck");
  const unused = String((await freePorts(1))[0]);
  const health = await checkHealth({ HOSTNAME: "127.0.0.1", PORT: unused, GATEWAY_PORT: unused, METRICS_PORT: port });
  for (const said of [await ask("/ready"), await must(`seats list --data ${first}`), health.ok && health.value])
    expect(said).toContain("roundtable revive");
  expect(await ask("/metrics")).toMatch(/^roundtable_validator_stuck 1$/m);

  // With no block left, a revival is a second founding.
  if (!isSafe) expect((await run(`revive --yes --data ${first}`)).said).toMatch(/^no-chain.*--accept-loss/);
  const flags = [...absent.map((name) => `--without ${identities.get(name)}`), ...(isSafe ? [] : ["--accept-loss"])];
  const revive = ["revive", ...flags].join(" ");
  const { height } = await list(first);
  const declined = await run(`${revive} --data ${first}`);
  expect(declined).toMatchObject({
    code: 1,
    said: expect.stringMatching(new RegExp(`from block ${height} .*Lost stores: ${lost[0]}.*--yes`, "s")),
  });
  expect(declined.said.includes("Warning")).toBe(!isSafe);
  let said = await must(`${revive} --yes --data ${first}`);
  if (others.length > 0) {
    expect(said).toContain(`Waiting for ${others.join(", ")}`);
    await at(first).end("SIGKILL");
    await start(first);
  }
  for (const name of others) said = await must(`${revive} --yes --data ${name}`);
  expect(said).toContain("The table runs again");
  for (const name of [first, ...others]) {
    await ready(at(name));
    expect(at(name).of("revived")).toMatchObject([{ height: (height ?? 0) + 1 }]);
  }
});

const at = (name: string) => present(peers.get(name), `the process of ${name}`);
const ready = (peer: ReturnType<typeof at>) =>
  peer.until("/ready", () => responds(`http://127.0.0.1:${peer.port}/ready`));
const list = async (name: string): Promise<SeatsState> => JSON.parse(await must(`seats list --json --data ${name}`));

async function createKey(name: string): Promise<void> {
  identities.set(name, (await must(`keys new ${name}.key`)).split("\n")[0] ?? "");
}

async function found(names: readonly string[]): Promise<void> {
  await Promise.all(names.map(createKey));
  const founders = names.map((name) => `--validator ${name}=${identities.get(name)}`);
  await must(`genesis table.json --preset fast ${founders.join(" ")}`);
  await Promise.all(names.map(async (name) => ready(await start(name))));
}

async function start(name: string, ...flags: readonly string[]) {
  const port = String((await freePorts(1))[0]);
  const files = [
    "--genesis",
    "table.json",
    "--key",
    `${name}.key`,
    "--server",
    server.url.replace("//", "//ada:lemons@"),
  ];
  const launch = { cwd: workspace.folder, env: { ...UNSUPERVISED, LOG_FORMAT: "json", METRICS_PORT: port } };
  const peer = { ...startPeer(workspace, "validator", name, [...files, ...flags], launch), port };
  peers.set(name, peer);
  await peer.until("its start", () => peer.of("joined").length);
  return peer;
}

async function run(line: string) {
  const [command = "", ...args] = line.split(" ");
  const launch = { cwd: workspace.folder, stderr: "keep" } as const;
  const { child, ended, out, err } = workspace.start(process.execPath, [...scriptArgs(command), ...args], launch);
  child.stdin?.end();
  return { code: await ended, said: textOf([...out, ...err]) };
}

async function must(line: string): Promise<string> {
  const { code, said } = await run(line);
  expect(code, `${line}\n${said}`).toBe(0);
  return said;
}
