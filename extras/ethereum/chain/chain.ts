/** Opens the Ethereum chain of a table on a storage. rules.ts names the rules; this file stores and reads their results. */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import type { Engine, SignedTransaction } from "@/extras/ethereum/engine/types";
import { assert } from "@/lib/base/assert";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import { sha256 } from "@/lib/protocol/crypto/hash";
import { type Origin, PLAIN_ORIGIN } from "./alloc";
import { createBatch } from "./batch";
import { UNSTEERED } from "./controls";
import { contextAfter, type Derivation, type Draft, deriveGenesis, type Tip } from "./derive";
import { refusalOf } from "./faucet";
import { baseFeeAfter, NO_TRANSACTIONS } from "./header";
import { DEFAULT_RETENTION, type Retention } from "./pruning";
import { BODY, blockHashKey, HEADER, LOCATION, NUMBER, OPENED_KEYS, transactionHashKey } from "./records";
import { applyRules, startOf } from "./rules";
import { timestampAt } from "./secondRules";
import { stateIn, withStateCache } from "./states";
import { isEmpty, readTip, setDifference, setFirstTip, setProgress } from "./storedTip";
import type {
  BloomSpan,
  Change,
  Derived,
  EvmBlock,
  EvmChain,
  EvmGenesis,
  EvmHeader,
  Storage,
  TableBlock,
} from "./types";

/** Table blocks that change nothing cause one write per so many heights. After a restart the host appends the rest again. */
const UNSTORED_HEIGHTS_MAX = 64;

/** Two full blocks of a table with the default limits. */
const CACHED_SENDERS_MAX = 20_000;
const CACHED_BLOCKS_MAX = 32;

/** What the executor needs besides reading and appending. */
export interface OpenChain extends EvmChain {
  tip(): Tip;
  /** Changes what later blocks prune. */
  retain(change: Partial<Retention>): void;
  /** Makes these changes durable, together with all that the chain has appended. */
  storeDurably(changes: readonly Change[]): void;
}

/** Whether the chain cannot be opened before its first accounts have been found in the table's blocks (E15). */
export const needsOrigin = (storage: Storage, { params }: EvmGenesis): boolean =>
  params.rules?.alloc !== undefined && isEmpty(storage);

/**
 * Continues the chain in `storage`, or starts it if the storage is empty. Only one open chain may append to a storage.
 * A chain that is carried over (E21) must be in the storage already.
 * @param stateSeconds how long a replaced state stays readable
 * @param origin must be given if `needsOrigin`
 * @throws Damage if the storage belongs to another table, or is damaged; an error for a later format; and what the storage throws
 */
export function openChain(
  engine: Engine,
  plainStorage: Storage,
  genesis: EvmGenesis,
  stateSeconds = DEFAULT_RETENTION.stateSeconds,
  origin = PLAIN_ORIGIN,
): OpenChain {
  const { settlement } = genesis;
  assert(genesis.params.l1 === undefined || settlement !== undefined, "a chain with a Layer 1 has its settlement");
  const storage = withStateCache(plainStorage);
  const senders = cachingRecover(engine);
  const mayHaveOpened = storage.entries("hashes", ...OPENED_KEYS, 1).length > 0;
  const retention = { ...DEFAULT_RETENTION, stateSeconds };
  const derivation: Derivation = { engine, ...senders, mayHaveOpened, retention, settlement };
  const { onBlock, ...reads } = readsOf(storage, () => tip);
  let tip = isEmpty(storage) ? start(engine, storage, genesis, origin) : readTip(storage, genesis);
  let storedHeight = tip.tableHeight;
  let tableTimeMs = 0;
  const params = () => tip.amended ?? genesis.params;

  function* appendInSteps(sources: readonly TableBlock[]): Generator<void, Derived> {
    const draft = yield* derive(derivation, { ...tip, params: params(), batch: createBatch(storage) }, sources);
    const {
      batch,
      params: _,
      settling: _settling,
      blocks,
      skipped,
      faucetRefusals,
      controls,
      reverts,
      ...next
    } = draft;
    setDifference(batch, tip, next);
    if (batch.changes().length > 0 || next.tableHeight - storedHeight >= UNSTORED_HEIGHTS_MAX) {
      setProgress(batch, next);
      storage.write(batch.changes());
      storedHeight = next.tableHeight;
    }
    tip = next;
    tableTimeMs = sources.at(-1)?.timestampMs ?? tableTimeMs;
    blocks.forEach(onBlock);
    return { blocks, skipped, faucetRefusals, controls, reverts };
  }

  const clockAt = (nowMs: number): number => Math.max(nowMs, tip.pacing?.nowMs ?? tableTimeMs);

  return {
    genesis,
    chainId: tip.head.chainId,
    engine,
    params,
    tip: () => tip,
    retain: (change) => void Object.assign(retention, change),
    storeDurably(changes) {
      const batch = createBatch(storage);
      setProgress(batch, tip);
      storage.write([...batch.changes(), ...changes], true);
    },
    tableHeight: () => tip.tableHeight,
    settledHeight: () => (tip.queue[0]?.tableHeight ?? tip.tableHeight + 1) - 1,
    append: (sources) => finish(appendInSteps(sources)),
    appendInSteps,
    bridge: () => (tip.bridge && settlement?.view(tip.bridge, tip.tableHeight)) ?? null,
    steering: () => tip.pacing ?? UNSTEERED,
    recover: senders.recover,
    head: () => tip.head,
    nextBaseFee: () => baseFeeAfter(tip.head),
    nextContext(nowMs) {
      const timestamp = Math.max(
        timestampAt(tip.pacing ?? UNSTEERED, clockAt(nowMs)),
        tip.head.timestamp + params().blockSeconds,
      );
      const placeholder = keccak256(tip.head.hash).slice(2);
      return contextAfter({ head: tip.head, params: params() }, { seed: placeholder, blockId: placeholder }, timestamp);
    },
    faucetRefusal: (address, nowMs) => refusalOf(tip.faucet, address, clockAt(nowMs)),
    ...reads,
  };
}

function* derive(derivation: Derivation, from: Tip & Pick<Draft, "batch" | "params">, sources: readonly TableBlock[]) {
  const draft: Draft = { ...from, blocks: [], skipped: [], faucetRefusals: [], controls: [], reverts: new Map() };
  for (const source of sources) {
    if (source.height !== draft.tableHeight + 1)
      throw new RangeError(`got the table's block ${source.height}, want block ${draft.tableHeight + 1}`);
    draft.tableHeight = source.height;
    yield* applyRules(derivation, draft, source);
  }
  return draft;
}

function finish<T>(steps: Generator<void, T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

interface Reads extends Pick<EvmChain, "firstBlock" | "header" | "block" | "bloomSpan" | "locate" | "stateAt"> {
  /** Takes each derived block, once it is stored. */
  onBlock(block: EvmBlock): void;
}

function readsOf(storage: Storage, tip: () => Tip): Reads {
  const recent = new Map<number, EvmBlock>();
  const spans = createBloomSpans();

  function header(which: number | Hex): EvmHeader | null {
    if (typeof which === "string") {
      const number = storage.get("hashes", blockHashKey(which));
      return number === undefined ? null : header(NUMBER.decode(number));
    }
    if (!Number.isInteger(which) || (which !== 0 && which < tip().firstBlock) || which > tip().head.number) return null;
    const { head } = tip();
    const found = which === head.number ? head : HEADER.decode(storage.get("headers", NUMBER.encode(which)));
    spans.add(found);
    return found;
  }

  function block(which: number | Hex): EvmBlock | null {
    const cached = typeof which === "number" && which >= tip().firstBlock ? recent.get(which) : undefined;
    const found = cached ?? header(which);
    if (found === null) return null;
    const { number } = found;
    const whole = recent.get(number) ?? { ...found, ...BODY.decode(storage.get("bodies", NUMBER.encode(number))) };
    remember(recent, number, whole, CACHED_BLOCKS_MAX);
    return whole;
  }

  return {
    onBlock(added) {
      remember(recent, added.number, added, CACHED_BLOCKS_MAX);
      spans.add(added);
    },
    firstBlock: () => tip().firstBlock,
    header,
    block,
    bloomSpan: spans.spanAt,
    locate(hash) {
      const location = storage.get("hashes", transactionHashKey(hash));
      return location === undefined ? null : LOCATION.decode(location);
    },
    stateAt(number) {
      const found = number < tip().oldestState ? null : header(number);
      return found && stateIn(storage, found.stateRoot);
    },
  };
}

function cachingRecover(engine: Engine): Pick<Derivation, "recover" | "recall"> {
  // The entries leave out the transactions' bytes, so that all have the same small size.
  const senders = new Map<string, Omit<SignedTransaction, "raw">>();
  const idOf = (raw: Bytes): string => toHex(sha256(raw));
  function recall(raw: Bytes, id = idOf(raw)): SignedTransaction | null {
    const known = senders.get(id);
    return known === undefined ? null : { raw, hash: known.hash, from: known.from };
  }
  return {
    recall,
    recover(raw) {
      const id = idOf(raw);
      const known = recall(raw, id);
      if (known !== null) return known;
      const recovered = engine.recover(raw);
      if (recovered !== null) remember(senders, id, { hash: recovered.hash, from: recovered.from }, CACHED_SENDERS_MAX);
      return recovered;
    },
  };
}

function start(engine: Engine, storage: Storage, genesis: EvmGenesis, origin: Origin): Tip {
  assert(genesis.params.carriedFrom === undefined, "a chain that is carried over starts from a snapshot");
  const batch = createBatch(storage);
  const tip = deriveGenesis(engine, genesis, startOf(genesis), origin, batch);
  setFirstTip(batch, genesis.networkId, tip);
  storage.write(batch.changes(), true);
  return tip;
}

/** The union of more blocks would have most bits set, even if each block had only a few logs. */
export const SPAN_BLOCKS = 64;
/** Two million blocks, in at most 20 MB. */
const SPANS_MAX = 32_768;

/**
 * The union of the bloom filters of consecutive blocks, with which a search for logs skips them without reading a header.
 * The unions are kept only in memory, and grow with the headers that the chain derives or reads in ascending order.
 */
function createBloomSpans() {
  /** By the number of their first block. */
  const spans = new Map<number, BloomSpan>();
  const firstOf = (number: number): number => number - (number % SPAN_BLOCKS);
  return {
    add({ number, logsBloom }: Pick<EvmHeader, "number" | "logsBloom">): void {
      const first = firstOf(number);
      const span = spans.get(first) ?? { until: first, bloom: NO_TRANSACTIONS.logsBloom };
      if (span.until === number)
        remember(spans, first, { until: number + 1, bloom: union(span.bloom, logsBloom) }, SPANS_MAX);
    },
    spanAt(number: number): BloomSpan | null {
      const span = spans.get(firstOf(number));
      return span !== undefined && number < span.until ? span : null;
    },
  };
}

const union = (a: Hex, b: Hex): Hex =>
  b === NO_TRANSACTIONS.logsBloom ? a : `0x${(BigInt(a) | BigInt(b)).toString(16).padStart(512, "0")}`;
