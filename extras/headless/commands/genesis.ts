/** `roundtable genesis FILE` writes the genesis file of a table with known validators (P36), or checks one. */

import { ARBITRUM_CHAIN_IDS, NOT_ON_ARBITRUM } from "@/extras/bridge/format/view";
import { carryingOver, inheritedParams } from "@/extras/ethereum/snapshotFile/carry";
import { type Snapshot, verifySnapshot } from "@/extras/ethereum/snapshotFile/verify";
import { type CommandOptions, readOptions, USAGE } from "@/extras/headless/cli/keys/genesisOptions";
import { genesisSummary } from "@/extras/headless/cli/keys/genesisSummary";
import { genesisWarnings, lossOf } from "@/extras/headless/cli/keys/genesisWarnings";
import { createGenesisFile, type GenesisFile, genesisJson, readGenesisFile } from "@/extras/headless/keys/genesisFile";
import { err, ok, type Result } from "@/lib/base/result";
import { EXIT_USAGE, runCommand } from "@/lib/cli/command";
import { withOwnCode } from "@/lib/server/rooms/ownCode";

process.exitCode = await runCommand({ usage: USAGE, read: readOptions, run });

async function run({ path, pinned: given, from, allocated, json }: CommandOptions): Promise<number> {
  const snapshot = from && (await verifySnapshot(from.path, from.network));
  const pinned = from && snapshot ? carriedOver(from, snapshot) : ok(given);
  if (!pinned.ok) {
    console.error(pinned.error);
    return EXIT_USAGE;
  }
  const { value } = pinned;
  const l1ChainId = value?.genesis.params.evm?.l1?.chainId ?? 0;
  if (ARBITRUM_CHAIN_IDS.includes(l1ChainId)) {
    console.error(`got --l1-chain-id ${l1ChainId}, but ${NOT_ON_ARBITRUM}`);
    return EXIT_USAGE;
  }
  const created = value && (await createGenesisFile(path, { ...value, genesis: await withOwnCode(value.genesis) }));
  const read = created?.ok === false ? created : readGenesisFile(path);
  if (!read.ok) {
    console.error(read.error);
    return 1;
  }
  console.log(json ? JSON.stringify(genesisJson(read.value)) : genesisSummary(read.value).join("\n"));
  for (const warning of genesisWarnings(read.value, { allocated, snapshot })) console.error(warning);
  return 0;
}

/** E21. */
function carriedOver(
  { pin, acceptsLoss }: NonNullable<CommandOptions["from"]>,
  snapshot: Snapshot,
): Result<GenesisFile, string> {
  const pinned = pin(inheritedParams(snapshot));
  if (!pinned.ok) return pinned;
  if (!acceptsLoss)
    return err(
      `missing required option --accept-loss: ${lossOf(snapshot)}. \`snapshot write\` lists the later transactions that its gateway has.`,
    );
  return ok({ ...pinned.value, genesis: carryingOver(pinned.value.genesis, snapshot) });
}
