/** A table of known validators that prune, with an Ethereum chain. Its processes and its SDK come from installed packages. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import { installCommands } from "@/lib/base/npmCommands";
import { programArgs, ROOT } from "@/lib/cli/tools";
import { freePorts } from "@/lib/network/testing/freePorts";
import { eventsOf } from "@/tools/harness/peers";
import type { Workspace } from "@/tools/harness/workspace";
import { must, openShell, type Shell } from "./people";

export type PruningTable = Awaited<ReturnType<typeof foundTable>>;
export type Member = Awaited<ReturnType<PruningTable["validator"]>>;

export const WINDOW = 1_024;
export const CHAIN_ID = 64_064;
/** A joiner asks an untried peer only while the others are busy. With so many accounts, it has requests for all four at once. */
const FIRST_ACCOUNTS = 20_000;
const COMMAND = "node_modules/.bin/roundtable";
const KEEP = ["--keep", `${WINDOW}`, "--keep-for", "0s"];

/** Prints an account's balance as viem gets it, without and with verification. */
const READER = `
import { verifyingTransport } from "roundtable-sdk/viem";
import { createPublicClient, http } from "viem";
const [url, room, network, address] = process.argv.slice(2);
const read = (transport) =>
  createPublicClient({ transport }).getBalance({ address }).then(String, (error) => ({ thrown: error.walk().code }));
const plain = await read(http(url + "/api/v1/tables/" + room + "/rpc"));
const verified = await read(verifyingTransport({ url, table: url + "/r/" + room + "#" + network }));
console.log(JSON.stringify({ plain, verified }));
`;

/** @param offering the origin of the checkout's server. Packing here would collide with install.spec.ts, which packs too. */
export async function foundTable({ folder, start }: Workspace, offering: string, founders: readonly string[]) {
  const shell = openShell(folder);
  await install(shell, offering);
  const server = await shell.serve(`STUN_PORT=0 ${COMMAND} start`);
  const keys = new Map<string, { readonly identity: string; readonly signingKey: string }>();
  async function keyOf(name: string) {
    const key = keys.get(name) ?? JSON.parse(await must(shell, `${COMMAND} keys new ${name}.key --json 2>/dev/null`));
    keys.set(name, key);
    return key as NonNullable<ReturnType<typeof keys.get>>;
  }
  const seats = await Promise.all(founders.map(async (name) => `${name}=${(await keyOf(name)).identity}`));
  const { roomCode, networkId } = await writeGenesis(shell, seats);

  async function serve(file: string, args: readonly string[], portName: string, ipc = false) {
    const [port] = await freePorts(1);
    const env = { FORCE_COLOR: undefined, DATABASE_URL: "", LOG_FORMAT: "json", [portName]: `${port}` };
    const started = start(file, [...args, "--server", server.origin], { cwd: folder, env, group: true, ipc });
    return { ...started, ...eventsOf(started), origin: `http://127.0.0.1:${port}` };
  }

  return {
    server,
    roomCode,
    networkId,
    run: (args: string) => shell.run(`${COMMAND} ${args}`),
    /** @param program of the checkout, which runs instead of the installed command */
    async validator(name: string, program?: string) {
      const key = await keyOf(name);
      const files = ["--genesis", "table.json", "--key", `${name}.key`, "--data", name, "--name", name];
      const args = [...files, ...KEEP, "--json", "--stdin", ...(founders.includes(name) ? [] : ["--stand-in"])];
      const started = await (program === undefined
        ? serve(join(folder, COMMAND), ["validator", ...args], "METRICS_PORT")
        : serve(process.execPath, [...programArgs(program), ...args], "METRICS_PORT", true));
      return { ...started, ...key, name };
    },
    gateway: () => serve(join(folder, COMMAND), ["gateway", "--room", roomCode, "--data", "gateway"], "GATEWAY_PORT"),
    readBalance: async (origin: string, address: string): Promise<unknown> =>
      JSON.parse(await must(shell, `node read.mjs ${origin} ${roomCode} ${networkId} ${address}`)),
  };
}

async function install(shell: Shell, offering: string): Promise<void> {
  const { version } = JSON.parse(readFileSync(join(ROOT, "node_modules/viem/package.json"), "utf8"));
  const commands = ["roundtable", "roundtable-sdk"].flatMap((name) =>
    installCommands(`${offering}/packages/${name}.tgz`),
  );
  await must(shell, `npm init --yes && ${commands.join(" && ")} viem@${version}`);
  writeFileSync(join(shell.folder, "read.mjs"), READER);
}

async function writeGenesis(shell: Shell, seats: readonly string[]): Promise<Record<"roomCode" | "networkId", string>> {
  const addresses = Array.from({ length: FIRST_ACCOUNTS }, (_, at) => `0x5a${at.toString(16).padStart(38, "0")}`);
  const alloc = Object.fromEntries(addresses.map((address) => [address, { balance: "0x1" }]));
  writeFileSync(join(shell.folder, "geth.json"), JSON.stringify({ alloc }));
  const params = [`dedupWindow=${WINDOW}`, `evm.chainId=${CHAIN_ID}`, "roundMs=3000", "idleMs=1000"];
  const options = [...seats.map((seat) => `--validator ${seat}`), ...params.map((param) => `--param ${param}`)];
  const chain = `--evm --alloc geth.json --fund ${ACCOUNTS[0].address}=100`;
  await must(shell, `${COMMAND} genesis table.json --preset fast ${chain} ${options.join(" ")}`);
  return JSON.parse(readFileSync(join(shell.folder, "table.json"), "utf8"));
}
