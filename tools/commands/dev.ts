/** `npm run dev`: starts the Next.js development server with telemetry disabled. */
import { parseArgs } from "node:util";
import { ok } from "@/lib/base/result";
import { runCommand } from "@/lib/cli/command";
import { readEnvFiles } from "@/lib/cli/server/envFiles";
import { isTakenLocally } from "@/lib/cli/server/localPort";
import { runTool } from "@/lib/cli/tools";
import { SERVER } from "@/lib/settings/variables";
import { helpText } from "@/tools/help";

const USAGE = helpText("dev", "[options]", [], "Options are passed to Next.js. See `npx next dev --help`.");

const OPTIONS = { port: { type: "string", short: "p" }, hostname: { type: "string", short: "H" } } as const;

process.exitCode = await runCommand({ usage: USAGE, read: ok, run: dev });

/** Like Next.js, tries the following ports unless the user has chosen one. Next.js notices only a `listen` that fails. */
async function dev(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({ args: [...args], options: OPTIONS, strict: false });
  const files = readEnvFiles(process.env, "development");
  if (!files.ok) {
    console.error(files.error);
    return 1;
  }
  for (const warning of files.value.warnings) console.warn(warning);
  // Next.js loads the files too, but only after it has begun to listen.
  const { PORT, HOSTNAME } = files.value.env;
  const hostname = values.hostname?.toString() ?? SERVER.HOSTNAME.schema.parse(HOSTNAME ?? "");
  const chosen = values.port?.toString() ?? PORT;
  const next = (port: string | number | undefined) =>
    runTool("next", ["dev", `--port=${port}`, ...(hostname ? [`--hostname=${hostname}`] : []), ...args]);
  const first = SERVER.PORT.schema.safeParse(chosen ?? "");
  // Next.js reports an invalid port.
  if (!first.success) return next(chosen);
  for (let port = first.data; ; port++) {
    if (!(await isTakenLocally(hostname ?? "::", port))) return next(port);
    console.error(`Port ${port} is already in use. ${chosen ? "Choose another with --port." : "Trying the next."}`);
    if (chosen) return 1;
  }
}
