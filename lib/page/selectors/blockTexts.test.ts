import { expect, test } from "vitest";
import { ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { paymentOf, SPLIT_PAYMENT_OFFSET } from "@/lib/scenarios/samplePayments";
import { blockTexts, textsAt, textsInOrder, withFirst } from "./blockTexts";

const txOf = (payload: string | Uint8Array) =>
  ({
    namespace: 0,
    salt: Uint8Array.of(7),
    payload: typeof payload === "string" ? new TextEncoder().encode(payload) : payload,
  }) as Transaction;
const textsOf = (...payloads: (string | Uint8Array)[]) => blockTexts({ sealedMax: 8 }, 93, payloads.map(txOf));
const shown = (texts: ReturnType<typeof textsOf>, count: number) =>
  textsInOrder(texts, count).map(({ position, text }) => `${position} ${text}`);
const load = (count: number) => Array.from({ length: count }, (_, at) => `load ${at}`);

test("typed texts come before labels, and labels before the samples of a split; each keeps its position", () => {
  const split = [0, 1].map((half) => paymentOf(92 + (half + 1) * SPLIT_PAYMENT_OFFSET));
  const texts = textsOf(paymentOf(92), ...split, "Ada pays Ben 5", ENVELOPE_TAG, "load the van");
  expect(shown(texts, 2)).toEqual(["4 Ada pays Ben 5", "6 load the van"]);
  expect(shown(texts, 4)).toEqual([`1 ${paymentOf(92)}`, "4 Ada pays Ben 5", "5 sealed", "6 load the van"]);
});

test("a typed text is found among load", () => {
  expect(shown(textsOf(...load(1_500), "mine"), 2)).toEqual(["1 load 0", "1501 mine"]);
});

test("the work for a block is bounded", () => {
  expect(shown(textsOf(...load(2_000), "mine"), 1)).toEqual(["1 load 0"]);
  expect(shown(textsOf(...Array(32).fill(Uint8Array.of(0)), "mine"), 1)).toEqual(["1 binary, 1 B"]);
});

test("a transaction that a recording lacks keeps its position free", () => {
  expect(shown(blockTexts({}, 1, [undefined, txOf("mine")]), 2)).toEqual(["2 mine"]);
});

test("the payment of a held round is shown once, before any other", () => {
  const texts = withFirst(textsOf("mine", paymentOf(92)), { text: paymentOf(92), isLabel: false }, 2);
  expect(texts.map(({ position }) => position)).toEqual([2, 1]);
});

test("a frozen row shows a sealed transaction's text only from the block that opened it", () => {
  const texts = [{ position: 1, text: "bid 5", isLabel: false, isTyped: true, openedAt: 8 }];
  expect([7, 8].map((tip) => textsAt(texts, tip)[0]?.text)).toEqual(["sealed", "bid 5"]);
});
