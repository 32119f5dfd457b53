/** Test support: the options with which headless validators join a fast table of these founders. */

import { readOptions } from "@/extras/headless/cli/keys/genesisOptions";
import type { KeyPair } from "@/extras/headless/keys/keyFile";
import { assert } from "@/lib/base/assert";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import { withOwnCode } from "@/lib/server/rooms/ownCode";

export async function pinnedTable(keys: Readonly<Record<string, KeyPair>>) {
  const founders = Object.entries(keys).map(([name, key]) => `--validator=${name}=${identityLine(key)}`);
  const asked = readOptions(["table.json", "--preset=fast", ...founders]);
  assert(asked.ok && asked.value.pinned !== null, "the options describe a genesis");
  const genesis = await withOwnCode(asked.value.pinned.genesis);
  return { roomCode: genesis.roomCode, networkId: networkIdOf(genesis), genesis: { genesis, api: false } };
}
