/** Real executors with real keys around a list of final blocks. Time is virtual, and a message takes none. */

import { createStateSigner, createVoteCheck } from "@/extras/ethereum/certificates/signatures";
import { createMemoryStorage } from "@/extras/ethereum/chain/memoryStorage";
import { GENESIS_TIME_MS, secondRules, tableBlock, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import type { EvmChain, EvmGenesis, Storage, TableBlock } from "@/extras/ethereum/chain/types";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import type { Engine } from "@/extras/ethereum/engine/types";
import { engineRecover } from "@/extras/ethereum/executor/engineRecover";
import { createExecutor } from "@/extras/ethereum/executor/executor";
import { type PeerMessage, peerMessageCodec } from "@/extras/ethereum/executor/messages";
import { type Executor, type Policy, TICK_MS } from "@/extras/ethereum/executor/types";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { bindingBytes } from "@/lib/protocol/chain/stateBinding";
import { publicKeyOf } from "@/lib/protocol/crypto/ed25519";
import { taggedHash } from "@/lib/protocol/crypto/hash";
import { signWith } from "@/lib/protocol/crypto/signer";

export interface TestNode {
  readonly executor: Executor;
  readonly storage: Storage;
  chain: EvmChain | null;
  /** The first table block that its validator has. */
  first: number;
  wanted: number | null;
  /** Changes or drops (null) what the node sends. */
  filter(message: PeerMessage, to: string): PeerMessage | null;
}

interface Start extends Partial<Pick<TestNode, "storage" | "first"> & Policy> {
  readonly engine?: Engine;
}

const secretOf = (name: string): Bytes => taggedHash(`seat ${name}`);
export const seatKeyOf = (name: string): string => toHex(publicKeyOf(secretOf(name)));

export const bindingOf = (name: string, networkId: string, address: string) => ({
  signingKey: seatKeyOf(name),
  binding: signWith(secretOf(name), bindingBytes(networkId, address)),
});

/** No node runs until the test starts it. */
export async function createTestTable(names: readonly string[], genesis: EvmGenesis = testGenesis(secondRules())) {
  const realEngine = await loadEngine();
  const [nodes, blocks] = [new Map<string, TestNode>(), [] as TableBlock[]];
  const mail: (readonly [from: string, to: string, bytes: Bytes])[] = [];
  let [seats, nowMs, logSize] = [names.map(seatKeyOf), 0, 0];

  /** Replaces a node of that name. Every node votes, and only the votes of seats count. */
  function start(
    name: string,
    { storage = createMemoryStorage(), first = 1, engine = realEngine, ...policy }: Start = {},
  ) {
    const signer = createStateSigner();
    const executor = createExecutor({
      ...{ engine, storage, genesis, signer, policy: { history: "recent", ...policy } },
      checkVote: createVoteCheck(genesis.networkId, engineRecover(engine)),
      newOpening: () => (block) => [block],
      nowMs: () => nowMs,
      send(peers, bytes) {
        const decoded = peerMessageCodec.decode(bytes);
        for (const to of peers) {
          const message = decoded.ok && node.filter(decoded.value, to);
          if (message) mail.push([name, to, peerMessageCodec.encode(message)]);
        }
      },
      onChain: (chain) => Object.assign(node, { chain }),
      onDerived() {},
      onHungry: (height) => Object.assign(node, { wanted: height + 1 }),
    });
    executor.setBindings([bindingOf(name, genesis.networkId, signer.address)]);
    const node: TestNode = { executor, storage, chain: null, first, wanted: null, filter: (message) => message };
    nodes.set(name, node);
    return node;
  }

  function settle(): void {
    const tip = { height: blocks.length, logSize, timestampMs: blocks.at(-1)?.timestampMs ?? GENESIS_TIME_MS };
    for (const [name, { executor, first }] of nodes)
      executor.setFacts({ seats, tip, first, peers: [...nodes.keys()].filter((other) => other !== name) });
    do {
      for (const [from, to, bytes] of mail.splice(0)) nodes.get(to)?.executor.receive(from, bytes);
      for (const node of nodes.values()) while (node.executor.step() || feed(node, blocks));
    } while (mail.length > 0);
  }

  function wait(ms: number): void {
    for (const untilMs = nowMs + ms; nowMs < untilMs; nowMs += TICK_MS) settle();
  }

  return {
    ...{ genesis, nodes, blocks, start, wait },
    seat(next: readonly string[]): void {
      seats = next.map(seatKeyOf);
    },
    /** Finalizes a block, and waits for its second. The blocks of even heights make a state due. */
    order(payloads: readonly Bytes[] = [], change = (block: TableBlock) => block): void {
      blocks.push(change(tableBlock(blocks.length + 1, payloads)));
      logSize += payloads.length;
      wait(1_000);
    },
  };
}

function feed(node: TestNode, blocks: readonly TableBlock[]): boolean {
  const { wanted, first, executor } = node;
  if (wanted === null || wanted < first || wanted > blocks.length) return false;
  node.wanted = null;
  executor.feed(blocks.slice(wanted - 1, wanted + 255));
  return true;
}
