/**
 * `npm run devnet`: starts a local network for development, with a web server, validators and a gateway
 * (lib/cli/devnet/devnet.ts). The devnet runs this file a second time, as the child process for its validators.
 */
import { runCommand } from "@/lib/cli/command";
import { PLAN_VARIABLE } from "@/lib/cli/devnet/messages";
import { readWanted, USAGE, type Wanted } from "@/lib/cli/devnet/options";
import { withLog } from "@/lib/cli/log";
import { followProxy } from "@/lib/cli/proxy";
import { exemptFromProxy } from "@/lib/validator/headless/proxy";

const plan = process.env[PLAN_VARIABLE];

// Exit explicitly, because WebRTC's threads and Next.js would keep the process alive.
process.exit(
  plan === undefined ? await runCommand({ usage: USAGE, read: readWanted, run: lead }) : await validate(plan),
);

/** Each process loads only its own code. */
async function lead(wanted: Wanted): Promise<number> {
  const { runDevnet, logOutputOf } = await import("@/lib/cli/devnet/devnet");
  return withLog("devnet", runDevnet, logOutputOf)(wanted);
}

async function validate(json: string): Promise<number> {
  const { runValidators } = await import("@/lib/cli/devnet/validators");
  const given: Parameters<typeof runValidators>[0] = JSON.parse(json);
  // The devnet's first process has checked the variables.
  await followProxy();
  exemptFromProxy(given.origin);
  return withLog("validator", runValidators)(given);
}
