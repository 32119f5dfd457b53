/** The Ethereum node of one simulated host. It derives the chain from the host's final blocks, and logs the pool's trades. */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { openChain } from "@/extras/ethereum/chain/chain";
import { createMemoryStorage } from "@/extras/ethereum/chain/memoryStorage";
import { tableBlockOf } from "@/extras/ethereum/chain/tableBlock";
import type { Derived, EvmChain, EvmGenesis, TableBlock } from "@/extras/ethereum/chain/types";
import type { Engine } from "@/extras/ethereum/engine/types";
import { lookAt } from "@/extras/sandbox/envelopes";
import { finalIn } from "@/extras/simulator/hosts/finals";
import type { Host, World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import type { BlockId, TxId } from "@/lib/protocol/chain/ids";
import type { PoolEntry, PoolLog } from "@/lib/validator/port/pool";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { ETHER, GWEI, intentOf, quote, type Reserves, reservesOf, swappedIn, VISITOR } from "./pool";

export interface Follower {
  readonly chain: EvmChain;
  /** The newest final block that was read. The chain stays behind it while an envelope waits for answers. */
  seen: { readonly height: number; readonly id: BlockId; readonly timestampMs: number } | null;
  /** At the chain's head. */
  reserves: Reserves | null;
  /** The pool's transactions that are ordered and neither executed nor skipped yet, by their hash. */
  readonly waiting: Map<Hex, Ordered>;
  readonly entries: PoolEntry[];
  /** A swap that was opened and skipped, and that no proposer has ordered again. */
  exposed: Bytes | null;
  burnedAtMs: number;
}

type Ordered = Omit<PoolEntry, "sender" | "outcome" | "ether" | "tokens" | "gasUsed" | "feeEther" | "baseFeeGwei">;

export function genesisOf({ table }: World): EvmGenesis {
  const { networkId, genesis, params } = table;
  const evm = present(params.evm, "the parameter of an Ethereum chain");
  return { networkId, genesisTimeMs: genesis.genesisTimeMs, params: evm };
}

/**
 * Brings a follower up to date. The result depends only on the host's final blocks: if the host lacks a block that
 * `known` has read, as after a rewind, a new follower starts from block 0.
 */
export function follow(engine: Engine, world: World, host: Host, known: Follower | undefined): Follower {
  const isValid = known?.seen != null && finalIn(host, known.seen.height)?.blockId === known.seen.id;
  const follower: Follower = isValid ? known : start(engine, world);
  for (let next = finalIn(host, 1 + (follower.seen?.height ?? 0)); next !== null; ) {
    const { height, timestampMs } = next.header;
    follower.seen = { height, id: next.blockId, timestampMs };
    next = finalIn(host, height + 1);
  }
  for (;;) {
    const block = finalIn(host, follower.chain.tableHeight() + 1);
    const source = block && openedBlock(world, host, block);
    if (block === null || source === null) return follower;
    noteOrdered(follower, block, source);
    noteOutcomes(follower, follower.chain.append([source]));
  }
}

/** True if every transaction that the follower has read is executed or skipped. */
export const isCaughtUp = ({ chain, seen }: Follower): boolean => chain.settledHeight() === seen?.height;

export function logOf(follower: Follower, entriesMax: number): PoolLog {
  const { reserves, entries, exposed, seen, burnedAtMs } = follower;
  return {
    reserves: reserves && { ether: inUnits(reserves.ether, ETHER), tokens: inUnits(reserves.tokens, ETHER) },
    isSettled: isCaughtUp(follower) && exposed === null,
    sinceBurnMs: (seen?.timestampMs ?? 0) - burnedAtMs,
    entries: entries.slice(-entriesMax).sort((a, b) => a.index - b.index),
  };
}

function start(engine: Engine, world: World): Follower {
  const chain = openChain(engine, createMemoryStorage(), genesisOf(world));
  return { chain, seen: null, reserves: null, waiting: new Map(), entries: [], exposed: null, burnedAtMs: 0 };
}

/**
 * E10. Null while an envelope waits for answers. A real node's `loadOpening` gives the same blocks, but it starts
 * asynchronously, which a rewind cannot wait for.
 */
function openedBlock(world: World, host: Host, block: FinalBlock): TableBlock | null {
  if (block.body === null) return null;
  const fed = tableBlockOf({ ...block, body: block.body }, genesisOf(world).params, () => world.table);
  if (fed.sealed === undefined) return fed;
  const transactions: TableBlock["transactions"][number][] = [];
  for (const transaction of fed.transactions) {
    const look = lookAt(world, host, transaction.id as TxId);
    if (look.type === "not-sealed") transactions.push(transaction);
    else if (look.type !== "resolved") return null;
    else if (look.opening.state === "opened")
      transactions.push({ id: transaction.id, payload: look.opening.payload, isOpened: true });
  }
  return { ...fed, transactions };
}

function noteOrdered(follower: Follower, { header, txIds }: FinalBlock, { transactions }: TableBlock): void {
  const { reserves } = follower;
  for (const { id, payload, isOpened } of transactions) {
    const intent = intentOf(payload);
    if (intent === null || reserves === null) continue;
    if (intent.kind === "burn") follower.burnedAtMs = header.timestampMs;
    const hash = keccak256(payload, { as: "Hex" });
    follower.waiting.set(hash, {
      id,
      hash,
      height: header.height,
      proposer: header.proposer,
      index: header.logSize - txIds.length + txIds.indexOf(id as TxId),
      isSealed: isOpened === true,
      kind: intent.kind,
      quotedTokens: inUnits(quote(reserves, intent.value), ETHER),
      feeCapGwei: inUnits(intent.maxFeePerGas, GWEI),
    });
  }
}

function noteOutcomes(follower: Follower, { blocks, skipped }: Derived): void {
  const { chain, waiting, entries } = follower;
  if (blocks.some(({ gasUsed }) => gasUsed > 0)) follower.reserves = reservesOf(chain);
  const executed = blocks.flatMap(({ transactions, baseFeePerGas }) =>
    transactions.map((tx) => ({ ...tx, outcome: tx.success ? "executed" : "reverted", baseFee: baseFeePerGas })),
  );
  // A skipped transaction met the base fee of the block that holds the next executed transaction, or of the block to come.
  const baseFeeAt = (hash: Hex): bigint => {
    const index = waiting.get(hash)?.index ?? 0;
    return executed.find((tx) => (waiting.get(tx.hash)?.index ?? 0) > index)?.baseFee ?? chain.nextBaseFee();
  };
  const passedOver = skipped.map(({ transaction, reason }) => {
    return { ...transaction, outcome: reason, baseFee: baseFeeAt(transaction.hash), gasUsed: 0, logs: [] };
  });
  for (const { hash, raw, from, outcome, baseFee, gasUsed, logs } of [...executed, ...passedOver]) {
    const ordered = waiting.get(hash);
    if (ordered === undefined) continue;
    waiting.delete(hash);
    const sender = from === VISITOR.address ? "visitor" : "attacker";
    if (sender === "visitor") follower.exposed = ordered.isSealed && gasUsed === 0 ? raw : null;
    const { ether, tokens } = swappedIn(logs);
    entries.push({
      ...ordered,
      sender,
      outcome,
      ether: inUnits(ether, ETHER),
      tokens: inUnits(tokens, ETHER),
      gasUsed,
      feeEther: inUnits(BigInt(gasUsed) * baseFee, ETHER),
      baseFeeGwei: inUnits(baseFee, GWEI),
    });
  }
}

const inUnits = (amount: bigint, unit: bigint): number => Number(amount) / Number(unit);
