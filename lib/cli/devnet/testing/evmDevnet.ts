/** A devnet with an Ethereum chain, as a child process on a free loopback port. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Announcement } from "@/lib/cli/devnet/announcement";
import { programArgs } from "@/lib/cli/tools";

export interface EvmDevnet {
  readonly ready: Promise<Required<Announcement>>;
  readonly pid: number | undefined;
  /** Also ends a devnet that is not ready yet. */
  stop(): Promise<unknown>;
}

/** `args` must have `--evm`, or name the folder of a devnet that had it. */
export function startEvmDevnet(args: readonly string[]): EvmDevnet {
  const child = spawn(process.execPath, [...programArgs("lib/cli/devnet/testing/withoutPages.ts"), "--json", ...args], {
    env: { ...process.env, PORT: "0", HOSTNAME: "127.0.0.1" },
    stdio: ["ignore", "pipe", "inherit"],
  });
  const closed = once(child, "close");
  async function readAnnouncement(): Promise<Required<Announcement>> {
    for await (const line of createInterface({ input: child.stdout })) {
      child.stdout.resume();
      return JSON.parse(line);
    }
    throw new Error("the devnet has ended before it was ready");
  }
  return {
    ready: readAnnouncement(),
    pid: child.pid,
    stop() {
      child.kill();
      return closed;
    },
  };
}
