/** Headless validators as processes, for `npm run chaos -- soak`. */
import type { HeadlessEvent } from "@/extras/headless/events";
import { startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import type { Started } from "@/tools/harness/process";
import type { Workspace } from "@/tools/harness/workspace";

export interface ValidatorProcess extends Started {
  /** The height of the last block that the validator has reported. */
  height(): number;
}

export interface ValidatorWanted {
  /** The web server's origin, without a trailing slash. */
  readonly origin: string;
  readonly room: string;
  readonly workspace: Workspace;
  readonly name: string;
  readonly watch?: boolean;
  /** Environment variables to add to those of this process. */
  readonly env: Readonly<Record<string, string>>;
}

export function startValidator({ origin, room, workspace, name, watch, env }: ValidatorWanted): ValidatorProcess {
  const args = ["--room", room, "--server", origin, "--name", name, "--json", ...(watch ? ["--watch"] : [])];
  let height = 0;
  const peer = startPeer(workspace, "validator", name, args, {
    env: { ...env, ...UNSUPERVISED },
    stdout(line) {
      const event = JSON.parse(line) as HeadlessEvent;
      if (event.event === "block") height = event.height;
      if (event.event === "failed") console.error(`${name} failed: ${event.code}: ${event.detail}`);
    },
  });
  return { ...peer, height: () => height };
}
