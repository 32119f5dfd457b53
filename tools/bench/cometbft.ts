/**
 * Runs four CometBFT nodes with the key-value store application on this machine, for comparison. Go downloads and
 * builds CometBFT on first use. The nodes use {@link SETTINGS}, because CometBFT's default delays are far too long for
 * loopback.
 */

import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { err, ok, type Result } from "@/lib/base/result";
import { ROOT } from "@/lib/cli/tools";
import { freePorts } from "@/lib/network/testing/freePorts";
import { openWorkspace } from "@/tools/harness/workspace";
import { OUTAGE_SETTLES_MS, type Sites } from "./sites";

const COMETBFT_VERSION = "0.38.19";
const MODULE = `github.com/cometbft/cometbft/cmd/cometbft@v${COMETBFT_VERSION}`;
const NODES = 4;

const execute = promisify(execFile);

/**
 * Returns the path of the CometBFT executable, and builds it first if necessary.
 * @throws Error if Go is missing or the build fails
 */
export async function buildCometBft(say: (line: string) => void): Promise<string> {
  const folder = resolve(ROOT, "node_modules", ".cache", `cometbft-${COMETBFT_VERSION}`);
  const program = join(folder, process.platform === "win32" ? "cometbft.exe" : "cometbft");
  if (existsSync(program)) return program;
  await execute("go", ["version"]).catch(() => {
    throw new Error("Building CometBFT requires Go, but `go` is not on the PATH. See https://go.dev/doc/install");
  });
  say(`Building CometBFT ${COMETBFT_VERSION} (first use only)`);
  await mkdir(folder, { recursive: true });
  try {
    await execute("go", ["install", MODULE], { env: { ...process.env, GOBIN: folder } });
  } catch (error) {
    throw new Error(`Go could not download or build ${MODULE}: ${String(error)}`);
  }
  return program;
}

export interface CometBft {
  /** The WebSocket address of each node. */
  readonly urls: readonly string[];
  stop(): Promise<void>;
}

/** Values by the name of their setting, such as `consensus.timeout_commit`. */
export type Settings = Readonly<Record<string, string>>;

/** Parses entries of the form `name=value`. */
export function parseSettings(entries: readonly string[]): Result<Settings, string> {
  const settings: Record<string, string> = {};
  for (const entry of entries) {
    const [, name, value] = /^([\w.]+)=(.+)$/.exec(entry) ?? [];
    if (name === undefined || value === undefined) return err(`Invalid setting ${entry}: expected name=value.`);
    settings[name] = value;
  }
  return ok(settings);
}

/** The names of all settings in the text of a config.toml. */
export function settingNamesIn(config: string): readonly string[] {
  let section = "";
  return config.split("\n").flatMap((line) => {
    const [, heading, name] = /^(?:\[(\w+)\]|(\w+) =)/.exec(line) ?? [];
    if (heading !== undefined) section = `${heading}.`;
    return name === undefined ? [] : [section + name];
  });
}

/**
 * Resolves when all nodes are connected and the first block is final.
 * @param overrides replace or extend {@link SETTINGS}
 * @param sites puts each node at a site of its own
 * @throws Error if an override names no setting, or no block is finalized before the timeout
 */
export async function startCometBft(program: string, overrides: Settings, sites?: Sites): Promise<CometBft> {
  const { folder, start, close: stop } = openWorkspace("cometbft");
  try {
    await execute(program, ["testnet", "--v", String(NODES), "--o", folder, "--populate-persistent-peers=false"]);
    const homes = Array.from({ length: NODES }, (_, i) => join(folder, `node${i}`));
    // CometBFT ignores an environment variable that names no setting, so a misspelled override would have no effect.
    const known = settingNamesIn(await readFile(join(folder, "node0", "config", "config.toml"), "utf8"));
    const unknown = Object.keys(overrides).filter((name) => name !== BLOCK_BYTES && !known.includes(name));
    // With a `code`, the command prints the message without a stack trace.
    if (unknown.length > 0)
      throw Object.assign(new Error(`CometBFT has no setting named ${unknown.join(" or ")}.`), { code: "EINVAL" });
    const blockBytes = overrides[BLOCK_BYTES];
    if (blockBytes !== undefined) await Promise.all(homes.map((home) => limitBlocks(home, blockBytes)));
    const ids = await Promise.all(
      homes.map(async (home) => (await execute(program, ["show-node-id", "--home", home])).stdout.trim()),
    );
    const ports = await freePorts(2 * NODES);
    const rpc = (i: number): string => `127.0.0.1:${ports[i]}`;
    const p2p = (i: number): string => `127.0.0.1:${ports[NODES + i]}`;
    const dialed = await Promise.all(ports.slice(NODES).map(async (port, i) => sites?.relay(port, i) ?? p2p(i)));
    const nodes = homes.map((home, i) => {
      // Only one node of a pair dials. If both dial at once, each may reject the other's connection as a duplicate.
      const others = ids.slice(0, i).map((id, other) => `${id}@${dialed[other]}`);
      const env = settingsOf({
        ...SETTINGS,
        ...(sites?.hasOutage && OUTAGE_SETTINGS),
        ...overrides,
        "rpc.laddr": `tcp://${rpc(i)}`,
        "p2p.laddr": `tcp://${p2p(i)}`,
      });
      const args = ["node", "--home", home, "--proxy_app", "kvstore", "--p2p.persistent_peers", others.join(",")];
      const launch = { stdout: "ignore", stderr: "ignore", group: sites !== undefined } as const;
      const node = start(program, args, { ...launch, env: { ...GO_RUNTIME, ...env } });
      sites?.place(node.pid, i);
      return node;
    });
    for (const [i, node] of nodes.entries())
      await node.until("CometBFT's links and first block", () => isReady(rpc(i)));
    if (sites?.hasOutage) await Promise.all([nodes.at(-1)?.end("SIGKILL"), pause(OUTAGE_SETTLES_MS)]);
    return { urls: homes.map((_, i) => `ws://${rpc(i)}/websocket`), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** The only setting that belongs to the genesis file instead of config.toml. */
const BLOCK_BYTES = "block.max_bytes";

async function limitBlocks(home: string, bytes: string): Promise<void> {
  const file = join(home, "config", "genesis.json");
  const genesis = JSON.parse(await readFile(file, "utf8"));
  genesis.consensus_params.block.max_bytes = bytes;
  // The limit for evidence must not exceed the limit for blocks.
  genesis.consensus_params.evidence.max_bytes = bytes;
  await writeFile(file, JSON.stringify(genesis));
}

/** Four nodes share the CPUs, so each is faster with one thread and fewer garbage collections. */
const GO_RUNTIME = { GOMAXPROCS: "1", GOGC: "800" };

/**
 * The fastest settings that we found. `mempool.broadcast = false` raises the throughput by about a tenth, but is left
 * out because each transaction then waits in one node's mempool only.
 */
const SETTINGS = {
  "consensus.timeout_commit": "0s",
  "consensus.skip_timeout_commit": "true",
  "consensus.peer_gossip_sleep_duration": "2ms",
  // The default holds every message for up to 100 ms on each hop, which alone makes a block take about 400 ms.
  "p2p.flush_throttle_timeout": "1ms",
  "p2p.send_rate": "512000000",
  "p2p.recv_rate": "512000000",
  "p2p.max_packet_msg_payload_size": "65536",
  "tx_index.indexer": "null",
  "storage.discard_abci_responses": "true",
  "mempool.recheck": "false",
  "mempool.size": "100000",
  "mempool.cache_size": "200000",
  "p2p.pex": "false",
  "p2p.addr_book_strict": "false",
  "p2p.allow_duplicate_ip": "true",
  log_level: "error",
};

/** With a node down, a quarter of the heights wait for these timeouts. They are as short as the delay between sites allows. */
const OUTAGE_SETTINGS = {
  "consensus.timeout_propose": "300ms",
  "consensus.timeout_prevote": "50ms",
  "consensus.timeout_precommit": "50ms",
};

/** Under a heavy load, the nodes flush their links less often, so that each write carries more messages. */
export const settingsAt = (rate: number): Settings => (rate >= 2_000 ? { "p2p.flush_throttle_timeout": "5ms" } : {});

/**
 * The best settings that we found for thin links, by the size of the transactions. A transaction travels through the
 * mempools and again in its block, and every node forwards both, so mempool gossip matters most. These are single runs
 * of 6 s on a busy machine, as p50 and traffic over the least possible:
 *
 * | mempool gossip      | 1,000 × 250 bytes  | 8 × 32,000 bytes   |
 * | to all peers        | 5.6 s, 6.6         | 2.0 s, 6.4         |
 * | limited to one peer | 4.9 s, 6.3         | 1.3 s, 4.7         |
 * | none                | 2.8 to 4.9 s, 3.5  | 1.8 to 2.0 s, 3.4  |
 *
 * Without gossip, a transaction waits until its own node proposes. For small transactions, the limit was tried only on
 * the links that a node had dialed.
 *
 * A `send_rate` of a third or a half of the uplink, with packets of 1 KiB, was slower in every pair of runs. Flushes
 * after 1, 5 or 10 ms, and gossip that sleeps 2, 5 or 10 ms, made no clear difference. Blocks of 130 or 500 kB gained
 * nothing. Blocks of 1 MB finalized more small transactions under overload than the default size did.
 */
export const thinSettings = (bytes: number): Settings => ({
  // Every flush is padded to a frame of 1 KiB, so frequent flushes cost bandwidth.
  "p2p.flush_throttle_timeout": "10ms",
  "consensus.peer_gossip_sleep_duration": "10ms",
  [BLOCK_BYTES]: "1000000",
  // Three copies of a full block take 2.4 s, which is too close to the default of 3 s.
  "consensus.timeout_propose": "10s",
  "mempool.broadcast": String(bytes >= 10_000),
  "mempool.experimental_max_gossip_connections_to_persistent_peers": "1",
  "mempool.experimental_max_gossip_connections_to_non_persistent_peers": "1",
});

/** CometBFT also accepts every setting of its configuration file as an environment variable. */
const settingsOf = (settings: Settings): Record<string, string> =>
  Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [`CMT_${key.replace(".", "_").toUpperCase()}`, value]),
  );

async function isReady(address: string): Promise<boolean> {
  const get = async (path: string) => (await fetch(`http://${address}/${path}`).catch(() => null))?.text() ?? "";
  const peers = Number(/"n_peers":\s*"(\d+)/.exec(await get("net_info"))?.[1]);
  return peers === NODES - 1 && /"latest_block_height":\s*"[1-9]/.test(await get("status"));
}
