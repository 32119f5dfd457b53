/**
 * Progress in a healed network with at most f faulty validators and any number of faulty observers. L4: accepted
 * transactions become final. L5: a vouched newcomer gets a seat. L6 is in proofs.ts.
 *
 * A bound is a time, for the validator's timers, followed by a number of blocks of correct proposers. Blocks are counted
 * instead of rounds because the draw can choose faulty proposers many times in a row; L1 checks that the others decide.
 */
import { type Host, isCorrect, type World } from "@/extras/simulator/world/world";
import type { Height } from "@/lib/protocol/chain/ids";
import { follows } from "./access";
import { capacityOf } from "./admission";
import { owedBelowAnchor } from "./answers";
import { ANSWER_HEIGHTS } from "./envelopes";
import { faultyMax } from "./ownCodec";
import { keyAt, latestSet } from "./setBooks";

/** A condition that must hold within a bound. */
export interface Demand {
  readonly invariant: "L4" | "L5" | "L6" | "L8" | "L9" | "L10" | "L13" | "L14" | "L15" | "L17" | "L18" | "L21";
  readonly ms: number;
  readonly blocks: number;
  readonly isMet: () => boolean;
  /** Describes the state if the bound is exceeded. */
  readonly describe: () => string;
}

/** Time for a host to announce its pending transactions again, and for requests to silent peers to time out. */
const SPREAD_MS = 10_000;
const BLOCKS_MIN = 16;
/** A proposer may shrink its blocks, but not below this many transactions. */
const BLOCK_TXS_MIN = 256;
/** P31: time for a newcomer to catch up and to notice a silent seat, and how long it asks for each possible seat. */
const NOTICE_MS = 60_000;
const TURN_MS = 20_000;

/** The blocks that empty a mempool of this size if it gets only one of a proposer's n + 1 turns. */
function blocksFor({ oracle, table }: World, pending: number): number {
  const turns = latestSet(oracle).keys.length + 1;
  return BLOCKS_MIN + turns * Math.ceil(pending / Math.min(BLOCK_TXS_MIN, table.params.maxBlockTxs));
}

const backlogOf = ({ hosts }: World): number =>
  Math.max(...hosts.map((host) => (isCorrect(host) ? (host.node?.pool.laneOf.size ?? 0) : 0)));

const unansweredOf = ({ node }: Host): number =>
  [...(node?.admission.requests.values() ?? [])].reduce((sum, { open }) => sum + open, 0);

/**
 * P19: how often a host must fill its share of the mempool to admit the transactions of a gateway's clients that still
 * wait. While faulty observers keep the mempool full, each of these portions queues behind a new backlog.
 */
function portionsOf(world: World, host: Host): number {
  const { node } = host;
  if (node === null || !isCorrect(host)) return 0;
  const requests = [...node.admission.requests.values()].filter(({ client }) => client !== null);
  const waiting = requests.reduce((sum, { entries, next }) => sum + entries.length - next, 0);
  return Math.ceil(waiting / Math.ceil(capacityOf(node) / latestSet(world.oracle).keys.length));
}

/** L4, for submissions that have just been made. */
export function finalityDemand(world: World): Demand {
  const { oracle, hosts } = world;
  // A node that may not read (P42) gets no blocks, so its full mempool never makes room for the waiting submissions.
  const unanswered = (): number =>
    hosts.reduce((sum, host) => sum + (isCorrect(host) && follows(world, host) ? unansweredOf(host) : 0), 0);
  const isStoring = (): boolean =>
    hosts.some((host) => isCorrect(host) && host.writes.some(({ purpose }) => purpose.type === "submitted"));
  const isAttacked = hosts.some(({ role }) => role === "faultyObserver");
  const portions = isAttacked ? Math.max(...hosts.map((host) => portionsOf(world, host))) : 0;
  return {
    invariant: "L4",
    ms: SPREAD_MS,
    blocks: blocksFor(world, (1 + portions) * backlogOf(world) + unanswered()),
    isMet: () => oracle.waiting === 0 && unanswered() === 0 && !isStoring(),
    describe() {
      const [id, host] = [...oracle.accepted].find(([id]) => !oracle.final.has(id)) ?? [];
      const first = id === undefined ? "" : `, the first is ${id} of host ${host}`;
      return `${unanswered()} submissions have no response and ${oracle.waiting} accepted transactions are not final${first}`;
    },
  };
}

/** L5. Any change of the validator set meets it: the approvals then start again, so the caller makes a new demand. */
export function seatDemand(world: World, newcomer: Host): Demand {
  const { oracle, table } = world;
  const set = latestSet(oracle);
  // Each faulty validator can cost two turns: one for a false invitation, and one by being silent towards the newcomer.
  const turns = 2 * faultyMax(set.keys.length) + 2;
  const waits = world.hosts.map((host) => (host.node === null ? 0 : anchorWait(world, host)));
  return {
    invariant: "L5",
    ms: (table.params.awayMs ?? 0) + NOTICE_MS + turns * TURN_MS,
    blocks: BLOCKS_MIN + blocksFor(world, backlogOf(world)) + Math.max(...waits),
    isMet: () => latestSet(oracle) !== set,
    describe() {
      const { node, index } = newcomer;
      const vouched = `vouched for by hosts [${[...(oracle.candidacy?.vouchers ?? [])]}] for seat ${oracle.candidacy?.seat}`;
      return `host ${index} has no seat: ${vouched}, it is at height ${node?.core.tip.height} of ${oracle.chain.size} and asks for seat ${node?.seating.own?.seat}`;
    },
  };
}

/** P38: a validator that may owe answers for blocks below its anchor attests no change until they are 256 heights old. */
export function anchorWait(world: World, host: Host): number {
  const tip = world.oracle.chain.size;
  return Math.max(0, ...owedBelowAnchor(world, host, tip + 1).map((height) => height + ANSWER_HEIGHTS - tip));
}

/** The number of final blocks above a height whose proposer is correct. */
export function correctBlocksAbove(world: World, height: Height): number {
  let blocks = 0;
  for (let at = height + 1; at <= world.oracle.chain.size; at++) {
    const key = keyAt(world, at, world.oracle.chain.get(at)?.proposer ?? 0);
    if (key !== undefined && !((world.oracle.faulty >> key) & 1)) blocks++;
  }
  return blocks;
}
