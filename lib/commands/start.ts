/**
 * `npm start`: builds the app if the build is missing or older than the sources, then serves it on PORT (3000) and
 * HOSTNAME (all interfaces) until it is stopped.
 */
import { runCommand } from "@/lib/cli/command";
import { readFlags, USAGE } from "./serverSettings";
import { runWebServer } from "./webServer";

process.exitCode = await runCommand({ usage: USAGE, read: readFlags, run: runWebServer });
