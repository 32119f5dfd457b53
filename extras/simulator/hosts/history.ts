/**
 * The simulated counterpart of the runtime's I/O for old blocks (P22): serving ranges and outlines, the history
 * fetcher's store calls, and client reads. It runs the runtime's own procedures on the host's simulated disk.
 */

import { judgeFetched } from "@/extras/simulator/oracle/history";
import { put } from "@/extras/simulator/world/heap";
import { cryptoOf } from "@/extras/simulator/world/keys";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Anchor, Headers, Outline, Range } from "@/lib/protocol/wire/message";
import type { HistoryInput, HistoryIo, HistoryResult } from "@/lib/validator/machine/state/historyState";
import { proofSpan } from "@/lib/validator/machine/sync/proof";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { findProof, performHistoryIo } from "@/lib/validator/runtime/historyIo";
import type { CertificateSource } from "@/lib/validator/runtime/pastCertificates";
import { responseTo } from "@/lib/validator/runtime/respond";
import type { SignatureVerifier } from "@/lib/validator/runtime/serve";
import type { ServeRange } from "@/lib/validator/runtime/validatorRuntime";
import { type BlockStore, runSync } from "@/lib/validator/storage/procedure";
import { StorageError } from "@/lib/validator/storage/store";
import { fillIn, headersIn, lastBlockIn, logIn, tileIn } from "@/lib/validator/storage/tables";
import { finalIn, finalsIn } from "./finals";

export type Response = Range | Outline | Anchor | Headers;

/** Much smaller than the real limits, so that short runs also have responses that are cut short by their size. */
const RANGE_BYTES = 100_000;
const HEADERS_MAX = 8;

/** How a liar chooses another anchor: by a false window, or by the highest block that it offers. */
export interface AnchorChoice {
  readonly dedupWindow?: number;
  readonly heightMax?: Height;
}

/** The response to a peer's request for blocks. */
export function serve(world: World, host: Host, request: ServeRange, choice: AnchorChoice = {}): Response {
  const { dedupWindow, heightMax = Number.POSITIVE_INFINITY } = choice;
  const stored = storeOf(world, host);
  const store: BlockStore = {
    ...stored,
    lastBlock: ({ from, until }, logSizeMax) =>
      stored.lastBlock({ from, until: Math.min(until, heightMax + 1) }, logSizeMax),
  };
  const whole: BlockStore = {
    ...store,
    // The runtime waits for a missing block. Here the peer gets a range instead, and an outline when it asks again.
    block(height) {
      readAsClient(world, host, height);
      return store.block(height);
    },
  };
  const onDamaged = (height: Height): void => emit(world, host, { type: "damaged", height });
  const node = present(host.node, "a running validator");
  const { table } = node;
  const sets =
    dedupWindow === undefined ? node : { ...node, table: { ...table, params: { ...table.params, dedupWindow } } };
  return runSync(responseTo(request, { store, whole, verifier: verifierOf(world), sets, onDamaged }));
}

export const simulateHistoryIo = (world: World, host: Host, io: HistoryIo): HistoryResult =>
  runSync(performHistoryIo(storeOf(world, host), verifierOf(world), present(host.node, "a running validator"), io));

/** A client reads a final block. As in the runtime's wholeStore.ts, the history fetcher is asked for what is lacking. */
export function readAsClient(world: World, host: Host, height: Height): void {
  const { node, disk } = host;
  if (node === null || height > node.core.tip.height || height < node.kept.height) return;
  // Another tab may have pruned the shared store.
  if (height < disk.kept.height) return;
  if (host.unreadable.has(height)) return emit(world, host, { type: "damaged", height });
  if (finalIn(host, height) === null) {
    const until = present(disk.missing, "the span of a skipped block").until;
    return emit(world, host, { type: "read", reader: host.nextRequest++, from: height, count: 1, until });
  }
  const { proven } = runSync(findProof(storeOf(world, host), verifierOf(world), node, proofSpan(node, height)));
  if (proven === null) emit(world, host, { type: "certify", reader: host.nextRequest++, height });
}

export const certificateSource = (world: World, host: Host): CertificateSource => ({
  store: storeOf(world, host),
  verifier: verifierOf(world),
  onDamaged: (height) => emit(world, host, { type: "damaged", height }),
});

const emit = (world: World, { index, incarnation }: Host, input: HistoryInput): void =>
  put(world.heap, world.nowMs, { type: "input", host: index, incarnation, input: { type: "history", input } });

const verifierOf = ({ config }: World): SignatureVerifier => ({
  verifyAll: (checks) => checks.every(cryptoOf(config.tier).verify),
});

const DAMAGED = new StorageError("failed", "a record is damaged");

/** The host's disk as a store. A read that touches a damaged record fails, and a write of the block repairs the record. */
export function storeOf(world: World, host: Host): BlockStore {
  const { disk, unreadable } = host;
  const checked = <T extends FinalBlock | null>(block: T): T => {
    if (block !== null && unreadable.has(block.header.height)) throw DAMAGED;
    return block;
  };
  const write: BlockStore["fill"] = (blocks, whole) => {
    if (!world.healed && host.fullUntilMs > world.nowMs) throw new StorageError("quota", "the disk is full");
    judgeFetched(world, host, blocks);
    fillIn(disk, blocks, whole);
    for (const { header } of blocks) unreadable.delete(header.height);
  };
  return {
    block: (height) => checked(finalIn(host, height)),
    blocks: (from, countMax) => finalsIn(host, from, countMax, RANGE_BYTES).map(checked),
    headers({ from, until }) {
      const damaged = [...unreadable].filter((height) => height < until);
      return headersIn(disk, {
        from: Math.max(from, until - HEADERS_MAX, ...damaged.map((height) => height + 1)),
        until,
      });
    },
    lastBlock: (span, logSizeMax) => checked(lastBlockIn(disk, span, logSizeMax)),
    log(from, until) {
      const part = logIn(disk, from, until);
      // At odd heights the damage is in the record of transaction IDs, so reads of the log fail too.
      if (part.filled.some(({ height }) => height % 2 === 1 && unreadable.has(height))) throw DAMAGED;
      return part;
    },
    tile(tier, column) {
      if (host.node?.history.job?.task.type === "repair")
        mark(world, "a repaired block was checked against leaf hashes");
      return tileIn(disk, tier, column);
    },
    missing: () => disk.missing,
    fill: write,
    restore: (block) => write([block], null),
  };
}
