/** Test support: validators and gateways as real processes on loopback, each with a folder that outlives it. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { commandArgs } from "@/lib/cli/restarts";
import type { HeadlessEvent } from "@/lib/validator/headless/events";
import { openPeersFile } from "@/lib/validator/headless/peersFile";

type Told<T extends HeadlessEvent["event"]> = Extract<HeadlessEvent, { event: T }> & { readonly at: string };

export interface PeerProcess {
  readonly name: string;
  readonly folder: string;
  readonly pid: number | undefined;
  /** The events of a validator, oldest first. */
  of<T extends HeadlessEvent["event"]>(type: T): readonly Told<T>[];
  /** The content of its `peers.json`. */
  remembered(): { readonly address: string; readonly validators: number };
  submit(text: string): void;
  kill(): Promise<void>;
}

export function createPeerProcesses() {
  const home = mkdtempSync(join(tmpdir(), "roundtable-peers-"));
  const started: PeerProcess[] = [];

  function start(command: "validator" | "gateway", name: string, args: readonly string[], env = {}): PeerProcess {
    const folder = join(home, name);
    const child = spawn(process.execPath, [...commandArgs(command), "--data", folder, ...args], {
      env: { ...process.env, DATABASE_URL: "", ROUNDTABLE_SUPERVISE: "0", LOG_FORMAT: "json", ...env },
      stdio: ["pipe", "pipe", "inherit"],
    });
    const each = watch(name, folder, child);
    started.push(each);
    return each;
  }

  return {
    validator: (name: string, link: string, ...args: readonly string[]) =>
      start("validator", name, ["--room", link, "--name", name, "--stdin", "--json", ...args]),
    gateway: (port: number, link: string, ...args: readonly string[]) =>
      start("gateway", "gateway", ["--room", link, ...args], { GATEWAY_PORT: String(port) }),
    async close(): Promise<void> {
      await Promise.all(started.map(({ kill }) => kill()));
      rmSync(home, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

function watch(name: string, folder: string, child: ChildProcess): PeerProcess {
  const told: Told<HeadlessEvent["event"]>[] = [];
  if (child.stdout !== null) createInterface({ input: child.stdout }).on("line", (line) => told.push(JSON.parse(line)));
  const closed = once(child, "close");
  return {
    name,
    folder,
    pid: child.pid,
    of: <T extends HeadlessEvent["event"]>(type: T) => told.filter((each): each is Told<T> => each.event === type),
    remembered() {
      const file = openPeersFile(folder, () => undefined);
      return { address: `127.0.0.1:${file.port()}`, validators: file.validators().size };
    },
    submit: (text) => void child.stdin?.write(`${text}\n`),
    async kill() {
      child.kill("SIGKILL");
      await closed;
    },
  };
}

/** The transaction IDs of the blocks that a process has reported, in order. */
export const finalIds = (peer: PeerProcess): string[] => peer.of("block").flatMap(({ txIds }) => txIds);
