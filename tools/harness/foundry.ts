/** Foundry from npm, for long tests. It compiles with the checkout's solc, and downloads nothing. */
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { ROOT } from "@/lib/cli/tools";
import { installTools, toolsFolder } from "./installTools";

const VERSION = "1.7.1";
const PACKAGES = ["cast", "forge"].map((name) => `@foundry-rs/${name}@${VERSION}`);

/** The part of the native compiler's command line that forge uses. */
const SOLC = `#!/usr/bin/env node
const solc = require(${JSON.stringify(join(ROOT, "node_modules/solc"))});
if (process.argv.includes("--version")) console.log("Version: " + solc.version().replace(".Emscripten.clang", ""));
else console.log(solc.compile(require("node:fs").readFileSync(0, "utf8")));
`;

/**
 * Returns the environment for `forge` and `cast`. It has nothing of the developer's environment or home folder, which can name
 * other chains and keys.
 */
export async function installFoundry(home: string): Promise<NodeJS.ProcessEnv> {
  writeFileSync(join(home, "solc.cjs"), SOLC, { mode: 0o755 });
  await installTools(PACKAGES);
  return {
    NODE_ENV: process.env.NODE_ENV,
    PATH: [join(toolsFolder(PACKAGES), "node_modules/.bin"), process.env.PATH].join(delimiter),
    HOME: home,
    FOUNDRY_OFFLINE: "true",
    FOUNDRY_SOLC: join(home, "solc.cjs"),
  };
}
