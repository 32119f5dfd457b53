/** Starts a web server that has the API but no pages, and therefore needs no build. */
import { programArgs } from "@/lib/cli/tools";
import type { Workspace } from "./workspace";

/** Resolves to the server's origin. */
export async function serveApi({ start }: Workspace): Promise<string> {
  const [origin] = await start(process.execPath, programArgs("tools/harness/apiServer.program.ts")).line(/^http:\S+/m);
  return origin;
}
