import { assert, describe, expect, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { ANSWERS_NAMESPACE, ENVELOPE_TAG, isAnswer, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { aeadEncrypt } from "@/lib/protocol/crypto/chacha";
import { ascii } from "@/lib/protocol/crypto/hash";
import { Point } from "@/lib/protocol/crypto/point";
import { shareAt } from "@/lib/protocol/crypto/shamir";
import { checkEnvelope, checkEnvelopes, fits, open, seal, sealedPayloadMax } from "./envelope";
import { envelopeIn, envelopeOverheadBytes, envelopePayload, pad } from "./format";
import { loadPrimitives, NOBLE_PRIMITIVES } from "./primitives";
import { flipped, named, openingAfter, SEALING, sealedTable, senderOf } from "./testing/sealedTable";

const p = await loadPrimitives();
const t = sealedTable(p, 4);
const PLAIN = { namespace: 7, salt: ascii("salt"), payload: ascii("buy 10") };
const SECRET = named("secret");
const sender = senderOf(t, PLAIN, SECRET);
const EMPTY = new Uint8Array(0);
/** Generates the eight points of small order. */
const TORSION = Point.fromHex("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a");

const outcomeOf = (tx: Transaction, seats: readonly number[] = [0, 1, 2, 3], at = t) => {
  const opening = openingAfter(at, tx, seats);
  return opening?.state === "opened" ? opening.payload : opening?.reason;
};

describe("P37: sealing", () => {
  test.each([4, 5, 6, 7, 16, 64])(
    "with %i validators, f + 1 key shares decrypt a sealed transaction, and f shares do not",
    (n) => {
      const table = sealedTable(p, n);
      const tx = seal(p, table.table, PLAIN, SECRET);
      const last = Array.from({ length: Math.floor((n - 1) / 3) + 1 }, (_, i) => n - 1 - i);
      expect(tx.payload).toHaveLength(envelopeOverheadBytes(n) + 256);
      expect(outcomeOf(tx, last, table)).toEqual(PLAIN.payload);
      expect(outcomeOf(tx, last.slice(1), table)).toBeUndefined();
    },
  );

  test.each([1, 2, 5])("f = %i colluding validators cannot decrypt the payload by combining their key shares", (f) => {
    const table = sealedTable(p, 3 * f + 1);
    const { tx, seed, keys } = senderOf(table, PLAIN, SECRET);
    const checked = checkEnvelope(p, table.table, tx);
    assert(typeof checked === "object");
    const shares = Array.from({ length: f + 1 }, (_, seat) => shareAt(seed, keys.coefficients(f), seat + 1));
    expect(shares.every((share, seat) => fits(checked, seat, share))).toBe(true);
    expect(open(p, checked, new Map(shares.entries()))).toEqual(PLAIN.payload);
    expect(open(p, checked, new Map(shares.slice(0, f).entries()))).toBeNull();
  });

  test.each([
    [1, 256],
    [255, 256],
    [256, 512],
    [511, 512],
    [512, 1024],
    [1023, 1024],
    [1024, 2048],
    [2048, 3072],
  ])(
    "pads a %i-byte payload to %i bytes, and decrypts it intact even if the payload looks like padding",
    (length, padded) => {
      for (const byte of [0, 0x80]) {
        const payload = new Uint8Array(length).fill(byte);
        const tx = seal(p, t.table, { ...PLAIN, payload }, SECRET);
        expect(tx.payload).toHaveLength(envelopeOverheadBytes(4) + padded);
        expect(outcomeOf(tx)).toEqual(payload);
      }
    },
  );

  test.each([1024, 1200, 1668, 1669, 4096, 65_536, 262_144])(
    "sealedPayloadMax gives the largest payload that, once sealed, fits into maxTxBytes = %i",
    (maxTxBytes) => {
      const max = sealedPayloadMax({ maxTxBytes }, 4, 16);
      const bytesOf = (length: number) =>
        encodedTxBytes(
          seal(p, t.table, { ...PLAIN, salt: new Uint8Array(16), payload: new Uint8Array(length) }, SECRET),
        );
      expect(bytesOf(max)).toBeLessThanOrEqual(maxTxBytes);
      if (maxTxBytes < 262_144) expect(bytesOf(max + 1)).toBeGreaterThan(maxTxBytes);
      expect(sealedPayloadMax({ maxTxBytes: 4096 }, 64, 0)).toBe(0);
    },
  );

  test("throws for an empty payload, a reserved namespace, a short secret or an unsupported table", () => {
    expect(() => seal(p, t.table, { ...PLAIN, payload: EMPTY }, SECRET)).toThrow("empty payload");
    expect(() => seal(p, t.table, { ...PLAIN, namespace: ANSWERS_NAMESPACE }, SECRET)).toThrow("not reserved");
    expect(() => seal(p, t.table, PLAIN, SECRET.slice(1))).toThrow("want 32");
    expect(() => seal(p, sealedTable(p, 3).table, PLAIN, SECRET)).toThrow("at least 4");
    expect(() => seal(p, { ...t.table, setHash: null }, PLAIN, SECRET)).toThrow("version 1");
  });

  test("a reused secret gives different keys and key shares if the network, validator set, namespace, salt or payload differs", () => {
    const senders = [
      sender,
      senderOf(sealedTable(p, 4, { network: "another" }), PLAIN, SECRET),
      senderOf(sealedTable(p, 4, { from: 9 }), PLAIN, SECRET),
      ...[{ namespace: 8 }, { salt: EMPTY }, { payload: ascii("buy 11") }].map((change) =>
        senderOf(t, { ...PLAIN, ...change }, SECRET),
      ),
    ];
    const values = senders.flatMap(({ seed, keys, envelope }) => [
      seed,
      keys.content().key,
      keys.signingSecret(),
      ...keys.coefficients(1),
      ...envelope.slots.flatMap(({ shareHash, sealedShare }) => [shareHash, sealedShare.slice(0, 32)]),
    ]);
    expect(new Set([SECRET, ...values].map(toHex)).size).toBe(values.length + 1);
  });

  test("sealed transactions and published key shares are recognized only if sealing is on, and only in permitted namespaces", () => {
    const answer = t.answerOf(1, 0, [present(t.entryOf(0, sender.tx), "an entry")]);
    expect([isEnvelope(SEALING, sender.tx), isAnswer(SEALING, answer)]).toEqual([true, true]);
    for (const off of [{}, { sealedMax: 0 }]) expect(isEnvelope(off, sender.tx) || isAnswer(off, answer)).toBe(false);
    for (const namespace of [2 ** 32 - 2, 2 ** 32 - 1])
      expect(isEnvelope(SEALING, { ...sender.tx, namespace })).toBe(false);
    expect(isAnswer(SEALING, { ...answer, namespace: 7 })).toBe(false);
    expect(isEnvelope(SEALING, { ...sender.tx, payload: ENVELOPE_TAG.slice(0, 15) })).toBe(false);
  });
});

describe("P38: an attacker gets no key share of a victim's sealed transaction", () => {
  const isAnswered = (tx: Transaction, at = t) => at.entryOf(1, tx) !== null;

  test("by changing any byte of the transaction, or by truncating or extending it", () => {
    const { payload } = sender.tx;
    for (let at = 0; at < payload.length; at++) {
      expect(isAnswered({ ...sender.tx, payload: flipped(payload, at) })).toBe(false);
      expect(isAnswered({ ...sender.tx, payload: payload.slice(0, Math.max(1, at)) })).toBe(false);
    }
    expect(outcomeOf({ ...sender.tx, payload: concatBytes(payload, Uint8Array.of(0)) })).toBe("malformed");
  });

  test("by adding the group order to the signature's S", () => {
    const { signature } = sender.envelope;
    const s = BigInt(`0x${toHex(signature.slice(32).reverse())}`) + Point.Fn.ORDER;
    const malleated = concatBytes(signature.slice(0, 32), fromHex(s.toString(16).padStart(64, "0")).reverse());
    const tx = { ...sender.tx, payload: envelopePayload({ ...sender.envelope, signature: malleated }) };
    for (const each of [p, NOBLE_PRIMITIVES]) expect(checkEnvelope(each, t.table, tx)).toBe("bad-signature");
    expect(checkEnvelopes(p, t.table, [sender.tx, tx])[1]).toBe("bad-signature");
  });

  test("by replaying the transaction with another namespace, salt, network or validator set", () => {
    expect(outcomeOf({ ...sender.tx, namespace: 8 })).toBe("bad-signature");
    expect(outcomeOf({ ...sender.tx, salt: EMPTY })).toBe("bad-signature");
    const network = sealedTable(p, 4, { network: "another" }).table.networkId;
    expect(checkEnvelope(p, { ...t.table, networkId: network }, sender.tx)).toBe("bad-signature");
    const later = sealedTable(p, 4, { from: 9 });
    expect([isAnswered(sender.tx, later), outcomeOf(sender.tx, [], later)]).toEqual([false, "former-set"]);
  });

  test("by copying the encrypted shares into a transaction that the attacker signs", () => {
    const stranger = named("stranger");
    const copy = sender.signed({ oneTimeKey: p.publicKeyOf(stranger) }, stranger);
    expect([0, 1, 2, 3].map((seat) => t.entryOf(seat, copy)?.share)).toEqual([null, null, null, null]);
    expect(outcomeOf(copy)).toBe("too-few-shares");
  });

  test("by becoming a validator with the negation of an honest VRF key, or that key plus a torsion point", () => {
    const honest = Point.fromBytes(fromHex(present(t.table.validators[1], "seat 1").vrfKey));
    for (const key of [honest.negate(), honest.add(TORSION)]) {
      const vrfKey = toHex(key.toBytes()) as PublicKey;
      const validators = t.table.validators.map((each, seat) => (seat === 0 ? { ...each, vrfKey } : each));
      const table = sealedTable(p, 4, { validators });
      const victim = senderOf(table, PLAIN, SECRET);
      expect(outcomeOf(victim.tx, [0, 1, 2], table)).toEqual(PLAIN.payload);
      // Even with the sender's signature, the honest seat does not decrypt the other seat's slot.
      const slots = victim.envelope.slots.with(1, present(victim.envelope.slots[0], "slot 0"));
      expect(table.entryOf(1, victim.signed({ slots }))?.share).toBeNull();
    }
  });
});

describe("P39: a validly signed sealed transaction yields no payload if it has", () => {
  const { envelope, keys, seed, signed, slotOf } = sender;
  const seats = [0, 1, 2, 3];
  const trueShare = (seat: number) => shareAt(seed, keys.coefficients(1), seat + 1);
  const encrypted = (padded: Bytes) => signed({ ciphertext: aeadEncrypt(keys.content(), EMPTY, padded) });
  const other = named("other");
  const otherKey = p.publicKeyOf(other);
  const smallOrder = (oneTimeKey: Bytes): Transaction => {
    const slots = seats.map((seat) => slotOf(seat, trueShare(seat), keys.ikmE(seat), oneTimeKey));
    // R of small order and S = 0: valid under ZIP-215 for every message.
    const signature = concatBytes(oneTimeKey, new Uint8Array(32));
    return { ...sender.tx, payload: envelopePayload({ ...envelope, oneTimeKey, slots, signature }) };
  };

  test.each<[string, Transaction]>([
    [
      "one key share encrypted with randomness that is not derived from the sender's seed",
      signed({ slots: envelope.slots.with(3, slotOf(3, trueShare(3), other)) }),
    ],
    [
      "key shares from a polynomial that is not derived from the sender's seed",
      signed({ slots: seats.map((seat) => slotOf(seat, shareAt(seed, [other], seat + 1))) }),
    ],
    [
      "a one-time signing key that is not derived from the sender's seed",
      signed(
        { oneTimeKey: otherKey, slots: seats.map((seat) => slotOf(seat, trueShare(seat), keys.ikmE(seat), otherKey)) },
        other,
      ),
    ],
    ["a ciphertext that does not decrypt", signed({ ciphertext: flipped(envelope.ciphertext, 0) })],
    ["padding without its start marker", encrypted(new Uint8Array(256))],
    ["an empty payload", encrypted(pad(EMPTY))],
    ["more padding than needed", encrypted(concatBytes(pad(PLAIN.payload), new Uint8Array(256)))],
  ])("%s", (_, tx) => {
    for (const b of seats) for (const a of seats.slice(0, b)) expect(outcomeOf(tx, [a, b])).toBe("inconsistent");
  });

  test("a one-time signing key of small order, in a canonical or non-canonical encoding", () => {
    const noble = sealedTable(NOBLE_PRIMITIVES, 4);
    const canonical = Array.from({ length: 8 }, (_, k) => TORSION.multiplyUnsafe(BigInt(k)).toHex());
    expect(new Set(canonical).size).toBe(8);
    for (const hex of [...canonical, `ee${"ff".repeat(30)}7f`, `01${"00".repeat(30)}80`]) {
      const tx = smallOrder(fromHex(hex));
      expect(typeof checkEnvelope(noble.p, noble.table, tx)).toBe("object");
      expect(checkEnvelopes(p, t.table, [sender.tx, tx])[1]).toEqual(checkEnvelope(p, t.table, tx));
      expect(outcomeOf(tx)).toBe("inconsistent");
    }
  });

  test("key shares that are encrypted with ephemeral keys of small order", () => {
    const slots = envelope.slots.map((slot) => ({ ...slot, sealedShare: slot.sealedShare.slice().fill(0, 0, 32) }));
    expect(outcomeOf(signed({ slots }))).toBe("too-few-shares");
  });

  test("too few or too many encrypted key shares, or a ciphertext whose length is not an allowed padded size", () => {
    expect(outcomeOf(signed({ slots: envelope.slots.slice(1) }))).toBe("malformed");
    expect(outcomeOf(signed({ slots: [...envelope.slots, ...envelope.slots] }))).toBe("malformed");
    const { payload } = sender.tx;
    const lengthAt = payload.length - 64 - envelope.ciphertext.length - 1;
    expect(envelopeIn({ payload: concatBytes(flipped(payload, lengthAt), Uint8Array.of(0)) })).toBeNull();
  });
});

test("sealed transactions get the same results in a batch as one by one, and are rechecked singly only after a bad signature", () => {
  const good = ["a", "b", "c"].map((name) => seal(p, t.table, PLAIN, named(name)));
  const faulty = [{ ...sender.tx, payload: ENVELOPE_TAG }, seal(p, sealedTable(p, 7).table, PLAIN, SECRET)];
  const verify = vi.fn(p.verify);
  function expectSingleResults(txs: readonly Transaction[]): void {
    const want = txs.map((tx) => checkEnvelope(p, t.table, tx));
    for (const each of [{ ...p, verify }, NOBLE_PRIMITIVES]) expect(checkEnvelopes(each, t.table, txs)).toEqual(want);
  }
  expectSingleResults([...faulty, ...good]);
  expect(verify).not.toHaveBeenCalled();
  for (const at of [0, 1, 3])
    expectSingleResults([...faulty, ...good.toSpliced(at, 0, { ...sender.tx, namespace: 8 })]);
});
