/**
 * Reads and verifies the final blocks of a simulated validator. The checks are the light client's. They run here and not in
 * the page, because a simulated signature or VRF proof can be checked only with the simulator's secrets.
 */

import { finalIn } from "@/extras/simulator/hosts/finals";
import { cryptoOf } from "@/extras/simulator/world/keys";
import type { Host, World } from "@/extras/simulator/world/world";
import { toHex } from "@/lib/base/bytes";
import type { VrfCheck } from "@/lib/protocol/chain/checks";
import { withSet } from "@/lib/protocol/chain/genesis";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { verifyBlock } from "@/lib/protocol/lightClient/block";
import type { CheckStep } from "@/lib/protocol/lightClient/steps";
import type { Checked } from "@/lib/validator/port/sandbox";
import { finalContent, pooledContent } from "@/lib/validator/runtime/content";
import { blockDetail } from "@/lib/validator/runtime/proofs";
import { tileIn } from "@/lib/validator/storage/tables";

/** Null if the host has not finalized this height. A frozen table may not have written its newest blocks yet. */
export function detailIn(host: Host, height: Height): Promise<BlockDetail | null> {
  const unwritten = host.writes.flatMap(({ batch }) => batch.final?.tiles ?? []);
  const tile = async (tier: number, column: number) =>
    unwritten.findLast((it) => it.tier === tier && it.column === column)?.bytes ?? tileIn(host.disk, tier, column);
  return blockDetail({ block: async (at) => finalIn(host, at), tile }, height);
}

/** A transaction of the host's mempool or chain, with the height at which it waits or is final. */
export function contentIn(host: Host, txId: TxId) {
  const place = host.disk.places.get(txId);
  const unwritten = host.writes.flatMap(({ batch }) => batch.final?.blocks ?? []);
  const block = place ? finalIn(host, place.height) : unwritten.find(({ txIds }) => txIds.includes(txId));
  return (host.node && pooledContent(host.node, txId)) ?? finalContent(block, txId);
}

export async function checkIn(world: World, host: Host, detail: BlockDetail, nowMs: () => number): Promise<Checked> {
  const { verify, verifyVrf } = cryptoOf(world.config.tier);
  const verifier: Verifier = { verify: async (signature, bytes, key) => verify({ key, bytes, signature }) };
  const set = (host.node?.sets ?? host.disk.sets).findLast(({ from }) => from <= detail.header.height);
  const table = set === undefined ? world.table : withSet(world.table, set);
  const steps: CheckStep[] = [];
  let beta: string | null = null;
  function outputOf(check: VrfCheck) {
    const output = verifyVrf(check);
    beta = output && toHex(output);
    return output;
  }
  const holds = await verifyBlock(detail, table, verifier, nowMs, (step) => steps.push(step), outputOf);
  return { holds, steps, beta };
}
