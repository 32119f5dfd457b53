/**
 * What a devnet's faults mean for its pool. The gateway's thread writes this into memory that it shares with the chain's
 * worker, so a fault is in force at once, and also for a worker that starts later.
 */
import type { Hex } from "ox/Hex";
import type { SignedTransaction } from "@/extras/ethereum/engine/types";
import { hexOf } from "@/extras/ethereum/rpc/params";
import { decodeFields } from "@/extras/ethereum/rpc/transaction";

/** Matches the transactions that have all of the given addresses. */
export interface Parties {
  readonly from?: Hex;
  readonly to?: Hex;
}

export interface Holding {
  /** These transactions stay in the pool. */
  readonly parties?: Parties | undefined;
  /** So do the transactions whose bytes contain one of these addresses. */
  readonly named: readonly string[];
  /** Whether all other transactions are delayed too. */
  readonly isLate: boolean;
}

/** A version, which is odd during a write, and then a {@link Holding} as JSON, padded with spaces. */
export type Holds = SharedArrayBuffer;

const VERSION_BYTES = 4;
/** A validator has at most 32 faults, and so as many addresses. */
const JSON_BYTES = 2_048;

export const createHolds = (): Holds => new SharedArrayBuffer(VERSION_BYTES + JSON_BYTES);

export function setHolds(holds: Holds, holding: Holding): void {
  const version = new Int32Array(holds, 0, 1);
  Atomics.add(version, 0, 1);
  new Uint8Array(holds, VERSION_BYTES).set(new TextEncoder().encode(JSON.stringify(holding).padEnd(JSON_BYTES)));
  Atomics.add(version, 0, 1);
}

export function readerOf(holds: Holds): () => Holding {
  const version = new Int32Array(holds, 0, 1);
  let holding: Holding = { named: [], isLate: false };
  let known = 0;
  return () => {
    for (let now = Atomics.load(version, 0); now !== known; now = Atomics.load(version, 0)) {
      const json = new TextDecoder().decode(new Uint8Array(holds, VERSION_BYTES).slice());
      if (now % 2 === 0 && now === Atomics.load(version, 0)) [holding, known] = [JSON.parse(json), now];
    }
    return holding;
  };
}

export function isHeldBack({ parties, named }: Holding, { from, raw }: SignedTransaction): boolean {
  if (named.some((address) => hexOf(raw).includes(address.slice(2)))) return true;
  if (parties === undefined || (parties.from ?? from) !== from) return false;
  return parties.to === undefined || parties.to === decodeFields(raw).to;
}
