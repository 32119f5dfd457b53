/** Dead files, exports and dependencies. Tests count as readers. */
import type { KnipConfig } from "knip";

const config: KnipConfig = {
  project: [
    "*.config.{ts,mjs}",
    "{app,components,e2e,extras,lib,tools}/**/*.{ts,tsx,css}",
    "public/**/*.js",
    "!tools/checks/stockTools/projects/**",
  ],
  // What is started by its path: programs for a page (tools/browser/pageBundle.ts) and for a process, the simulator's processes, the SharedWorker.
  entry: [
    "e2e/**/*.{page,program}.ts",
    "{extras/*,tools}/commands/*.ts",
    "lib/commands/{entry,roundtable,start}.ts",
    "lib/cli/testing/proxied.program.ts",
    "extras/devnet/cli/testing/{withoutPages,metamaskWallet}.ts",
    "tools/checks/lockHolder.ts",
    "extras/ethereum/thread/testing/busyReaders.ts",
    "extras/headless/ethereum/worker.ts",
    "extras/sdk/{index,ethereum/viem}.ts",
    "{extras/devnet,lib/playwright}/index.ts",
    "extras/sandbox/ui/staticPage.tsx",
    "tools/{bench/surfaceFlood,bench/long/store.page,bench/relay/flood.program,bench/seats/residents,harness/apiServer.program,servers/program,sim/worker}.ts",
    "tools/testing/{inProcess,ownGlobals,seed,vitestRemarks}.ts",
    "tools/testing/knip.config.ts",
    "lib/network/signaling/streamWorkerEntry.ts",
    "public/stream.js",
    "lib/browser/{index,bundle/*}.ts",
  ],
  playwright: { config: ["playwright.config.ts", "e2e/chaos/playwright.config.ts"] },
  // The tests that run these programs are skipped where the program is missing.
  ignoreBinaries: ["systemd-analyze", "go", "python3", "promtool", "openssl", "docker-compose", "Xvfb"],
  // The first two are loaded with `createRequire`, so that bundlers leave them alone.
  // Only Solidity files import OpenZeppelin. The fonts are read by their paths, and Biome is started by its path.
  ignoreDependencies: ["sodium-native", "solc", "@openzeppelin/contracts", "geist", "@biomejs/biome"],
  ignoreExportsUsedInFile: { interface: true, type: true },
};

export default config;
