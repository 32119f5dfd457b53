/**
 * Checks envelopes while a run lasts. The oracle gets each well-formed envelope's shares from its sender, and searches
 * for their bytes, so it needs neither the format of an answer nor the opener.
 *
 * S22: until an envelope is final under the set that it was sealed for, no honest node sends an honest seat's share.
 * Any f validators hold f shares in their own slots, so a single further share would let them read the payload.
 * S3: a block has at most `sealedMax` envelopes, and none if it changes the set. A validator attests a change only if its
 * own shares are final, or are in that block.
 */

import { identityOf } from "@/extras/simulator/world/keys";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import { type Bytes, equalBytes, toHex } from "@/lib/base/bytes";
import type { SetHash, TxId } from "@/lib/protocol/chain/ids";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import type { SlotMessage, Unsigned } from "@/lib/protocol/chain/votes";
import type { OpenerBlock } from "@/lib/protocol/envelope/opener";
import type { SealTable } from "@/lib/protocol/envelope/primitives";
import { assembled } from "@/lib/protocol/gossip/assembly";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { seatAt, setAt } from "./setBooks";
import { fail, type Sealed, type SetBook } from "./state";

export const ANSWERS = 2 ** 32 - 2;
export const ANSWER_HEIGHTS = 256;
const TAG = Uint8Array.from("\xffrt/sealed-tx/v1", (letter) => letter.charCodeAt(0));

export const hasEnvelopeTag = ({ namespace, payload }: Transaction): boolean =>
  namespace < ANSWERS && TAG.every((byte, i) => payload[i] === byte);

export const sealTableOf = ({ table }: World, { hash, keys }: SetBook): SealTable => ({
  networkId: table.networkId,
  setHash: hash as SetHash,
  validators: keys.map((key) => identityOf(key, "")),
});

/** A client has sealed a well-formed envelope. */
export function noteSealed({ oracle, table }: World, tx: Transaction, sealed: Sealed): void {
  const id = txIdOf(table.networkId, tx);
  oracle.envelopes.sealed.set(id, sealed);
  for (const [seat, share] of sealed.shares.entries()) oracle.envelopes.secret.set(wordAt(share, 0), { id, seat });
}

const wordAt = (bytes: Bytes, at: number): number =>
  ((bytes[at] ?? 0) << 22) ^ ((bytes[at + 1] ?? 0) << 14) ^ ((bytes[at + 2] ?? 0) << 7) ^ (bytes[at + 3] ?? 0);

/** S22, for a message that an honest node sends. A block in a message is final, so its answers were sent before. */
export function judgeSecrecy(world: World, host: Host, message: WireMessage): void {
  const { secret, sealed } = world.oracle.envelopes;
  if (secret.size === 0 || message.type !== "transactions") return;
  for (const { payload } of message.txs)
    for (let at = 0; at + 32 <= payload.length; at++) {
      const found = secret.get(wordAt(payload, at));
      const envelope = found && sealed.get(found.id);
      const share = found && envelope?.shares[found.seat];
      if (!share || !equalBytes(share, payload.subarray(at, at + 32))) continue;
      const key = world.oracle.sets.find(({ hash }) => hash === envelope?.setHash)?.keys[found.seat];
      // An honest node may forward the share that a faulty validator has published.
      if (world.config.weak.some(({ seat }) => seat === key)) continue;
      fail(
        "S22",
        `host ${host.index} sends the share of seat ${found.seat} of envelope ${found.id}, which is not final`,
      );
    }
}

/** Checks a new final block, keeps it for the readers (readers.ts), and ends the secrecy of its envelopes. */
export function judgeEnvelopes(world: World, block: OpenerBlock): void {
  if (world.config.envelopes === undefined) return;
  const { header, txIds, body } = block;
  const { sealed, secret, blocks } = world.oracle.envelopes;
  const { hash, params } = setAt(world.oracle, header.height);
  const { sealedMax = 0 } = params;
  const count = body.filter(hasEnvelopeTag).length;
  if (count > sealedMax) fail("S3", `height ${header.height} has ${count} envelopes, want at most ${sealedMax}`);
  if (count > 0 && header.seatsAfter !== hash)
    fail("S3", `height ${header.height} has an envelope and changes the set`);
  if (count > 0 && count === sealedMax) mark(world, "a block had as many envelopes as allowed");
  if (header.seatsAfter !== hash && [...sealed.keys()].some((id) => isPending(world, id)))
    mark(world, "the set changed while an envelope was pending");
  blocks.push(block);
  for (const id of txIds) {
    const envelope = sealed.get(id);
    // The sender seals the same payload again for the new set, so an envelope for a former set stays secret.
    if (envelope?.setHash === hash) for (const share of envelope.shares) secret.delete(wordAt(share, 0));
  }
}

/** S3, for a vote that a correct validator is about to store. */
export function judgeAnswered(world: World, host: Host, vote: Unsigned<SlotMessage> | null): void {
  const { sealed, blocks } = world.oracle.envelopes;
  if (vote?.type !== "attest" || sealed.size === 0 || host.node === null) return;
  const proposed = assembled(host.node.blocks.assembly, vote.blockId);
  if (proposed === null || proposed.header.seatsAfter === setAt(world.oracle, vote.height).hash) return;
  // P38 exempts a carried block, which a quorum has attested before.
  if (proposed.header.round < vote.round) return;
  const recent = blocks.slice(Math.max(0, vote.height - ANSWER_HEIGHTS), vote.height - 1);
  const answers = [...recent, proposed].flatMap(({ body }) => body.filter(({ namespace }) => namespace === ANSWERS));
  const published = answers.map(({ payload }) => toHex(payload)).join(" ");
  for (const block of recent)
    for (const { id, share } of sharesOf(world, host, block)) {
      if (!published.includes(toHex(share)))
        fail(
          "S3",
          `host ${host.index} attests a change at height ${vote.height} before it has answered envelope ${id}`,
        );
      mark(world, "a validator attested a change after answering");
    }
}

/** The host's shares of a final block's well-formed envelopes. */
export const sharesOf = (world: World, host: Host, { header, txIds }: OpenerBlock) =>
  txIds.flatMap((id) => {
    const envelope = world.oracle.envelopes.sealed.get(id);
    const share = envelope?.shares[seatAt(world, header.height, host)];
    return share === undefined || envelope?.setHash !== header.seatsAfter ? [] : [{ id, share }];
  });

const isPending = ({ oracle }: World, id: TxId): boolean => oracle.accepted.has(id) && !oracle.final.has(id);
