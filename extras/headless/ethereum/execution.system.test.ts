/** E17 to E19 with real processes: two validators that prune, one of which loses its Ethereum state. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { chainFileIn } from "@/extras/ethereum/thread/plan";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { freePorts } from "@/lib/network/testing/freePorts";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import { startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { responds } from "@/tools/harness/process";
import { openWorkspace } from "@/tools/harness/workspace";

const WINDOW = 1_024;
/** A node prunes whole blocks, and keeps one more as its anchor. It could prune nothing if a burst fit into a few blocks. */
const PARAMS = { dedupWindow: WINDOW, maxBlockTxs: 256, maxTxBytes: EVM_MAX_TX_BYTES, idleMs: 500, evm: defaultEvm() };
const OPTIONS = ["--no-webrtc", "--stdin", "--json", "--keep-for=0s"];

test("a validator votes while its executor fails, and replaces a damaged state by a snapshot", {
  timeout: 400_000,
}, async () => {
  const workspace = openWorkspace("execution");
  const server = await serveSignaling(`Basic ${btoa("ada:lemons")}`);
  onTestFinished(() => workspace.close().then(server.stop));
  const { code } = await server.room({ seats: 2, preset: "fast", params: PARAMS });
  const link = `${server.url.replace("//", "//ada:lemons@")}/r/${code}`;
  const [port] = await freePorts(1);
  const monitor = `http://127.0.0.1:${port}`;
  const start = (name: string, env = {}) =>
    startPeer(workspace, "validator", name, ["--room", link, ...OPTIONS], { env: { ...UNSUPERVISED, ...env } });
  const [ada, first] = [start("ada"), start("ben")];
  let lines = 0;
  const say = () => ada.say(`line ${lines++}`);
  const traffic = setInterval(say, 500);
  onTestFinished(() => clearInterval(traffic));
  while (lines < 3 * WINDOW) say();
  for (const each of [ada, first]) await each.until("pruning", () => each.of("history").length);
  expect(await first.end()).toBe(0);
  expect(first.of("warning")).toEqual([]);
  const file = chainFileIn(first.folder, first.of("sealed")[0]?.networkId ?? "");
  expect(existsSync(`${file}-wal`), "an orderly stop leaves no write-ahead log").toBe(false);

  // SQLite cannot open a folder.
  rmSync(file);
  mkdirSync(file);
  const ben = start("ben", { METRICS_PORT: `${port}` });
  const warnings = () => ben.of("warning").map((warning) => warning.code);
  await ben.until(
    "blocks without an executor",
    () => warnings().includes("executor-failed") && ben.of("block").length > 3,
  );
  expect(await (await fetch(`${monitor}/health`)).json()).toMatchObject({ reason: "executor-failed" });
  expect(await responds(`${monitor}/ready`)).toBe(false);

  const garbage = "not a database".repeat(999);
  rmSync(file, { recursive: true });
  writeFileSync(file, garbage);
  await ben.until("readiness", () => responds(`${monitor}/ready`));
  await ben.until("the snapshot's event", () => ben.of("snapshot-loaded").length);
  expect(warnings()).toContain("state-damaged");
  expect(readFileSync(`${file}.damaged`, "utf8")).toBe(garbage);

  // Ada can prune past this height only with a new certificate, which needs Ben's vote.
  const height = ada.of("block").at(-1)?.height ?? 0;
  for (let line = 0; line < 2 * WINDOW; line++) say();
  await ada.until("pruning", () => (ada.of("history").at(-1)?.first ?? 0) > height);
  expect(await (await fetch(`${monitor}/metrics`)).text()).toMatch(/^roundtable_validator_state_certified_block \d/m);
});
