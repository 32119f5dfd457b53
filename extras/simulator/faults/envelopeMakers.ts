/** Makes the envelopes of simulated clients (P37): well-formed ones, and malformed ones of every kind. */

import { noteSealed, sealTableOf } from "@/extras/simulator/oracle/envelopes";
import { expand } from "@/extras/simulator/world/keys";
import { primitivesOf } from "@/extras/simulator/world/primitives";
import { integer, pick, type Random, shuffled } from "@/extras/simulator/world/random";
import type { World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { fromHex } from "@/lib/base/bytes";
import { ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { type Plain, seal } from "@/lib/protocol/envelope/envelope";
import {
  contextHash,
  type Envelope,
  envelopeBytes,
  envelopeIn,
  envelopePayload,
  type Slot,
  shareHashOf,
  slotInfo,
} from "@/lib/protocol/envelope/format";
import type { Primitives, SealTable } from "@/lib/protocol/envelope/primitives";
import type { Malformation } from "./faultNames";

export const noise = (random: Random, length: number): Bytes => expand(integer(random, 0, 2 ** 32 - 1), length);

/** Seals a payload, and tells the oracle what a reader must get and which shares must stay secret. */
export function wellFormed(world: World, table: SealTable, plain: Plain, secret: Bytes): Transaction {
  const { tx, shares } = sealWatched(primitivesOf(world.config), table, plain, secret);
  noteSealed(world, tx, { setHash: table.setHash, payload: plain.payload, shares });
  return tx;
}

/** Also returns the secrets that sealing passes to the primitives. */
function sealWatched(p: Primitives, table: SealTable, plain: Plain, secret: Bytes) {
  const shares: Bytes[] = [];
  const signingSecrets: Bytes[] = [];
  const watched: Primitives = {
    ...p,
    encryptTo(vrfKey, info, ikmE, share) {
      shares.push(share);
      return p.encryptTo(vrfKey, info, ikmE, share);
    },
    sign(signingSecret, message) {
      signingSecrets.push(signingSecret);
      return p.sign(signingSecret, message);
    },
  };
  const tx = seal(watched, table, plain, secret);
  return { tx, shares, signingSecret: present(signingSecrets[0], "the one-time key's secret") };
}

/** The tag of an envelope, followed by bytes that are none. */
export const unreadable = (random: Random, namespace: number): Transaction => ({
  version: 1,
  namespace,
  salt: new Uint8Array(0),
  payload: Uint8Array.of(...ENVELOPE_TAG, ...noise(random, integer(random, 8, 40))),
});

export function malformed(
  world: World,
  random: Random,
  table: SealTable,
  plain: Plain,
  kind: Malformation,
): Transaction {
  if (kind === "unreadable envelope") return unreadable(random, plain.namespace);
  if (kind === "envelope for another set") return wellFormed(world, otherSet(world, random), plain, noise(random, 32));
  const p = primitivesOf(world.config);
  const { tx, shares, signingSecret } = sealWatched(p, table, plain, noise(random, 32));
  const envelope = present(envelopeIn(tx), "an envelope that was just sealed");
  if (kind === "envelope with a bad signature")
    return { ...tx, payload: envelopePayload({ ...envelope, signature: noise(random, 64) }) };
  const { oneTimeKey, setHash, slots, ciphertext } = envelope;
  const context = contextHash({ networkId: table.networkId, setHash, ...plain });
  const seats = shuffled(random, [...slots.keys()]).slice(0, pick(random, [1, integer(random, 1, slots.length)]));
  /** The slot decrypts and fits its hash, but sealing again gives another slot. */
  const fitting = (seat: number, share: Bytes): Slot => ({
    shareHash: shareHashOf(context, oneTimeKey, seat, share),
    sealedShare: p.encryptTo(
      fromHex(present(table.validators[seat], "a validator").vrfKey),
      slotInfo(context, oneTimeKey, seat),
      noise(random, 32),
      share,
    ),
  });
  const alterSlots = (alter: (slot: Slot, seat: number) => Slot) => ({
    slots: slots.map((slot, seat) => (seats.includes(seat) ? alter(slot, seat) : slot)),
  });
  const alterations = {
    "garbled slots": () => alterSlots((slot) => ({ ...slot, sealedShare: noise(random, slot.sealedShare.length) })),
    "slots with a wrong hash": () => alterSlots((slot) => ({ ...slot, shareHash: noise(random, 32) })),
    "inconsistent slots": () => alterSlots((_, seat) => fitting(seat, noise(random, 32))),
    "slots with other randomness": () => alterSlots((_, seat) => fitting(seat, present(shares[seat], "a share"))),
    "missing slot": () => ({ slots: slots.slice(1) }),
    "garbled ciphertext": () => ({ ciphertext: noise(random, ciphertext.length) }),
  };
  return signedAgain(world, tx, { ...envelope, ...alterations[kind]() }, signingSecret);
}

/** The transaction with this envelope, under a valid signature of a one-time key. */
export function signedAgain({ config, table }: World, tx: Transaction, envelope: Envelope, secret: Bytes): Transaction {
  const context = contextHash({ networkId: table.networkId, setHash: envelope.setHash, ...tx });
  const signature = primitivesOf(config).sign(secret, envelopeBytes(context, envelope));
  return { ...tx, payload: envelopePayload({ ...envelope, signature }) };
}

/** A former set if there is one, and otherwise the present validators under a hash that no set has. */
function otherSet(world: World, random: Random): SealTable {
  const { sets } = world.oracle;
  if (sets.length > 1) return sealTableOf(world, pick(random, sets.slice(0, -1)));
  return sealTableOf(world, { ...pick(random, sets), hash: "5e".repeat(32) });
}
