/**
 * Old tables with one seat and an Ethereum chain. Their blocks are written directly into the seat's store, because a table
 * needs seven hours for 100,000 empty blocks. A headless validator then executes those blocks, and continues the table.
 */
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { assert } from "@/lib/base/assert";
import { fromHex, toHex } from "@/lib/base/bytes";
import { copyTree } from "@/lib/cli/copyTree";
import { DEVNET_CHAIN_ID, evmParamsOf } from "@/lib/cli/devnet/ethereum";
import { removeTreeSync, renameWithRetrySync } from "@/lib/files/rename";
import { certificateFrom, type FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { EVM_RULES_RANGES, sortedEvm } from "@/lib/protocol/chain/evmParams";
import { type Genesis, openChainConfig } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { acknowledgementBytes } from "@/lib/protocol/chain/signedGenesis";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { genesisTip } from "@/lib/protocol/chain/validity";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { createSqliteSeat } from "@/lib/validator/headless/seats/sqliteSeat";
import { EMPTY_LOG } from "@/lib/validator/machine/state/log";
import { nextBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import type { WriteBatch } from "@/lib/validator/records/writes";
import { keysOf } from "@/lib/validator/runtime/testing/testNetwork";
import type { Signed } from "@/tools/bench/evm/signer";
import { signSetup, signTransfers } from "@/tools/bench/evm/token";
import { startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { freePort } from "@/tools/harness/ports";
import type { Workspace } from "@/tools/harness/workspace";

export interface Past {
  readonly code: string;
  readonly transfers: number;
  readonly emptyBlocks: number;
}

const EVM = evmParamsOf({ chainId: DEVNET_CHAIN_ID, workPerSecond: EVM_RULES_RANGES.workPerSecond[1] });
const PARAMS = unboundedParams({ ...PRESETS.fast, ...EVM, evm: sortedEvm(EVM.evm) });
/** About the gas target of an Ethereum block, so that the base fee stays low. */
const TRANSFERS_PER_BLOCK = 400;
const BLOCKS_PER_GROUP = 256;
/** Collecting metrics takes CPU time from the execution. */
const LOOK_MS = 500;
const EXECUTION_MS = 1_200_000;
/** The secrets of `keysOf(0)`. */
const SECRETS = {
  signingKey: { type: "raw", secretKey: new Uint8Array(32).fill(1) },
  vrfSecret: new Uint8Array(32).fill(101),
} as const;

/**
 * Leaves the executed table in the workspace.
 * @param cache a folder that keeps executed tables for later runs, or ""
 */
export async function prepareTable(workspace: Workspace, origin: string, past: Past, cache: string): Promise<void> {
  const folder = join(workspace.folder, past.code);
  const cached = join(cache, `${past.code}-${past.transfers}-${past.emptyBlocks}`);
  if (cache !== "" && existsSync(cached)) return copyTree(cached, folder);
  await writePast(folder, past);
  await (await startTable(workspace, origin, past)).end();
  if (cache === "") return;
  removeTreeSync(`${cached}.new`);
  copyTree(folder, `${cached}.new`);
  renameWithRetrySync(`${cached}.new`, cached);
}

/** Resolves when the validator has certified a current state. */
export async function startTable(workspace: Workspace, origin: string, { code }: Past) {
  const port = await freePort();
  const args = ["--server", origin, "--room", code, "--json"];
  const env = { ...UNSUPERVISED, METRICS_HOST: "127.0.0.1", METRICS_PORT: String(port) };
  const validator = startPeer(workspace, "validator", code, args, { env });
  await validator.until("a block", () => validator.of("block")[0]);
  async function isCertified(): Promise<boolean> {
    await pause(LOOK_MS);
    const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    const gauge = (name: string) =>
      Number(new RegExp(`^roundtable_validator_${name}\\S* (\\S+)`, "m").exec(metrics)?.[1]);
    return gauge("state_certified_block") > 0 && gauge("state_certificate_age_seconds") <= 2;
  }
  await validator.until("a certificate", isCertified, EXECUTION_MS);
  return validator;
}

async function writePast(folder: string, past: Past): Promise<void> {
  const { signing, vrf } = await keysOf(0);
  const [signingKey, vrfKey] = [toHex(signing.publicKey) as PublicKey, toHex(vrf.publicKey) as PublicKey];
  const count = 1 + past.emptyBlocks + Math.ceil(past.transfers / TRANSFERS_PER_BLOCK);
  const genesis: Genesis = {
    version: 3,
    roomCode: past.code,
    name: "an old table",
    params: PARAMS,
    genesisTimeMs: Date.now() - count * PARAMS.idleMs,
    validators: [{ signingKey, vrfKey, name: "Ada" }],
  };
  const opened = openChainConfig(genesis);
  assert(opened.ok, "the genesis is valid");
  const table = opened.value;
  mkdirSync(folder);
  const identity = { ...SECRETS, roomCode: past.code, purpose: "seat", createdAtMs: genesis.genesisTimeMs } as const;
  const store = await createSqliteSeat(join(folder, `${past.code}-${signingKey}.db`), identity);
  const acknowledgements = [await signing.sign(acknowledgementBytes(table.networkId, 0))];
  const group: WriteBatch[] = [{ signedGenesis: { genesis, attempt: 0, acknowledgements } }];
  let last = { tip: genesisTip(table), log: EMPTY_LOG };
  for (const body of bodiesOf(past)) {
    const header = { proposer: 0, timestampMs: last.tip.timestampMs + PARAMS.idleMs };
    const { grown, tip, ...block } = nextBlock(table, last, body.map(carrierOf), header);
    const vote = { type: "finality", height: tip.height, round: 0, seat: 0, blockId: tip.id } as const;
    const signature = await signing.sign(signedBytes(table.networkId, vote));
    const certificate = certificateFrom([{ ...vote, signature }]) as FinalityCertificate;
    group.push({ final: { blocks: [{ ...block, certificate }], tiles: grown.tiles }, voteFloor: tip.height + 1 });
    last = { tip, log: grown.log };
    if (group.length === BLOCKS_PER_GROUP || tip.height === count)
      await Promise.all(group.splice(0).map((batch) => store.write(batch)));
  }
  await store.settled();
  store.close();
  await store.closed();
}

function* bodiesOf({ transfers, emptyBlocks }: Past): Generator<readonly Signed[]> {
  for (let made = 0; made < emptyBlocks; made++) yield [];
  yield signSetup(DEVNET_CHAIN_ID);
  for (let first = 0; first < transfers; first += TRANSFERS_PER_BLOCK)
    yield signTransfers(DEVNET_CHAIN_ID, first, Math.min(TRANSFERS_PER_BLOCK, transfers - first));
}

const carrierOf = ({ raw }: Signed): Transaction => ({
  ...txOf(""),
  namespace: EVM.evm.namespace,
  payload: fromHex(raw.slice(2)),
});
