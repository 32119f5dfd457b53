/** Real processes finalize blocks without the native module of WebRTC: with `--no-webrtc`, and where it does not load. */

import { readdirSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "@/lib/network/testing/freePorts";
import { startEvmDevnet } from "@/tools/harness/devnet";
import { startPeer } from "@/tools/harness/peers";
import { createPeerProcesses } from "@/tools/harness/processTable";
import { openWorkspace } from "@/tools/harness/workspace";

const PATIENCE = { timeout: 60_000 };

test.runIf(process.platform === "linux")(
  "with --no-webrtc, a devnet, a non-validator node and a gateway load no WebRTC module and open no UDP socket",
  { timeout: 4 * PATIENCE.timeout },
  async () => {
    const devnet = startEvmDevnet(["--evm", "--seats", "2", "--no-webrtc"]);
    onTestFinished(async () => void (await devnet.stop()));
    const workspace = openWorkspace("without-webrtc");
    onTestFinished(workspace.close);
    const processes = createPeerProcesses(workspace);
    const { link, code } = await devnet.ready;
    const [port = 0] = await freePorts(1);
    const observer = processes.validator("observer", link, "--watch", "--no-webrtc");
    const gateway = processes.gateway(port, link, "--no-webrtc");
    await expect.poll(() => observer.of("block").length, PATIENCE).toBeGreaterThan(0);
    const block = `http://127.0.0.1:${port}/api/v1/tables/${code}/blocks/1`;
    await expect.poll(async () => (await fetch(block)).status, PATIENCE).toBe(200);

    const pids = [devnet.pid, observer.pid, gateway.pid].flatMap(withDescendants);
    expect(pids.length).toBeGreaterThanOrEqual(5);
    expect(pids.filter((pid) => readFileSync(`/proc/${pid}/maps`, "utf8").includes("wrtc.node"))).toEqual([]);
    expect(pids.filter(hasUdpSocket)).toEqual([]);
  },
);

/** Fails as the system's loader does if a shared library is missing. */
const BROKEN_LOADER = `const { dlopen } = process;
process.dlopen = (module, path, ...flags) => {
  if (path.endsWith("wrtc.node")) throw new Error("libasound.so.2: cannot open shared object file");
  return dlopen(module, path, ...flags);
};`;

test("if the WebRTC module fails to load, a devnet still runs, and a non-validator node warns but still receives blocks", {
  timeout: 4 * PATIENCE.timeout,
}, async () => {
  const workspace = openWorkspace("broken-webrtc");
  onTestFinished(workspace.close);
  const preload = join(workspace.folder, "brokenLoader.cjs");
  writeFileSync(preload, BROKEN_LOADER);
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
  const devnet = startEvmDevnet(["--evm", "--seats", "2"], { ...env, LOG_LEVEL: "error" });
  onTestFinished(async () => void (await devnet.stop()));
  const { link } = await devnet.ready;
  const observer = startPeer(workspace, "validator", "observer", ["--room", link, "--watch", "--json"], { env });
  await expect.poll(() => observer.of("block").length, PATIENCE).toBeGreaterThan(0);
  expect(observer.of("warning")).toMatchObject([{ code: "no-webrtc", detail: expect.stringContaining("libasound") }]);
});

function withDescendants(pid: number | undefined): readonly string[] {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").match(/\d+/g) ?? [];
  return [String(pid), ...children.map(Number).flatMap(withDescendants)];
}

function hasUdpSocket(pid: string): boolean {
  const tables = readdirSync(`/proc/${pid}/net`).filter((name) => /^udp6?$/.test(name));
  const rows = tables.flatMap((name) => readFileSync(`/proc/${pid}/net/${name}`, "utf8").split("\n"));
  const sockets = rows.map((row) => `socket:[${row.trim().split(/\s+/)[9]}]`);
  return readdirSync(`/proc/${pid}/fd`).some((descriptor) => {
    try {
      return sockets.includes(readlinkSync(`/proc/${pid}/fd/${descriptor}`));
    } catch {
      return false; // The process has just closed the descriptor.
    }
  });
}
