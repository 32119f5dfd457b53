/** E21: a chain that a new table has taken over. Its genesis names the state at table height 0, which needs no votes. */

import type { Certificate } from "@/extras/ethereum/certificates/format";
import { LEAD_MS_MAX } from "@/extras/ethereum/chain/clock";
import { startPacing } from "@/extras/ethereum/chain/secondRules";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import type { Bytes } from "@/lib/base/bytes";
import type { EvmRules } from "@/lib/protocol/chain/evmParams";
import { REMAINDER } from "./remainder";

/** Null if the chain begins with its own block 0. */
export function carriedState({ networkId, genesisTimeMs, params: { carriedFrom } }: EvmGenesis): Certificate | null {
  if (carriedFrom === undefined) return null;
  const { blockNumber, blockHash, stateRoot, remainderHash } = carriedFrom;
  return {
    state: {
      ...{ tableHeight: 0, tableBlockId: `0x${networkId}`, timestampMs: genesisTimeMs, blockNumber },
      ...{ blockHash: `0x${blockHash}`, stateRoot: `0x${stateRoot}`, remainderHash: `0x${remainderHash}` },
    },
    votes: [],
  };
}

/** The first remainder of the new table, without all that names the heights, the time or the parameters of the old table. */
export function carriedRemainder(old: Bytes, rules: EvmRules, genesisTimeMs: number): Bytes {
  const { head, ...kept } = REMAINDER.decode(old);
  // Timestamps must not fall, although the old clock may have been ahead, and a devnet's may have travelled.
  const headMs = 1000 * head.timestamp;
  const nowMs = Math.min(Math.max(genesisTimeMs, headMs), genesisTimeMs + LEAD_MS_MAX);
  return REMAINDER.encode({
    ...kept,
    head: { ...head, tableHeight: 0 },
    queue: [],
    pacing: { ...startPacing(rules, { tableMs: genesisTimeMs, nowMs }), offsetMs: Math.max(0, headMs - nowMs) },
    amended: null,
  });
}
