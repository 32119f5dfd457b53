import { expect, test } from "vitest";
import { ANSWER_TAG, ANSWERS_NAMESPACE, ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { block, entered, viewOf } from "@/lib/trace/testing/samples";
import {
  describeLack,
  isDelayed,
  type LineParams,
  mayFallBehind,
  rowRoom,
  rowTop,
  txLine,
  waitingIn,
} from "./blockRow";

const view = viewOf([entered(), { type: "final", block: block(1), synced: false }]);

test.each([
  ["a phone", 330, 44, 12, { widthEm: 27, isWide: false, isTall: false }],
  ["a large tile", 936, 54, 16, { widthEm: 58, isWide: false, isTall: false }],
  ["a laptop", 1_280, 44, 16, { widthEm: 80, isWide: true, isTall: false }],
  ["a laptop with letters of twice the size", 1_200, 88, 32, { widthEm: 37, isWide: false, isTall: false }],
  ["a desktop", 2_400, 76, 16, { widthEm: 150, isWide: true, isTall: true }],
])("the room of the row in %s", (_, widthPx, heightPx, fontPx, room) => {
  expect(rowRoom(widthPx, heightPx, fontPx)).toEqual(room);
});

test("the newest transaction stands for all that wait, and nothing waits once a block has taken them", () => {
  const ids = ["aa", "bb"].map((digits) => digits.repeat(32) as TxId);
  const pooled = [
    entered(),
    { type: "pooled", count: 2, ids, sizes: [9, 9], own: false },
    { type: "pool", waiting: 2, own: 0 },
  ] as const;
  expect(waitingIn(viewOf(pooled))).toEqual({ id: ids[1], count: 2 });
  const final = { type: "final", block: block(1, { txIds: ids, txCount: 2 }), synced: false } as const;
  expect(waitingIn(viewOf([...pooled, final]))).toBeUndefined();
});

test("transactions are delayed after a round's time, and at once at a validator that is paused", () => {
  const waiting = { ...viewOf([entered()]), mode: { type: "validating" }, waitingSince: 0 } as const;
  const roundMs = waiting.table?.params.roundMs ?? 0;
  expect(isDelayed({ ...waiting, at: roundMs })).toBe(false);
  expect(isDelayed({ ...waiting, at: roundMs + 1 })).toBe(true);
  expect(isDelayed({ ...waiting, at: 0, mode: { type: "paused" } })).toBe(true);
});

test("the highest known block is the validator's own, one that its peers report, or one of another tab", () => {
  expect(rowTop(view, 0)).toBe(1);
  expect(rowTop({ ...view, behindBy: 4 }, 3)).toBe(5);
  expect(rowTop({ ...view, newest: [block(30)] }, 3)).toBe(30);
  expect(rowTop(view, 9)).toBe(9);
});

test("a tile asks the other tabs for their height only while its validator may miss blocks", () => {
  const voting = { ...view, mode: { type: "validating" } } as const;
  const cut = { id: 1, seat: 2, fault: { type: "cut", seats: [0] }, sinceMs: 0, untilMs: 1 } as const;
  expect(mayFallBehind(voting)).toBe(false);
  expect(mayFallBehind({ ...voting, mode: { type: "paused" } })).toBe(true);
  expect(mayFallBehind({ ...voting, behindBy: 1 })).toBe(true);
  expect(mayFallBehind({ ...voting, faults: [cut] })).toBe(true);
  const withheld = { ...cut, fault: { type: "withhold", what: "proposal", rounds: 1 } } as const;
  expect(mayFallBehind({ ...voting, faults: [withheld] })).toBe(false);
});

test.each([
  [12, "This chain stays at #12."],
  [13, "Lacks block #13."],
  [14, "Lacks blocks #13 and #14."],
  [40, "Lacks blocks #13 to #40."],
])("a chain that ends at 12 while the table is at %i: %s", (top, words) => {
  expect(describeLack(12, top)).toBe(words);
});

const txOf = (payload: string | Uint8Array, about: Partial<Transaction> = {}) =>
  ({
    namespace: 0,
    salt: Uint8Array.of(7),
    payload: typeof payload === "string" ? new TextEncoder().encode(payload) : payload,
    ...about,
  }) as Transaction;
const SEALING = { sealedMax: 8 };
const staged = "no proposal, play 812";

test.each([
  ["a payment", "Ada pays Ben 5", "Ada pays Ben 5"],
  ["markup", "<b>5</b>", "<b>5</b>"],
  ["several lines", " pay\n  Ben", "pay Ben"],
  ["a mark that reverses text", "pay \u202e5", "pay \\u202e5"],
  ["a long text", "x".repeat(500), `${"x".repeat(60)}…`],
  ["a typed text like a scenario's", staged, staged],
])("a block quotes %s", (_, payload, text) => {
  expect(txLine(SEALING, txOf(payload))).toEqual({ text, isLabel: false });
});

test.each([
  ["binary, 3 B", txOf(Uint8Array.of(0, 1, 255))],
  ["text, 60 kB", txOf("x".repeat(60_000))],
  ["blank, 2 B", txOf(" \n")],
  ["sealed", txOf(ENVELOPE_TAG)],
  ["key shares", txOf(ANSWER_TAG, { namespace: ANSWERS_NAMESPACE })],
  ["test transaction", txOf(staged, { salt: new Uint8Array(0) })],
])("a block has the label '%s' in place of such a payload", (text, tx) => {
  expect(txLine(SEALING, tx)).toEqual({ text, isLabel: true });
});

test("bytes in the namespace of the Ethereum chain are named so", () => {
  const params = { evm: { namespace: 7 } } as LineParams;
  const texts = [7, 0].map((namespace) => txLine(params, txOf(Uint8Array.of(2, 248), { namespace })).text);
  expect(texts).toEqual(["Ethereum", "binary, 2 B"]);
});

test("at a table without sealing, the tag of an envelope is only binary", () => {
  expect(txLine({}, txOf(ENVELOPE_TAG)).text).toBe("binary, 16 B");
});
