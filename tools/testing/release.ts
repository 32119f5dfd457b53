/** The test files that run only before a release, by the part that runs them. `.ci/run` runs every file that is not listed. */

const inFolder = (folder: string, names: string, suffix = ".system.test.ts"): readonly string[] =>
  names.split(/\s+/).map((name) => `${folder}/${name}${suffix}`);
const specs = (folder: string, names: string): readonly string[] => inFolder(`e2e/${folder}`, names, ".spec.ts");

export const RELEASE_FILES = {
  /** Outside Ethereum tools. */
  tools: [
    ...inFolder("extras/devnet/cli", "foundry metamask"),
    ...inFolder("tools/checks", "geth/geth geth/vectors stockTools/stockTools"),
  ],
  /** The bridge on anvil, on geth and in tabs. */
  bridge: [
    ...inFolder("extras", "devnet/ethereum/bridge devnet/cli/bridgeExample headless/cli/validator/bridge"),
    ...inFolder("extras/bridge/cli", "copiedState exits handovers provider relay"),
    ...specs("transact", "bridge"),
  ],
  /** The Ethereum chain's snapshots, pruning, sealing and explorer, with real processes and tabs. */
  ethereum: [
    ...inFolder("extras/gateway", "commands/snapshot cli/snapshots ethereum/sharedExecutor ethereum/snapshot/carry"),
    ...inFolder("extras", "devnet/cli/sealedEvm headless/ethereum/alloc headless/ethereum/execution"),
    ...inFolder("tools/checks", "verifyingTransport"),
    ...specs("transact", "ethereumContracts ethereumExplorer ethereumNodes ethereumSealed signedState"),
    ...specs("package", "signedState"),
  ],
  /** The deployment files with their programs, and the less common ways to run a table. */
  operating: [
    ...inFolder("extras", "devnet/cli/shell gateway/cli/amended bridge/cli/alerts"),
    ...inFolder(
      "extras/headless/cli",
      "readers submitters supervise validator/alerts withoutServerSeats withoutWebRtc",
    ),
    ...inFolder("tools", "checks/compose checks/systemd servers/rounds"),
    ...specs("operate", "proxy"),
  ],
  /** Large workloads, and the tools that measure them. */
  load: [
    ...inFolder("extras/gateway", "ethereum/fullBlock"),
    ...inFolder("tools", "chaos/leaks"),
    ...inFolder("tools", "bench/chain/longPast bench/long/work checks/hall", ".slow.test.ts"),
  ],
  /** The web UI's layout, accessibility and secondary views. */
  pages: [
    ...specs("watch", "accessible bar blockRow events find loading looks notices preferences views"),
    ...specs("join", "checkpoint invitation lobby obstacles returning signaling"),
    ...specs("program", "libraryBundlers libraryExamples"),
    ...specs("present", "fourLayout paperRule presenter"),
    ...specs("break", "incident misbehave moment"),
  ],
  firefox: [...specs("join", "firefox"), ...specs("program", "libraryElsewhere")],
  webkit: specs("join", "webkit"),
  promises: inFolder("tools/testing", "promises"),
} as const satisfies Record<string, readonly string[]>;
