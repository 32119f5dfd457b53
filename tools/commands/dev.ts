/** `npm run dev`: the web server of `npm start`, with Next.js in development mode in the place of the build. */
import { exitSoon, runCommand } from "@/lib/cli/command";
import type { Listening } from "@/lib/cli/server/listen";
import type { Pages } from "@/lib/cli/server/serve";
import { ROOT } from "@/lib/cli/tools";
import { readFlags } from "@/lib/commands/serverSettings";
import { runWebServer } from "@/lib/commands/webServer";
import { helpText } from "@/tools/help";

const USAGE = helpText("dev", "[options]", [], "Takes the options and the variables of `npm start`.");

// Next's file watchers would keep the process running after the server has stopped.
process.exitCode = exitSoon(
  await runCommand({ usage: USAGE, read: readFlags, run: (flags) => runWebServer(flags, openSources) }),
);

async function openSources({ hostname, port }: Listening): Promise<Pages> {
  // app/origins.ts reads HOSTNAME, and next.config.ts reads ROUNDTABLE_NO_NOTICE.
  const settings = { HOSTNAME: hostname, ROUNDTABLE_NO_NOTICE: "1" };
  Object.assign(process.env, { ...settings, NEXT_TELEMETRY_DISABLED: "1", NODE_ENV: "development" });
  const { default: next } = await import("next");
  const app = next({ dev: true, dir: ROOT, hostname, port });
  await app.prepare();
  // Next's types omit `upgradeHandler`, and `getUpgradeHandler()` does not serve hot reloading.
  return { handle: app.getRequestHandler(), hotReload: Reflect.get(app, "upgradeHandler"), close: () => app.close() };
}
