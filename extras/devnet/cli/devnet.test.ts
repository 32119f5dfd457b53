/** The parts of a devnet that need no processes. e2e/program/devnet.spec.ts runs the command. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { tableOf } from "@/extras/sdk/arguments";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { controlIn } from "@/lib/base/pasted";
import type { Result } from "@/lib/base/result";
import { readTable } from "@/lib/cli/tableOptions";
import { destinationOf } from "@/lib/page/state/joining/roomCode";
import { announcementOf, announcementText, exposureWarning } from "./announcement";
import { openDevnetFolder, validatorFolder } from "./folder";
import { keptText, readKept } from "./keptTable";
import { readEnvironment, readOptions } from "./options";

const taken = <T>(result: Result<T, string>): T => (result.ok ? result.value : expect.fail(result.error));
const KEPT = readFileSync(join(import.meta.dirname, "testing", "devnet.json"), "utf8");
const WITH_L1 = readFileSync(join(import.meta.dirname, "testing", "devnetWithL1.json"), "utf8");
const VERSION_2 = readFileSync(join(import.meta.dirname, "testing", "devnetVersion2.json"), "utf8");
const L1_URL = ["--evm", "--l1-url=http://127.0.0.1:8545"];
const table = taken(readKept(Buffer.from(KEPT)));

const home = suiteFolder();

function folderWith(text: string, validators = table.seats): string {
  const folder = mkdtempSync(join(home, "data-"));
  writeFileSync(join(folder, "devnet.json"), text);
  for (let at = 0; at < validators; at++) mkdirSync(validatorFolder(folder, at), { recursive: true });
  return folder;
}

describe("a devnet's folder", () => {
  test.each([
    ["no options", []],
    ["the options that created it", ["--seats=4", "--preset", "live"]],
  ])("resumes its table when opened with %s", async (_, args) => {
    const folder = taken(await openDevnetFolder(taken(readOptions(["--data", folderWith(KEPT), ...args]))));
    expect(folder.kept).toMatchObject({ code: "G7RGQPQ3", seats: 4, preset: "live" });
    await folder.close();
  });

  test("resumes a table with the preset steady", async () => {
    const path = folderWith(keptText({ ...table, preset: "steady" }));
    const folder = taken(await openDevnetFolder(taken(readOptions(["--data", path, "--preset", "steady"]))));
    expect(folder.kept?.preset).toBe("steady");
    await folder.close();
  });

  test("deletes the peer addresses of the last run when opened, because a copy of the devnet may use those ports", async () => {
    const path = folderWith(KEPT);
    const nodes = [validatorFolder(path, 3), join(path, "gateway", table.code)];
    for (const node of nodes) {
      mkdirSync(node, { recursive: true });
      for (const name of ["peers.json", "memory.json"]) writeFileSync(join(node, name), "{}");
    }
    await taken(await openDevnetFolder(taken(readOptions(["--data", path])))).close();
    expect(nodes.map((node) => readdirSync(node))).toEqual([["memory.json"], ["memory.json"]]);
  });

  test("resumes a table with an L1", async () => {
    const folder = taken(await openDevnetFolder(taken(readOptions(["--data", folderWith(WITH_L1), ...L1_URL]))));
    expect(folder.kept?.l1).toEqual({ chainId: 31_337, deadlineSeconds: 600, isPractice: false });
    await folder.close();
  });

  test.each([
    [1, KEPT],
    [2, VERSION_2],
  ])("opens unchanged if it has format version %i", async (_version, text) => {
    const path = folderWith(text);
    await taken(await openDevnetFolder(taken(readOptions(["--data", path])))).close();
    expect(readFileSync(join(path, "devnet.json"), "utf8")).toBe(text);
  });

  test("is written in format version 2", () => {
    expect(keptText(taken(readKept(Buffer.from(VERSION_2))))).toBe(VERSION_2);
    expect(JSON.parse(keptText(table))).toEqual({ ...JSON.parse(KEPT), version: 2 });
  });

  test.each<[string, string, number, string[], RegExp]>([
    ["another preset", KEPT, 4, ["--preset=fast"], /--preset fast, but .* made with --preset live/],
    ["no --l1-url", WITH_L1, 4, ["--evm", "--l1"], /settles on chain 31337, so it needs --evm and --l1-url/],
    ["another --l1-deadline", WITH_L1, 4, [...L1_URL, "--l1-deadline=20"], /was made with --l1-deadline 600/],
    ["another L1", WITH_L1.replace("false", "true"), 4, L1_URL, /settles on the practice L1/],
    ["a truncated file", KEPT.slice(0, 50), 4, [], /devnet\.json cannot be read: .*not a JSON object/],
    ["a later format version", KEPT.replace('"version": 1', '"version": 3'), 4, [], /got version 3, want 1 or 2/],
    ["a damaged network ID", KEPT.replace(table.networkId, "12"), 4, [], /networkId/],
    ["a missing validator", KEPT, 3, [], /validators.3 is missing/],
  ])("is refused and left unchanged when opened with %s", async (_what, text, validators, args, message) => {
    const folder = folderWith(text, validators);
    const opened = await openDevnetFolder(taken(readOptions(["--data", folder, ...args])));
    expect(opened).toEqual({ ok: false, error: expect.stringMatching(message) });
    expect(readdirSync(folder).toSorted()).toEqual(["devnet.json", "devnet.lock-guard", "validators"]);
    expect(readFileSync(join(folder, "devnet.json"), "utf8")).toBe(text);
  });
});

test.each([
  [undefined, "127.0.0.1"],
  [hostname(), "127.0.0.1"],
  ["0.0.0.0", "0.0.0.0"],
])("with HOSTNAME %s the web server listens on %s, and the gateway on loopback", (HOSTNAME, want) => {
  const environment = readEnvironment({ NODE_ENV: "test", HOSTNAME, GATEWAY_HOST: "0.0.0.0", GATEWAY_PORT: "3001" });
  expect(taken(environment)).toMatchObject({ hostname: want, settings: { host: "127.0.0.1", port: 0 } });
});

test.each([
  ["0.0.0.0", "0.0.0.0", "at http://172.17.0.1:3000/rpc."],
  ["[fd00::1]", "fd00::1", "at http://[fd00::1]:3000/rpc."],
])(
  "--host %s overrides HOSTNAME, and a warning names the exposed RPC URL and says that the account keys are publicly known",
  (given, want, url) => {
    const { host } = taken(readOptions(["--evm", "--host", given]));
    const listening = taken(readEnvironment({ NODE_ENV: "test", HOSTNAME: "127.0.0.2" }, host));
    expect(listening).toMatchObject({ hostname: want, settings: { host: "127.0.0.1" } });
    const bridge = {
      address: "172.17.0.1",
      family: "IPv4",
      internal: false,
      netmask: "",
      mac: "",
      cidr: null,
    } as const;
    expect(exposureWarning(listening, { docker0: [bridge] })).toContain(`${url} The keys of its accounts are public`);
  },
);

test("the link that a devnet prints for a .env file has no control secret", () => {
  const about = announcementOf("http://127.0.0.1:3000", table);
  const text = announcementText(about, table, null);
  expect(text).toContain(`Table  ${about.link}\n`);
  expect(text).toContain(`TABLE_URL="${about.url}/r/${about.code}#${about.networkId}"`);
});

test("commands, the SDK and the page's join field all accept a devnet's URL that includes the control secret", () => {
  const { link, url, code, networkId } = announcementOf("http://127.0.0.1:3000", table);
  expect(taken(readTable({ room: link, server: "" }))).toMatchObject({ roomCode: code, networkId, origin: url });
  expect(tableOf({ table: link })).toEqual(tableOf({ table: `${url}/r/${code}#${networkId}` }));
  expect(controlIn(destinationOf(`Open ${link}.`) ?? "")).toBe(table.secret);
});

test.each([
  [["--l1"], "--l1 and --l1-url need --evm"],
  [["--evm", "--l1-deadline=20"], "--l1-deadline needs --l1 or --l1-url"],
  [["--evm", "--l1-url=localhost:8545"], "--l1-url must be a URL that begins with http:// or https://"],
])("a devnet refuses the options %j with the error %j", (args, error) =>
  expect(readOptions(args)).toEqual({ ok: false, error }),
);
