/** The blocks of the certified chain: a certificate proves the newest header, and hashes lead from there to all older ones. */
import type { Hex } from "ox/Hex";
import type { EvmBlock } from "@/extras/ethereum/chain/types";
import { isLatest, isRecord, parseHash, parseQuantity, quantity } from "@/extras/ethereum/rpc/params";
import { present } from "@/lib/base/assert";
import { remember } from "@/lib/base/recent";
import { unverifiable } from "@/lib/client/refusals";
import { fields, orNull } from "@/lib/protocol/lightClient/forms";
import { proveBlock } from "./bodies";
import type { Certified } from "./certified";
import { type Ask, type AskEach, dataForm, quantityForm } from "./gateway";
import { expectValue, HISTORY, type ProvenBlock, proveHeader, proveRecentHash } from "./proofs";

interface HistoryDeps {
  readonly ask: Ask;
  readonly askEach: AskEach;
  readonly certified: Certified;
  /** The newest block in which the caller has seen a receipt. */
  readonly written: () => number;
}

export type History = ReturnType<typeof createHistory>;

/** The headers of one batch, which take about 300 KB. */
const PAGE = 256;
/** Fewer headers than this are smaller than the proof of a hash in the state. */
const NEAR = 8;
/** One mark for each page covers a million blocks. */
const MARKS_MAX = 4_096;
/** Callers read the receipts of one block one after another. A block can take many megabytes. */
const BLOCKS_MAX = 4;

const numberedForm = orNull(fields({ number: quantityForm }));

export function createHistory(deps: HistoryDeps) {
  const { ask, certified, written } = deps;
  const descend = createDescent(deps);
  const blocks = new Map<Hex, EvmBlock>();
  const latest = () => certified.latest(written());

  /** Waits until a certificate covers the block. */
  async function headerAt(number: number): Promise<ProvenBlock> {
    const { value } = await descend(await certified.newest(number), number, number).next();
    return present(value ?? undefined, "the header of a certified height");
  }

  /** Null if neither a certificate nor the gateway has the block. */
  async function find(id: unknown): Promise<ProvenBlock | null> {
    if (isRecord(id)) return find(id.blockHash ?? id.blockNumber);
    if (id === "safe" || id === "finalized") return certified.newest(0);
    if (isLatest(id)) return latest();
    if (typeof id === "string" && id.length === 66) {
      const given = await ask(numberedForm, "eth_getBlockByHash", parseHash(id), false);
      const header = given && (await headerAt(Number(given.number)));
      if (header !== null) expectValue(`the hash of block ${header.number}`, parseHash(id), header.hash);
      return header;
    }
    const number = numberOf(id);
    const top = await certified.newest(0);
    if (number <= top.number) return (await descend(top, number, number).next()).value ?? null;
    return number > (await ask(quantityForm, "eth_blockNumber")) ? null : headerAt(number);
  }

  async function blockOf(header: ProvenBlock): Promise<EvmBlock> {
    const block = blocks.get(header.hash) ?? (await proveBlock(ask, header));
    remember(blocks, header.hash, block, BLOCKS_MAX);
    return block;
  }

  return { latest, headerAt, find, descend, blockOf };
}

/** `earliest` is block 0, because a gateway that could name its own first block could hide all earlier logs. */
export const numberOf = (id: unknown): number => (id === "earliest" ? 0 : Number(parseQuantity(id, "block")));

function createDescent({ ask, askEach, certified }: HistoryDeps) {
  /** Proven hashes by number, from which a later walk can start. */
  const marks = new Map<number, Hex>();
  let signers = certified.signers();

  /** The number and the hash of a block between `to` and the parent of `top`, as near to `to` as is known. */
  async function startFor(top: ProvenBlock, to: number): Promise<readonly [number, Hex]> {
    const parent = [top.number - 1, top.parentHash] as const;
    if (top.number - to <= NEAR) return parent;
    const reach = Math.max(to, top.number - HISTORY.blocks);
    const [mark] = [...marks].filter(([at]) => at >= to && at <= reach).sort(([a], [b]) => a - b);
    if (mark !== undefined) return mark;
    const hash = await proveRecentHash(ask, top, reach);
    return BigInt(hash) === 0n ? parent : [reach, hash];
  }

  /** Yields the headers from `to` down to `from`. @param top the header at `to`, or a certified one above it */
  return async function* descend(top: ProvenBlock, from: number, to: number): AsyncGenerator<ProvenBlock, undefined> {
    // P34: a former set could have signed another past.
    if (signers !== certified.signers()) marks.clear();
    signers = certified.signers();
    if (to === top.number && from <= to) yield top;
    if (from >= top.number || from > to) return;
    for (let [at, hash] = await startFor(top, to); at >= from; remember(marks, at, hash, MARKS_MAX)) {
      const numbers = Array.from({ length: Math.min(PAGE, at - from + 1) }, (_, i) => quantity(at - i));
      for (const encoded of await askEach(dataForm, "debug_getRawHeader", numbers)) {
        if (encoded === "0x") throw unverifiable(`the gateway lacks block ${at}`);
        const header = proveHeader(encoded, hash, top.chainId);
        if (at <= to) yield header;
        [at, hash] = [at - 1, header.parentHash];
      }
    }
  };
}
