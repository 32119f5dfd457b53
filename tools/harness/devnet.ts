/** A devnet without pages, as a child process on a free loopback port. */

import type { Announcement } from "@/extras/devnet/cli/announcement";
import { OWNED_PRIVATE_VARIABLE, OWNED_VARIABLE } from "@/lib/base/owned";
import { programArgs } from "@/lib/cli/tools";
import { type Launch, startProcess } from "./process";

export interface EvmDevnet {
  readonly ready: Promise<Required<Announcement>>;
  readonly pid: number;
  /** The lines of the standard error, if it is kept. */
  readonly err: readonly string[];
  /** Also ends a devnet that is not ready yet. */
  stop(): Promise<unknown>;
}

/** The announcement is complete only if `args` has `--evm`, or names the folder of a devnet that had it. */
export function startEvmDevnet(
  args: readonly string[],
  env: Launch["env"] = {},
  stderr: Launch["stderr"] = "inherit",
): EvmDevnet {
  const program = [...programArgs("extras/devnet/cli/testing/withoutPages.ts"), "--json", ...args];
  const own = { PORT: "0", HOSTNAME: "127.0.0.1", [OWNED_VARIABLE]: "1", [OWNED_PRIVATE_VARIABLE]: "1" };
  const devnet = startProcess(process.execPath, program, { env: { ...env, ...own }, stderr });
  return {
    ready: devnet.until("the devnet's announcement", () => devnet.out[0], Infinity).then((line) => JSON.parse(line)),
    pid: devnet.pid,
    err: devnet.err,
    stop() {
      // On Windows a signal would kill the devnet before it deletes its folder.
      devnet.child.stdin?.end();
      return devnet.ended;
    },
  };
}
