/** `roundtable genesis FILE` writes the genesis file of a table with known validators (P36), or checks one. */
import { runCommand } from "@/lib/cli/command";
import { readWanted, USAGE, type Wanted } from "@/lib/cli/keys/genesisOptions";
import { genesisSummary } from "@/lib/cli/keys/genesisSummary";
import { withOwnCode } from "@/lib/network/server/rooms/ownCode";
import { createGenesisFile, genesisJson, readGenesisFile } from "@/lib/validator/headless/keys/genesisFile";

process.exitCode = await runCommand({ usage: USAGE, read: readWanted, run });

async function run({ path, pinned, json }: Wanted): Promise<number> {
  const created = pinned && (await createGenesisFile(path, { ...pinned, genesis: await withOwnCode(pinned.genesis) }));
  const read = created?.ok === false ? created : readGenesisFile(path);
  if (!read.ok) {
    console.error(read.error);
    return 1;
  }
  console.log(json ? JSON.stringify(genesisJson(read.value)) : genesisSummary(read.value).join("\n"));
  return 0;
}
