/** Lying executors. A liar runs the real executor, and this file changes what it sends. */
import type { Hex } from "ox/Hex";
import { type SignedState, stateDigest, type Vote } from "@/extras/ethereum/certificates/format";
import type { StateSigner } from "@/extras/ethereum/certificates/signatures";
import type { MessageOf, PeerMessage } from "@/extras/ethereum/executor/messages";
import { injectFault } from "@/extras/simulator/faults/draws";
import { noise } from "@/extras/simulator/faults/envelopeMakers";
import type { StateLie } from "@/extras/simulator/faults/faultNames";
import { latestSet } from "@/extras/simulator/oracle/setBooks";
import { signerOf } from "@/extras/simulator/world/keys";
import { integer, pick, type Random } from "@/extras/simulator/world/random";
import { toHex } from "@/lib/base/bytes";
import type { EvmNode, StateRun, Worker } from "./types";

/** No real state has this block number, so the oracle can tell that a node downloads a forged state. */
export const FORGED_NUMBER = 1_000_000;
const OTHER_NETWORK = "ee".repeat(32);
const SLOW_MS_MAX = 12_000;

interface Sending {
  readonly run: StateRun;
  readonly node: EvmNode;
  readonly signer: StateSigner;
}

/** What a node sends in place of this message, and after which delay. */
export function withLies(sending: Sending, message: PeerMessage): [readonly PeerMessage[], number] {
  const { run, node } = sending;
  const lies = node.lies.filter((lie) => message.type === (lie.endsWith("pieces") ? "pieces" : "votes"));
  if (lies.length === 0) return [[message], 0];
  const lie = pick(node.random, lies);
  injectFault(run.world, lie, `host ${node.host.index}`);
  if (message.type === "votes") return [falseVotes(sending, lie, message), 0];
  if (message.type === "pieces" && lie === "false pieces") return [[falsePieces(node.random, message)], 0];
  return [lie === "slow pieces" ? [message] : [], integer(node.random, 0, SLOW_MS_MAX)];
}

function falseVotes({ run, node, signer }: Sending, lie: StateLie, message: MessageOf<"votes">): PeerMessage[] {
  const { keys, world, genesis } = run;
  const { state, votes } = message.certificate;
  const forged = forgedState(node.random, state);
  const latest = latestSet(world.oracle);
  const signature = signer.sign(stateDigest(genesis.networkId, forged));
  const voteOf = (key: number, network?: string): Vote => ({ ...keys.bind(key, signer.address, network), signature });
  const saying = (all: readonly Vote[]): PeerMessage => ({ type: "votes", certificate: { state: forged, votes: all } });
  const own = voteOf(node.host.index);
  switch (lie) {
    case "vote for a wrong state":
      return [saying(latest.keys.map(() => own))];
    case "votes for two states":
      return pick(node.random, [[message], [message, saying([own])], [saying([own]), message]]);
    case "forged binding":
      return [saying(latest.keys.map((key) => ({ ...own, signingKey: signerOf(key).publicKey })))];
    case "copied binding": {
      const copied = run.nodes.flatMap(({ host, worker }) =>
        worker?.boundKey ? { ...keys.bind(host.index, worker.signer.address), signature } : [],
      );
      return [saying(pick(node.random, [copied, votes]))];
    }
    case "binding of another network":
      return [saying(latest.keys.map((key) => voteOf(key, OTHER_NETWORK)))];
    default:
      return [];
  }
}

/** The validators that have left sign a forged state together with the liars. Null if they spare this node. */
export function offerOfFormer(run: StateRun, { host, random }: EvmNode, worker: Worker): PeerMessage | null {
  const { world, keys, nodes, signed, genesis } = run;
  const latest = latestSet(world.oracle);
  // P34: they could also forge the table for a host that has fallen behind. A new host must not trust them.
  if (Math.max(worker.height, host.joinsForProbe ? worker.startHeight : 0) < latest.from) return null;
  const real = [...signed.values()].at(-1);
  if (latest.from === 1 || real === undefined || !injectFault(world, "state of former validators", "")) return null;
  const state = forgedState(random, real);
  const signature = keys.forger.sign(stateDigest(genesis.networkId, state));
  const hasLeft = (key: number) => world.hosts[key]?.gone && !latest.keys.includes(key);
  const votes = [...new Set(world.oracle.sets.flatMap((set) => set.keys))]
    .filter((key) => hasLeft(key) || nodes[key]?.lies.length)
    .map((key) => ({ ...keys.bind(key, keys.forger.address), signature }));
  return { type: "votes", certificate: { state, votes } };
}

function forgedState(random: Random, state: SignedState): SignedState {
  const hash: Hex = `0x${toHex(noise(random, 32))}`;
  const ahead = { blockNumber: FORGED_NUMBER, tableHeight: state.tableHeight + pick(random, [0, 1, 20, 2 ** 40]) };
  return { ...state, ...pick(random, [ahead, ahead, { remainderHash: hash }, { tableBlockId: hash }]) };
}

function falsePieces(random: Random, message: MessageOf<"pieces">): PeerMessage {
  const { values } = message;
  const at = integer(random, 0, values.length - 1);
  const flipped = values.map((value, i) => {
    const place = i === at ? integer(random, 0, value.length - 1) : -1;
    return value.map((byte, j) => (j === place ? byte ^ 1 : byte));
  });
  const cut = values.map((value, i) => (i === at ? value.slice(0, pick(random, [0, -1])) : value));
  return { ...message, values: pick(random, [flipped, flipped, cut, values.toReversed(), values.slice(0, 1), []]) };
}
