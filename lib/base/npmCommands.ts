/** Commands that take a package from a server's address. Neither package is on a registry, so no command names one alone. */

/** npm 12 installs from an address only with this option; older versions ignore it. */
const ALLOW_ADDRESS = "--allow-remote=root";

/** Runs the package's command. Double quotes work in sh, PowerShell and cmd. */
export const npxCommand = (url: string): string => `npx --yes ${ALLOW_ADDRESS} "${url}"`;

/** Installs from a downloaded file. npm would save an address in `package.json`, and `npm ci` would then need the server. */
export const installCommands = (url: string): readonly string[] => [
  `curl -fLO "${url}"`,
  `npm install ./${url.slice(url.lastIndexOf("/") + 1)}`,
];

/** The package has its own `node_modules` for Next.js, and child processes, which cannot read Yarn's zip files. */
export const NO_PLUG_AND_PLAY =
  'Roundtable cannot run under Yarn\'s Plug\'n\'Play. Add "nodeLinker: node-modules" to .yarnrc.yml, and run "yarn install".';
