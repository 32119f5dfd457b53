/** The two versions of the derivation. This file is the only place that chooses between them. */
import { chainIdOf } from "./chainId";
import { startClock } from "./clock";
import type { Derivation, Draft } from "./derive";
import { applyFirstRules } from "./firstRules";
import multicall3 from "./multicall3.json" with { type: "json" };
import { applySecondRules, startPacing } from "./secondRules";
import type { ChainRules, EvmGenesis, TableBlock } from "./types";

export interface Rules extends ChainRules {
  /** Applies the table's next block to the draft. Yields after each step, so that a host can answer reads in between. */
  apply(derivation: Derivation, draft: Draft, source: TableBlock): Iterable<void>;
}

export const SECOND_RULES_CONTRACTS: ChainRules["contracts"] = [
  { address: "0xca11bde05977b3631167028862be2a173976ca11", nonce: 1, code: `0x${multicall3.runtime}` },
];

export function rulesOf({ networkId, genesisTimeMs, params }: EvmGenesis): Rules {
  const { rules } = params;
  const chainId = chainIdOf(networkId, params);
  if (rules === undefined) return { chainId, contracts: [], metering: null, firstPacing: null, apply: applyFirstRules };
  return {
    chainId,
    contracts: SECOND_RULES_CONTRACTS,
    metering: { keyless: rules.keyless },
    firstPacing: startPacing(rules, startClock(genesisTimeMs)),
    apply: (derivation, draft, source) => applySecondRules(rules, derivation, draft, source),
  };
}
