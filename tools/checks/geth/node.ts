/** Runs stock geth without any networking but HTTP on loopback, and feeds it blocks through the Engine API. */
import { execFile, spawn, spawnSync } from "node:child_process";
import { createHmac, randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished } from "vitest";
import { startOf } from "@/extras/ethereum/chain/rules";
import type { EvmBlock, EvmChain } from "@/extras/ethereum/chain/types";
import { SYSTEM_CONTRACTS } from "@/extras/ethereum/engine/systemContracts";
import { formatBlock } from "@/extras/ethereum/rpc/format";
import { hexOf, quantity } from "@/extras/ethereum/rpc/params";
import { requestOf } from "@/extras/ethereum/rpc/testing/testServer";
import { endWithUs } from "@/lib/cli/children";
import { cacheFolder, fillOnce } from "@/tools/harness/cache";

/** `.ci/install` reads this line. */
const VERSION = "1.17.10";

/** The executable that `GETH` names, or else one that Go builds on first use. Null if there is neither. */
export async function findGeth(): Promise<string | null> {
  if (process.env.GETH) return process.env.GETH;
  const folder = cacheFolder(`geth-${VERSION}`);
  const program = join(folder, process.platform === "win32" ? "geth.exe" : "geth");
  if (existsSync(program)) return program;
  if (spawnSync("go", ["version"]).status !== 0) return null;
  await fillOnce(folder, "geth", (draft) =>
    promisify(execFile)("go", ["install", `github.com/ethereum/go-ethereum/cmd/geth@v${VERSION}`], {
      env: { ...process.env, GOBIN: draft, CGO_ENABLED: "0" },
    }),
  );
  return program;
}

const BLOCK_FORKS = "homestead eip150 eip155 eip158 byzantium constantinople petersburg istanbul berlin london";

/** Follows E2 of the specification, and takes nothing from the chain's own block 0. */
function genesisOf({ chainId, genesis }: EvmChain) {
  const { networkId, genesisTimeMs, params } = genesis;
  return {
    config: {
      chainId,
      ...Object.fromEntries(BLOCK_FORKS.split(" ").map((fork) => [`${fork}Block`, 0])),
      ...{ terminalTotalDifficulty: 0, shanghaiTime: 0, cancunTime: 0, pragueTime: 0, osakaTime: 0 },
      blobSchedule: {
        cancun: { target: 3, max: 6, baseFeeUpdateFraction: 3338477 },
        prague: { target: 6, max: 9, baseFeeUpdateFraction: 5007716 },
      },
    },
    timestamp: quantity(Math.floor(genesisTimeMs / 1000)),
    gasLimit: quantity(params.gasLimit),
    difficulty: "0x0",
    baseFeePerGas: quantity(1_000_000_000),
    mixHash: `0x${networkId}`,
    alloc: Object.fromEntries([
      ...params.accounts.map(({ address, balance }) => [address, { balance }]),
      ...[...SYSTEM_CONTRACTS, ...startOf(genesis).contracts].map(({ address, nonce, code }) => [
        address,
        { balance: "0", nonce: quantity(nonce), code },
      ]),
    ]),
  };
}

/** No flag turns off the peer-to-peer listener, which would otherwise listen on all interfaces. */
const CONFIG = `[Node.P2P]
ListenAddr = ""
NoDial = true
DiscoveryV4 = false
DiscoveryV5 = false
`;

const FLAGS = `--nodiscover --maxpeers=0 --nat=none --bootnodes= --ipcdisable --pcscdpath= --syncmode=full --cache=128
  --http --http.addr=127.0.0.1 --http.port=0 --http.api=eth,net,debug,txpool --authrpc.addr=127.0.0.1 --authrpc.port=0
  --rpc.txfeecap=0 --datadir.minfreedisk=0 --config=config.toml --authrpc.jwtsecret=secret`.split(/\s+/);

/** Starts geth in a temporary folder. Both are gone when the test ends. @param chain null for geth's own development chain */
async function launch(program: string, chain: EvmChain | null, flags: readonly string[] = []) {
  const folder = await mkdtemp(join(tmpdir(), "roundtable-geth-"));
  const secret = randomBytes(32);
  await writeFile(join(folder, "secret"), secret.toString("hex"));
  await writeFile(join(folder, "config.toml"), CONFIG);
  const own = chain === null ? ["--dev"] : ["--override.genesis=genesis.json"];
  if (chain !== null) await writeFile(join(folder, "genesis.json"), JSON.stringify(genesisOf(chain)));
  // geth inherits no environment variables, because it also reads its flags from them.
  const env = { NODE_ENV: process.env.NODE_ENV };
  const child = spawn(resolve(program), [...FLAGS, "--datadir=data", ...own, ...flags], {
    cwd: folder,
    env,
    stdio: ["ignore", "ignore", "pipe"],
  });
  endWithUs(child, "SIGKILL");
  const ended = once(child, "close");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await Promise.allSettled([ended]);
    await rm(folder, { recursive: true, force: true });
  });
  const urls = await new Promise<{ open: string; engine: string }>((done, fail) => {
    let log = "";
    const urlOf = (auth: boolean) => new RegExp(`HTTP server started +endpoint=(\\S+) +auth=${auth}`).exec(log)?.[1];
    child.stderr.on("data", (text) => {
      log += text;
      const [open, engine] = [urlOf(false), urlOf(true)];
      // A development chain has no Engine API.
      if (open && (engine || chain === null)) done({ open: `http://${open}`, engine: `http://${engine}` });
    });
    ended.then(() => fail(new Error(`geth ended:\n${log}`)), fail);
  });
  return { urls, secret };
}

/**
 * By default, `geth --dev` has only Amsterdam's prices for instructions, so its costs match no public network. Under all of
 * Amsterdam, the portal's deployment exceeds the default block gas limit.
 */
const FORK_FLAGS = { default: [], Amsterdam: ["--override.amsterdam=0", "--dev.gaslimit=60000000"] } as const;

/** Resolves to the URL of `geth --dev`. */
export const startDevGeth = async (program: string, fork: keyof typeof FORK_FLAGS): Promise<string> =>
  (await launch(program, null, FORK_FLAGS[fork])).urls.open;

/** Starts geth with the chain's genesis. */
export async function startGeth(program: string, chain: EvmChain) {
  const { urls, secret } = await launch(program, chain);
  const engine = (method: string, ...params: unknown[]) =>
    post(urls.engine, requestOf(method, params), { authorization: `Bearer ${tokenOf(secret)}` });
  return {
    post: (body: unknown) => post(urls.open, body),
    /** geth executes each block and makes it the final head. The test fails if geth finds a block invalid. */
    async follow(blocks: readonly EvmBlock[]): Promise<void> {
      for (const block of blocks) {
        const { number, hash, parentBeaconBlockRoot } = block;
        const payload = await engine("engine_newPayloadV4", payloadOf(block), [], parentBeaconBlockRoot, []);
        expect(payload, `block ${number}`).toMatchObject({ result: { status: "VALID" } });
        const heads = { headBlockHash: hash, safeBlockHash: hash, finalizedBlockHash: hash };
        const choice = await engine("engine_forkchoiceUpdatedV3", heads, null);
        expect(choice, `block ${number}`).toMatchObject({ result: { payloadStatus: { status: "VALID" } } });
      }
      // geth indexes transactions in the background.
      const lastHash = blocks.flatMap(({ transactions }) => transactions).at(-1)?.hash;
      const indexed = async () => (await post(urls.open, requestOf("eth_getTransactionReceipt", [lastHash]))).result;
      await expect.poll(indexed, { timeout: 60_000 }).toBeTruthy();
    },
  };
}

async function post(url: string, body: unknown, headers: Record<string, string> = {}) {
  const request = { method: "POST", headers: { "content-type": "application/json", ...headers } };
  return JSON.parse(await (await fetch(url, { ...request, body: JSON.stringify(body) })).text());
}

function tokenOf(secret: Buffer): string {
  const text = [{ alg: "HS256", typ: "JWT" }, { iat: Math.floor(Date.now() / 1000) }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${text}.${createHmac("sha256", secret).update(text).digest("base64url")}`;
}

const payloadOf = (block: EvmBlock) => ({
  parentHash: block.parentHash,
  feeRecipient: block.coinbase,
  stateRoot: block.stateRoot,
  receiptsRoot: block.receiptsRoot,
  logsBloom: block.logsBloom,
  prevRandao: block.prevRandao,
  blockNumber: quantity(block.number),
  gasLimit: quantity(block.gasLimit),
  gasUsed: quantity(block.gasUsed),
  timestamp: quantity(block.timestamp),
  extraData: "0x",
  baseFeePerGas: quantity(block.baseFeePerGas),
  blockHash: block.hash,
  transactions: block.transactions.map(({ raw }) => hexOf(raw)),
  withdrawals: formatBlock(block, false).withdrawals,
  blobGasUsed: "0x0",
  excessBlobGas: "0x0",
});
