/** The last phase of a run with envelopes: sometimes a flood (L10), and then the readers (oracle/readers.ts). */
import { flood } from "@/extras/simulator/faults/envelopeSenders";
import { submitTo } from "@/extras/simulator/hosts/load";
import { isReliable } from "@/extras/simulator/hosts/people";
import type { Demand } from "@/extras/simulator/oracle/progress";
import { read } from "@/extras/simulator/oracle/readers";
import { mark, type World } from "@/extras/simulator/world/world";
import { txIdOf } from "@/lib/protocol/chain/transaction";

/** With a `sealedMax` of 1 the flood fills this many blocks, far more than a bystander may have to wait for. */
const FLOOD = 40;
const BYSTANDER_BLOCKS = 16;

export function* probeEnvelopes(world: World): Generator<Demand> {
  if (world.config.envelopes?.isFloodProbed) yield* probeFlood(world);
  yield* read(world);
}

/** L10: a transaction of another namespace does not wait for a flood of envelopes that reached the table before it. */
function* probeFlood(world: World): Generator<Demand> {
  const { oracle, table } = world;
  // A host that is handing over its seat closes its tab afterwards, even after healing.
  const [flooded, other] = world.hosts.filter((host) => host.node !== null && isReliable(world, host) && !host.leaving);
  if (flooded === undefined || other === undefined) return;
  flood(world, FLOOD, flooded);
  const height = oracle.chain.size;
  const describe = () => "a flood of envelopes has stopped the table";
  yield { invariant: "L10", ms: 0, blocks: BYSTANDER_BLOCKS, isMet: () => oracle.chain.size > height + 2, describe };
  const tx = { version: 1, namespace: 3, salt: new Uint8Array(0), payload: Uint8Array.of(0xff) };
  const id = txIdOf(table.networkId, tx);
  submitTo(world, other, tx, true);
  yield {
    invariant: "L10",
    ms: 0,
    blocks: BYSTANDER_BLOCKS,
    isMet: () => oracle.final.has(id),
    describe: () => `transaction ${id} of host ${other.index} still waits behind a flood of envelopes`,
  };
  mark(world, "a transaction overtook a flood of envelopes");
}
