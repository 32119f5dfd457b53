/**
 * The probe: the last phase of a run with faulty observers. The network has healed, and the observers keep attacking. A new
 * host joins, clients submit transactions, and the validators vouch for the new host. Each step yields a demand of the
 * oracle (oracle/progress.ts), and run.ts advances the world until the demand is met.
 */

import { floodWithChanges } from "@/extras/simulator/faults/faultyObservers";
import { dispatch } from "@/extras/simulator/hosts/host";
import { isReliable, quit } from "@/extras/simulator/hosts/people";
import { follows } from "@/extras/simulator/oracle/access";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { type Demand, finalityDemand, seatDemand } from "@/extras/simulator/oracle/progress";
import { proofDemand } from "@/extras/simulator/oracle/proofs";
import { voteDemand } from "@/extras/simulator/oracle/pruning";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import { put } from "@/extras/simulator/world/heap";
import { pick } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";

export function* probe(world: World): Generator<Demand> {
  const joiner = world.hosts.find(({ joinsForProbe }) => joinsForProbe);
  if (joiner === undefined || !hasReliableQuorum(world)) return;
  world.oracle.isOver = false;
  joiner.gone = false;
  put(world.heap, world.nowMs, { type: "arrive", host: joiner.index });
  // From here on users only vouch for the new host, so that no validator leaves while the oracle waits.
  world.oracle.candidacy = { key: joiner.index, from: 0, seat: null, vouchers: new Set() };
  submitEverywhere(world);
  yield finalityDemand(world);
  world.oracle.isOver = true;
  if (world.hosts.some(({ role }) => role === "faultyObserver"))
    mark(world, "transactions became final while observers attacked");
  if (joiner.key !== null) yield* seat(world, joiner, joiner.key);
  // P42: an observer that the list of readers leaves out gets no blocks.
  const proofs = proofDemand(world, joiner);
  yield { ...proofs, isMet: () => proofs.isMet() || !follows(world, joiner) };
}

const validatorsOf = ({ hosts, oracle }: World): Host[] => latestSet(oracle).keys.flatMap((key) => hosts[key] ?? []);

/** A twin goes on voting for the seat of a host that has gone. */
const isSeatSilent = ({ hosts }: World, { gone, key }: Host): boolean =>
  gone && !hosts.some((other) => other.role === "twin" && other.key === key && !other.gone);

/** Whether at most f validators are faulty or gone. Changes of the validator set can leave a table with more. */
function hasReliableQuorum(world: World): boolean {
  const validators = validatorsOf(world);
  return validators.filter((host) => isReliable(world, host)).length >= quorumOf(validators.length);
}

/** Submits one transaction to each correct host, after a flood of forged changes at one of them. */
function submitEverywhere(world: World): void {
  const hosts = world.hosts.filter((host) => host.node !== null && isCorrect(host));
  floodWithChanges(world, pick(streamOf(world, "probe"), hosts));
  for (const host of hosts) {
    const tx = { version: 1, namespace: 3, salt: new Uint8Array(0), payload: Uint8Array.of(host.index) };
    dispatch(world, host, { type: "submit", request: host.nextRequest++, txs: [tx] });
  }
}

/**
 * The newcomer replaces a validator that is gone or faulty, or else gets a new seat. If the table gives silent seats away
 * (P31), a validator leaves first, and users name no seat: the newcomer must find the free one.
 */
function* seat(world: World, newcomer: Host, key: number): Generator<Demand> {
  const { oracle, table } = world;
  if (table.params.awayMs) quit(world, pick(streamOf(world, "probe"), validatorsOf(world)));
  while (hasReliableQuorum(world)) {
    const validators = validatorsOf(world);
    const isSilent = !!table.params.awayMs && validators.some((host) => isSeatSilent(world, host));
    const unreliable = validators.findIndex((host) => !isReliable(world, host));
    const seat = isSilent ? null : unreliable < 0 ? validators.length : unreliable;
    oracle.candidacy = { key, from: latestSet(oracle).from, seat, vouchers: new Set() };
    yield seatDemand(world, newcomer);
    if (!latestSet(oracle).keys.includes(key)) continue;
    if (world.config.window !== undefined) yield voteDemand(world, newcomer);
    return mark(world, isSilent ? "a vouched newcomer found a silent seat" : "a vouched newcomer got the seat offered");
  }
}
