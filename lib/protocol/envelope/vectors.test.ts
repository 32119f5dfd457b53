/** The published vectors of P37 to P39 are what the code computes. To regenerate the file, run this test with `--update`. */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { faultyMax } from "@/lib/protocol/chain/quorum";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { ascii } from "@/lib/protocol/crypto/hash";
import { shareAt } from "@/lib/protocol/crypto/shamir";
import { montgomeryKeyOf } from "@/lib/protocol/crypto/x25519";
import { slotInfo } from "./format";
import { loadPrimitives, NOBLE_PRIMITIVES, type Primitives } from "./primitives";
import {
  blockIdAt,
  flipped,
  honestAnswers,
  named,
  openingAfter,
  type SealedTable,
  sealedTable,
  senderOf,
} from "./testing/sealedTable";

const ABOUT =
  "Test vectors for sealed transactions, as specified in docs/specification/sealed-transactions.md. Bytes are hexadecimal. " +
  "Each case's transaction is final at `height`, and its answers are final at the next height, in the given order.";

test.each([
  ["the noble library", NOBLE_PRIMITIVES],
  ["WebAssembly", await loadPrimitives()],
])("sealing with %s reproduces the published test vectors", async (_, p) => {
  const text = `${JSON.stringify({ about: ABOUT, tables: tablesOf(p) }, hexadecimal)}\n`;
  await expect(text).toMatchFileSnapshot("../../../docs/vectors/sealed.json");
});

const hexadecimal = (_: string, value: unknown) => (value instanceof Uint8Array ? toHex(value) : value);

function tablesOf(p: Primitives) {
  const [four, seven] = [sealedTable(p, 4), sealedTable(p, 7)];
  const long = Uint8Array.from({ length: 256 }, (_, i) => i);
  return [
    { ...setOf(four), ...sealingOf(four, ascii("salt"), ascii("buy 10"), [3, 1]), void: voidCases(four) },
    { ...setOf(seven), ...sealingOf(seven, new Uint8Array(0), long, [6, 0, 4]), void: [] },
  ];
}

const setOf = ({ table, secrets }: SealedTable) => ({
  networkId: table.networkId,
  setHash: table.setHash,
  height: 1,
  blockId: blockIdAt(1),
  validators: table.validators.map(({ signingKey, vrfKey }, seat) => ({
    signingSecret: secrets[seat]?.signing,
    signingKey,
    vrfSecret: secrets[seat]?.vrf,
    vrfKey,
    x25519Key: montgomeryKeyOf(fromHex(vrfKey)),
  })),
});

function sealingOf(t: SealedTable, salt: Bytes, payload: Bytes, seats: readonly number[]) {
  const input = { namespace: 7, salt, payload, secret: named("secret") };
  const { tx, envelope, context, seed, keys } = senderOf(t, input, input.secret);
  const coefficients = keys.coefficients(faultyMax(envelope.slots.length));
  const { oneTimeKey, ciphertext, signature } = envelope;
  const slots = envelope.slots.map((slot, seat) => ({
    share: shareAt(seed, coefficients, seat + 1),
    ikmE: keys.ikmE(seat),
    info: slotInfo(context, oneTimeKey, seat),
    ...slot,
  }));
  const derived = { context, seed, contentKey: keys.content().key, signingSecret: keys.signingSecret(), coefficients };
  return {
    input,
    intermediate: { ...derived, oneTimeKey, slots, ciphertext, signature },
    opened: caseOf(t, "well-formed", tx, seats),
  };
}

function voidCases(t: SealedTable) {
  const plain = { namespace: 7, salt: new Uint8Array(0), payload: ascii("sell 5") };
  const { tx, envelope, signed, withSlots } = senderOf(t, plain, named("secret"));
  const stranger = named("stranger");
  return [
    caseOf(t, "cut short", { ...tx, payload: tx.payload.slice(0, -1) }, []),
    caseOf(t, "three slots", signed({ slots: envelope.slots.slice(1) }), []),
    caseOf(t, "sealed for another set", senderOf(sealedTable(t.p, 4, { from: 9 }), plain, named("secret")).tx, []),
    caseOf(t, "a slot changed after signing", { ...tx, payload: flipped(tx.payload, 100) }, []),
    caseOf(t, "moved to another namespace", { ...tx, namespace: 8 }, []),
    caseOf(t, "a silent seat's slot is garbled", withSlots(["good", "good", "good", "garbled"]), [0, 1]),
    caseOf(t, "a share is off the polynomial", withSlots(["inconsistent", "good", "good", "good"]), [0, 1]),
    caseOf(t, "two slots are garbled", withSlots(["good", "garbled", "garbled", "good"]), [0, 1, 2]),
    caseOf(t, "slots copied under another key", signed({ oneTimeKey: t.p.publicKeyOf(stranger) }, stranger), [0, 1, 2]),
  ];
}

function caseOf(t: SealedTable, name: string, tx: Transaction, seats: readonly number[]) {
  const answers = honestAnswers(t, tx, seats).map(({ payload }) => payload);
  const opening = present(openingAfter(t, tx, seats), "an outcome");
  const result = opening.state === "void" ? { void: opening.reason } : { payload: opening.payload };
  return { name, transaction: tx, txId: t.idOf(tx), answers, result };
}
