/** The lines that show all of a genesis (P36). Operators compare them before they start. */

import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import { allocRows, evmRows } from "@/extras/headless/ethereum/evmOptions";
import { type GenesisFile, genesisJson } from "@/extras/headless/keys/genesisFile";
import { countOf } from "@/lib/base/format";
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";
import { canRecover } from "@/lib/protocol/consensus/recovery/memory";

export function genesisSummary(pinned: GenesisFile): readonly string[] {
  const { networkId, roomCode, name, genesisTime, api, validators, params } = genesisJson(pinned);
  const { submitters, readers, evm, ...values } = params;
  const { accounts: _accounts, faucet: _faucet, carriedFrom: _from, l1: _l1, rules, ...evmValues } = evm ?? {};
  const { alloc: _hashes, ...ruleValues } = rules ?? {};
  const n = validators.length;
  const listed = (label: string, keys: readonly string[] | undefined, none: string) =>
    (keys === undefined ? ["every peer"] : keys.length === 0 ? [none] : keys).map((key) => [label, key] as const);
  const parameters = [
    ...Object.entries({ ...values, sealedMax: values.sealedMax ?? 0 }).map(([key, value]) => `${key}=${value}`),
    ...Object.entries({ ...evmValues, ...ruleValues }).map(([key, value]) => `evm.${key}=${value}`),
  ];
  const rows: readonly (readonly [string, string])[] = [
    ["Network ID", networkId],
    ["Room code", roomCode],
    ["Name", name],
    ["HTTP API", api ? "open to programs" : "closed"],
    ...validators.map((validator, seat) => [`Seat ${seat}`, `${validator.name} ${validator.identity}`] as const),
    ...listed("Submitter", submitters, "validators only"),
    ...listed("Reader", readers, "validators and submitters only"),
    ...(evm === undefined ? [["Ethereum", "no chain"] as const] : evmRows(evm, chainIdOf(networkId, evm))),
    ...allocRows(pinned.alloc ?? []),
    ["Created", genesisTime],
    [
      "Quorum",
      `${quorum(n)} of ${n}; tolerates ${countOf(faultyMax(n), "faulty validator")}${canRecover(n) ? "" : ", and cannot recover from a lost data folder"}`,
    ],
    ["Sealing", values.sealedMax ? "clients can submit sealed transactions" : "no sealed transactions"],
    [
      "Absence",
      values.awayMs
        ? `a validator that is silent for ${values.awayMs / 1_000} s can lose its seat`
        : "no automatic replacement",
    ],
    ...parameters.toSorted().map((parameter) => ["Parameter", parameter] as const),
  ];
  return rows.map(([label, value]) => `${`${label}:`.padEnd(12)}${value}`);
}
