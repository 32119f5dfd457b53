/**
 * `npm run devnet`: starts a local network for development, with a web server, validators and a gateway
 * (extras/devnet/cli/devnet.ts). The devnet runs this file a second time, as the child process for its validators.
 */

import { PLAN_VARIABLE } from "@/extras/devnet/cli/messages";
import { type CommandOptions, readOptions, USAGE } from "@/extras/devnet/cli/options";
import { runCommand } from "@/lib/cli/command";
import { withLog } from "@/lib/cli/log";
import { followProxy } from "@/lib/cli/proxy";
import { exemptFromProxy } from "@/lib/cli/proxyAgent";

const plan = process.env[PLAN_VARIABLE];

// Exit explicitly, because WebRTC's threads and Next.js would keep the process alive.
process.exit(
  plan === undefined ? await runCommand({ usage: USAGE, read: readOptions, run: lead }) : await validate(plan),
);

/** Each process loads only its own code. */
async function lead(options: CommandOptions): Promise<number> {
  // Without --data, the folder is deleted at the end anyway. The child processes inherit the variable.
  if (options.folder === null) process.env.ROUNDTABLE_REQUIRE_VOLUME = "0";
  const { runDevnet, logOutputOf } = await import("@/extras/devnet/cli/devnet");
  return withLog("devnet", runDevnet, logOutputOf)(options);
}

async function validate(json: string): Promise<number> {
  const { runValidators } = await import("@/extras/devnet/cli/validators");
  const given: Parameters<typeof runValidators>[0] = JSON.parse(json);
  await followProxy();
  exemptFromProxy(given.origin);
  return withLog("validator", runValidators)(given);
}
