/**
 * `roundtable health`: checks the command that runs on this machine with the same environment variables. It is the
 * container's health check. Exit codes: 0 healthy, 1 not healthy.
 */

import { checkHealth } from "@/extras/headless/cli/health";
import { runWith } from "@/lib/cli/command";
import { readEnvFiles } from "@/lib/cli/server/envFiles";

const ENVIRONMENT = [
  ["PORT", "port of a web server or a devnet, which is checked first (default 3000)"],
  ["GATEWAY_PORT", "port of a gateway, checked if no web server listens (default PORT + 1)"],
  ["METRICS_PORT", "port of a validator or a relayer, checked if no gateway listens either"],
] as const;

process.exitCode = await runWith("health", {}, health, ENVIRONMENT);

async function health(): Promise<number> {
  const files = readEnvFiles(process.env);
  const checked = files.ok ? await checkHealth(files.value.env) : files;
  console.log(checked.ok ? checked.value : checked.error);
  return checked.ok ? 0 : 1;
}
