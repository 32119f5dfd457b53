/** E21: how a snapshot file and the genesis of the table that takes it over belong together. */

import { carriedRemainder, carriedState } from "@/extras/ethereum/snapshot/carried";
import { cutRemainder, REMAINDER } from "@/extras/ethereum/snapshot/remainder";
import type { Certified } from "@/extras/ethereum/snapshot/store";
import { evmGenesisOf } from "@/extras/ethereum/thread/plan";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import type { Genesis } from "@/lib/protocol/chain/genesis";
import type { Params } from "@/lib/protocol/chain/params";
import { SnapshotError } from "./error";
import type { Snapshot, VerifiedHead } from "./verify";

/** The old table's parameters, which a new table starts from. They have nothing that makes a first state. */
export function inheritedParams({ table: { params } }: Snapshot): Params {
  const { carriedFrom: _earlier, rules, ...evm } = present(params.evm, "the chain of a snapshot");
  const { alloc: _pieces, ...kept } = present(rules, "the rules of a snapshot");
  return { ...params, evm: { ...evm, accounts: [], rules: { ...kept, chainId: 0, development: false } } };
}

/** Makes the genesis name the snapshot's state and chain ID. @param genesis has the second rules */
export function carryingOver(genesis: Genesis, { table, header, certificate, remainder }: Snapshot): Genesis {
  const evm = present(genesis.params.evm, "the inherited chain");
  const rules = { ...present(evm.rules, "the inherited rules"), chainId: REMAINDER.decode(remainder()).head.chainId };
  const first = carriedRemainder(remainder(), rules, genesis.genesisTimeMs);
  const { blockNumber, blockHash, stateRoot } = certificate.state;
  const carriedFrom = {
    ...{ networkId: table.networkId, height: header.height, logRoot: header.logRoot, blockNumber },
    ...{
      blockHash: blockHash.slice(2),
      stateRoot: stateRoot.slice(2),
      remainderHash: cutRemainder(first).hash.slice(2),
    },
  };
  return { ...genesis, params: { ...genesis.params, evm: { ...evm, rules, carriedFrom } } };
}

/**
 * Checks the snapshot's head against the genesis. The returned function takes the snapshot's remainder.
 * @throws SnapshotError, and so does the returned function
 */
export function firstStateOf(genesis: Genesis, { table, header }: VerifiedHead): (old: Bytes) => Certified {
  const evmGenesis = evmGenesisOf(genesis);
  const certificate = evmGenesis && carriedState(evmGenesis);
  const { carriedFrom, rules } = genesis.params.evm ?? {};
  if (certificate === null || carriedFrom === undefined || rules === undefined)
    throw new SnapshotError("The genesis takes over no Ethereum chain, because it was made without --from.");
  if (carriedFrom.networkId !== table.networkId || carriedFrom.height !== header.height)
    throw new SnapshotError(
      `The snapshot has table block ${header.height} of network ${table.networkId}, but the genesis needs block ${carriedFrom.height} of network ${carriedFrom.networkId}.`,
    );
  return (old) => {
    const remainder = carriedRemainder(old, rules, genesis.genesisTimeMs);
    if (cutRemainder(remainder).hash !== certificate.state.remainderHash)
      throw new SnapshotError("The snapshot has another state than the genesis names for that table block.");
    return { certificate, hasQuorum: false, remainder };
  };
}
