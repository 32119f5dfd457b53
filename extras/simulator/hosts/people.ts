/**
 * Simulates the users of a table whose validator set can change. They vouch for newcomers, offer the seats of
 * validators that have left, hand over their own seats, and close their tabs permanently or for a long time. Each user
 * acts on what their own page shows, and knows which validators have left. Honest users vouch only for honest
 * newcomers, and the users of liars only for liars.
 */

import { injectFault } from "@/extras/simulator/faults/draws";
import { crash } from "@/extras/simulator/faults/failures";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { releasePromises } from "@/extras/simulator/oracle/pool";
import { setAt } from "@/extras/simulator/oracle/setBooks";
import type { Candidacy } from "@/extras/simulator/oracle/state";
import type { SeatingConfig } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { keyIndexOf, signerOf } from "@/extras/simulator/world/keys";
import { chance, exponential, pick } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import {
  type Host,
  isCorrect,
  mark,
  type PeopleEvent,
  type SimEvent,
  type World,
} from "@/extras/simulator/world/world";
import type { PublicKey, Seat } from "@/lib/protocol/chain/ids";
import type { Validator } from "@/lib/protocol/chain/validatorSet";
import { newcomersOf } from "@/lib/validator/machine/requests/asks";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { dispatch } from "./host";

const EVENTS: readonly PeopleEvent[] = ["click", "depart", "absence"];
/** The probability that a user resubmits an old change transaction instead of clicking. */
const REPEATS = 0.1;

export function startPeople(world: World): void {
  if (world.config.seating !== undefined) for (const type of EVENTS) again(world, world.config.seating, type, 0);
}

function again(world: World, seating: SeatingConfig, type: PeopleEvent, number: number): void {
  const everyMs = { click: seating.clickEveryMs, depart: seating.departEveryMs, absence: seating.absenceEveryMs }[type];
  if (everyMs === 0) return;
  const afterMs = 1 + Math.floor(exponential(streamOf(world, `every ${type}`), everyMs));
  put(world.heap, world.nowMs + afterMs, { type, number });
}

export function act(world: World, { type, number }: Extract<SimEvent, { type: PeopleEvent }>): void {
  const { seating } = world.config;
  if (seating === undefined || (world.healed && type !== "click")) return;
  again(world, seating, type, number + 1);
  const { candidacy } = world.oracle;
  if (type === "click") return candidacy === null ? click(world, seating) : vouchForCandidate(world, candidacy);
  const sitting = world.hosts.filter((host) => host.key !== null && host.seat !== null && isReliable(world, host));
  if (sitting.length === 0) return;
  const random = streamOf(world, type);
  const host = pick(random, sitting);
  if (type === "absence") return stayAway(world, host, Math.ceil(exponential(random, seating.absenceMs)), number);
  // The validator either hands over its seat, to a newcomer or for removal, or leaves without notice.
  if (chance(random, 0.5)) host.leaving = true;
  else quit(world, host);
}

/** Whether the host is a correct validator or newcomer that has no planned storage or signer fault and has not left. */
export const isReliable = (world: World, host: Host): boolean =>
  (host.role === "seat" || host.role === "newcomer") &&
  isCorrect(host) &&
  !host.gone &&
  !world.config.weak.some(({ seat }) => seat === host.key);

function click(world: World, seating: SeatingConfig): void {
  const random = streamOf(world, "click");
  const able = world.hosts.filter(
    ({ node, paused, role }) => node !== null && paused === null && role !== "faultyObserver",
  );
  if (able.length === 0) return;
  const host = pick(random, able);
  const node = host.node as NodeState;
  const { decisions } = world.oracle;
  if (!world.healed && decisions.length > 0 && chance(random, REPEATS)) {
    const tx = { ...pick(random, decisions), salt: Uint8Array.of(1, decisions.length & 0xff) };
    return void dispatch(world, host, { type: "submit", request: host.nextRequest++, txs: [tx] });
  }
  if (host.leaving) {
    if (host.seat !== null) dispatch(world, host, { type: "leave", successor: successorOf(world, host, node) });
    else quit(world, host);
  } else if (host.seat !== null) vouch(world, seating, host, node);
}

/** The newcomers that this host's user knows and trusts, in the order of the hosts. */
const waitingAt = ({ hosts }: World, host: Host, node: NodeState): readonly Host[] =>
  newcomersOf(node)
    .flatMap(({ signingKey }) => hosts[keyIndexOf(signingKey)] ?? []) // A made-up request has no host.
    .filter((newcomer) => newcomer.liar === host.liar && !newcomer.gone)
    .sort((a, b) => a.index - b.index);

/** The last newcomer, so that the newcomers that are offered other seats compete with the successor. */
function successorOf(world: World, host: Host, node: NodeState): PublicKey | null {
  const last = waitingAt(world, host, node).at(-1);
  return last === undefined ? null : signerOf(last.key as number).publicKey;
}

/**
 * Vouches for the waiting newcomers, and offers the first free seat to the first newcomer, and so on. Of the other
 * newcomers, every second one is trusted only with a seat that is handed to it.
 */
function vouch(world: World, { seatsMax }: SeatingConfig, host: Host, node: NodeState): void {
  const hostOf = ({ signingKey }: Validator): Host => world.hosts[keyIndexOf(signingKey)] as Host;
  // If the table gives silent seats away automatically, users do not offer those seats.
  const isLeft = (owner: Validator): boolean => !node.table.params.awayMs && hostOf(owner).gone;
  const free = node.table.validators.flatMap((owner, seat): Seat[] => (isLeft(owner) ? [seat] : []));
  if (node.table.n < seatsMax) free.push(node.table.n);
  for (const [i, newcomer] of waitingAt(world, host, node).entries()) {
    if (host.node !== node) return;
    const key = newcomer.key as number;
    const seat = free[i] ?? (key % 2 === 0 ? "any" : "handover");
    dispatch(world, host, { type: "vouch", key: signerOf(key).publicKey, seat });
  }
}

/** The user of each reliable validator vouches for the candidate once, as soon as the page lists its request. */
function vouchForCandidate(world: World, { key, from, seat, vouchers }: Candidacy): void {
  const { publicKey } = signerOf(key);
  for (const host of world.hosts) {
    const { node, index } = host;
    if (node?.table.from !== from || host.seat === null || vouchers.has(index) || !isReliable(world, host)) continue;
    if (!newcomersOf(node).some(({ signingKey }) => signingKey === publicKey)) continue;
    vouchers.add(index);
    dispatch(world, host, { type: "vouch", key: publicKey, seat: seat ?? "any" });
  }
}

/** Closes the tab permanently, if the remaining validators can continue without it. */
export function quit(world: World, host: Host): void {
  if (host.gone || !canSpare(world, host) || !injectFault(world, "left for good", `host ${host.index}`)) return;
  crash(world, host);
  host.present = false;
  host.gone = true;
  releasePromises(world, host);
}

/**
 * Whether the other reliable hosts are a quorum in every validator set that may decide a block above their highest one.
 */
function canSpare(world: World, host: Host): boolean {
  const { oracle, hosts } = world;
  if (world.executors?.isNeeded(host)) return false;
  const others = hosts.filter((other) => other !== host && isReliable(world, other));
  const reached = Math.max(0, ...others.map(({ disk }) => disk.blocks.length));
  const sets = oracle.sets.slice(oracle.sets.indexOf(setAt(oracle, reached + 1))).map(({ keys }) => keys);
  return [...sets, withWeakNewcomers(world, sets.at(-1) ?? [])].every(
    (keys) => others.filter(({ key }) => keys.includes(key as number)).length >= quorumOf(keys.length),
  );
}

/** The validators may have approved a further seat already, for a newcomer that will lose its store. */
function withWeakNewcomers({ config, hosts }: World, keys: readonly number[]): readonly number[] {
  const waiting = config.weak
    .filter(({ seat, kind }) => kind === "restore" && hosts[seat]?.role === "newcomer" && !keys.includes(seat))
    .map(({ seat }) => seat);
  return keys.length < (config.seating?.seatsMax ?? 0) ? [...keys, ...waiting] : keys;
}

function stayAway(world: World, host: Host, forMs: number, number: number): void {
  if (!host.present || !injectFault(world, "long absence", `${number}`)) return;
  crash(world, host);
  host.present = false;
  put(world.heap, world.nowMs + forMs, { type: "arrive", host: host.index });
}

/** A host has got a seat. Some newcomers leave permanently at this moment. */
export function onSeated(world: World, host: Host): void {
  const { seating } = world.config;
  if (seating === undefined || host.role !== "newcomer" || host.liar || world.healed) return;
  if (!chance(streamOf(world, "silent"), seating.silent) || !canSpare(world, host)) return;
  quit(world, host);
  if (host.gone) mark(world, "a newcomer fell silent as soon as it had its seat");
}
