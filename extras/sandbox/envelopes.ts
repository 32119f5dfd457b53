/**
 * Sealed transactions in a sandbox. It runs the real rules (P37 to P39) with the simulator's well-known keys, so nothing in it
 * is secret.
 */
import { placesOf } from "@/extras/simulator/hosts/disk";
import { finalIn } from "@/extras/simulator/hosts/finals";
import { primitivesOf } from "@/extras/simulator/world/primitives";
import type { Host, World } from "@/extras/simulator/world/world";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import { withSet } from "@/lib/protocol/chain/genesis";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { seal } from "@/lib/protocol/envelope/envelope";
import { createOpener } from "@/lib/protocol/envelope/opener";
import type { EnvelopeLook } from "@/lib/validator/port/sandbox";

const SECRET_BYTES = 32;

/** Seals for the host's current set. The secret is derived from `number`, so that a replay gives the same envelope. */
export function sealAt(world: World, host: Host, plain: Transaction, number: number): Transaction {
  const secret = new Uint8Array(SECRET_BYTES);
  new DataView(secret.buffer).setUint32(0, number);
  return seal(primitivesOf(world.config), host.node?.table ?? world.table, plain, secret);
}

/** What the host's final blocks say of an envelope. */
export function lookAt(world: World, host: Host, txId: TxId): EnvelopeLook {
  const [place] = placesOf(host, [txId]);
  const block = place == null ? null : finalIn(host, place.height);
  const tx = block?.body?.[block.txIds.indexOf(txId)];
  const set = host.node?.sets.findLast(({ from }) => from <= (place?.height ?? 0));
  if (block === null || tx === undefined || set === undefined) return { type: "pending" };
  if (!isEnvelope(world.table.params, tx)) return { type: "not-sealed" };
  const opener = createOpener(primitivesOf(world.config), world.table.params);
  opener.addBlock({ ...block, txIds: [txId], body: [tx] }, withSet(world.table, set));
  let { height } = block.header;
  for (let next = opener.wanted(); next !== null; next = opener.wanted()) {
    const later = finalIn(host, next);
    if (later?.body == null) break;
    opener.addAnswers(next, later.txIds, later.body);
    height = next;
  }
  const opening = opener.take()[0]?.openings[0];
  if (opening != null) return { type: "resolved", opening, height };
  const progress = opener.progress(txId);
  return progress === null ? { type: "pending" } : { type: "waiting", ...progress };
}
