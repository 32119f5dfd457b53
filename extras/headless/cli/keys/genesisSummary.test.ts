import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { genesisJson, readGenesisFile } from "@/extras/headless/keys/genesisFile";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { genesisSummary } from "./genesisSummary";

test("the printed summary of a genesis file shows every validator and parameter in the file", () => {
  const read = readGenesisFile(fileURLToPath(new URL("../../keys/samples/genesis.json", import.meta.url)));
  if (!read.ok) throw new Error(read.error);
  const { genesis } = read.value;
  const pinned = { api: false, genesis: { ...genesis, params: { ...genesis.params, evm: defaultEvm() } } };
  const { format: _format, api: _api, validators, params, ...named } = genesisJson(pinned);
  const { submitters = [], evm: _evm, ...values } = params;
  const { accounts: _accounts, faucet: _faucet, rules, ...chain } = defaultEvm();
  const summary = genesisSummary(pinned).join("\n");
  for (const text of [
    ...Object.values(named),
    ...validators.map(({ name, identity }) => `${name} ${identity}`),
    ...submitters,
    ...Object.entries(values).map((entry) => entry.join("=")),
    ...Object.entries({ ...chain, ...rules }).map((entry) => `evm.${entry.join("=")}`),
  ])
    expect(summary).toContain(text);
});
