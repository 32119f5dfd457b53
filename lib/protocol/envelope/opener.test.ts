import { describe, expect, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import { concatBytes } from "@/lib/base/bytes";
import { ANSWER_HEIGHTS_MAX, ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import { unsaltedTx } from "@/lib/protocol/chain/testing/samples";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { ascii } from "@/lib/protocol/crypto/hash";
import { answerIn, splitEntries } from "./answer";
import { seal } from "./envelope";
import { createOpener } from "./opener";
import { loadPrimitives } from "./primitives";
import { blockIdAt, named, SEALING, sealedTable } from "./testing/sealedTable";

const p = await loadPrimitives();
const t = sealedTable(p, 4);
const plainTx = (text: string): Transaction => unsaltedTx(ascii(text), 7);
const sealed = (text: string) => seal(p, t.table, plainTx(text), named(text));
const [A, B] = [sealed("a"), sealed("b")];
const entry = (seat: number, tx: Transaction) => present(t.entryOf(seat, tx), "an entry");
const answer = (height: number, seat: number, ...txs: Transaction[]) =>
  t.answerOf(
    height,
    seat,
    txs.map((tx) => entry(seat, tx)),
  );

function reader() {
  const verify = vi.fn(p.verify);
  const opener = createOpener({ ...p, verify }, SEALING);
  return {
    opener,
    verify,
    block: (height: number, ...body: Transaction[]) => opener.addBlock(t.blockOf(height, body), t.table),
    answers: (height: number, ...body: Transaction[]) => opener.addAnswers(height, body.map(t.idOf), body),
    /** For each block, its height and then each transaction's opened text, its reason for being void, or null. */
    take: () =>
      opener
        .take()
        .map(({ block, openings }) => [
          block.header.height,
          ...openings.map(
            (each) => each && (each.state === "void" ? each.reason : String.fromCharCode(...each.payload)),
          ),
        ]),
  };
}

describe("P39: the decryption of sealed transactions", () => {
  test("delivers blocks in order, so later blocks wait for a transaction that still lacks key shares", () => {
    const { opener, block, answers, take } = reader();
    block(4, plainTx("first"));
    block(5, plainTx("before"), A);
    block(6, B, { ...A, payload: ENVELOPE_TAG });
    block(7, plainTx("after"));
    expect([take(), opener.wanted()]).toEqual([[[4, null]], 6]);
    answers(6, answer(5, 0, A));
    answers(7, answer(6, 0, B), answer(6, 1, B));
    expect([take(), opener.wanted()]).toEqual([[], 8]);
    expect(opener.progress(t.idOf(A))).toEqual({ shares: 1, needed: 2, answered: 1 });
    answers(8, answer(5, 3, A));
    expect(take()).toEqual([
      [5, null, "a"],
      [6, "b", "malformed"],
      [7, null],
    ]);
    expect([opener.wanted(), opener.progress(t.idOf(A))]).toEqual([null, null]);
  });

  test("reports the IDs of the transactions that supplied the key shares used", () => {
    const { opener, block, answers } = reader();
    const body = [
      t.answerOf(1, 2, [{ txId: t.idOf(A), share: null }]),
      answer(1, 2, A),
      answer(1, 0, A),
      answer(1, 1, A),
    ];
    block(1, A);
    answers(2, ...body);
    expect(opener.take()[0]?.openings).toEqual([
      { state: "opened", payload: ascii("a"), answers: body.slice(1, 3).map(t.idOf) },
    ]);
  });

  test.each([
    ["succeeds", ANSWER_HEIGHTS_MAX, "a"],
    ["has already given up", ANSWER_HEIGHTS_MAX + 1, "unanswered"],
  ])("%s if the last key share is final %i heights after the transaction", (_, delay, result) => {
    const { opener, block, answers, take } = reader();
    block(10, A);
    answers(11, answer(10, 0, A));
    for (let height = 12; height < 10 + delay; height++) answers(height);
    expect(opener.wanted()).toBe(delay > ANSWER_HEIGHTS_MAX ? null : 10 + delay);
    answers(10 + delay, answer(10, 1, A));
    expect(take()).toEqual([[10, result]]);
  });

  test("counts key shares separately for each block that includes the same transaction", () => {
    const { block, answers, take } = reader();
    block(1, A);
    block(2, A);
    answers(2);
    answers(3, answer(1, 0, A), answer(2, 1, A));
    expect(take()).toEqual([]);
    answers(4, answer(1, 2, A));
    expect(take()).toEqual([[1, "a"]]);
    answers(5, answer(2, 2, A));
    expect(take()).toEqual([[2, "a"]]);
  });

  test("ignores key shares that are finalized before or in the block of their sealed transaction", () => {
    const { opener, block, answers } = reader();
    block(1, A);
    block(3, B);
    answers(2, answer(3, 0, B));
    answers(3, answer(3, 1, B));
    expect(opener.progress(t.idOf(B))).toMatchObject({ answered: 0 });
  });

  test("spends no signature check on key shares that are repeated, malformed or misaddressed", () => {
    const { opener, verify, block, answers } = reader();
    block(1, A);
    answers(2, answer(1, 0, A));
    verify.mockClear();
    const good = answer(1, 1, A);
    answers(
      3,
      answer(1, 0, A),
      answer(1, 1, B),
      answer(2, 1, A),
      t.answerOf(1, 1, [entry(1, A)], { blockId: blockIdAt(2) }),
      t.answerOf(1, 4, [entry(1, A)], { signer: 1 }),
      { ...good, salt: ascii("salt") },
      { ...good, namespace: 7 },
      { ...good, payload: concatBytes(good.payload, Uint8Array.of(0)) },
      { ...good, payload: ascii("other data") },
    );
    expect(verify).not.toHaveBeenCalled();
    expect(opener.progress(t.idOf(A))).toEqual({ shares: 1, needed: 2, answered: 1 });
  });

  test("ignores a key share that was signed for another network", () => {
    const { opener, block, answers } = reader();
    block(1, A);
    answers(2, sealedTable(p, 4, { network: "another" }).answerOf(1, 0, [entry(0, A)]));
    expect(opener.progress(t.idOf(A))).toMatchObject({ answered: 0 });
  });

  test("counts a validator once if its message repeats a key share", () => {
    const { opener, block, answers } = reader();
    block(1, A);
    answers(2, t.answerOf(1, 0, [{ txId: t.idOf(A), share: null }, entry(0, A), entry(0, A)]));
    expect(opener.progress(t.idOf(A))).toEqual({ shares: 1, needed: 2, answered: 1 });
  });

  test("throws if the caller passes the wrong validator set, skips a height, or adds blocks out of order", () => {
    const { opener, block, answers } = reader();
    expect(() => opener.addBlock(t.blockOf(1, [A]), null)).toThrow("the set that decided");
    expect(() => opener.addBlock(t.blockOf(1, [A]), sealedTable(p, 4, { from: 9 }).table)).toThrow(
      "the set that decided",
    );
    block(1, A);
    expect(() => block(1, B)).toThrow("ascending");
    expect(() => answers(3)).toThrow("omitted");
    answers(2);
    answers(3);
    expect(() => block(2, B)).toThrow("before the answers");
  });

  test("treats every transaction as plain if sealing is off", () => {
    const opener = createOpener(p, {});
    opener.addBlock(t.blockOf(1, [A]), null);
    expect(opener.take()[0]?.openings).toEqual([null]);
  });
});

test.each([4096, 4102, 4103, 16_384])(
  "P38: a long list of key shares is split, without loss, into transactions of at most %i bytes",
  (maxTxBytes) => {
    const one = entry(0, A);
    const entries = Array.from({ length: 260 }, () => one);
    const parts = splitEntries({ maxTxBytes }, entries);
    const txs = parts.map((part) => t.answerOf(1, 0, part));
    expect(txs.flatMap((tx) => answerIn(tx)?.entries)).toEqual(entries);
    expect(Math.max(...txs.map(encodedTxBytes))).toBeLessThanOrEqual(maxTxBytes);
    expect(encodedTxBytes(t.answerOf(1, 0, [...(parts[0] ?? []), one]))).toBeGreaterThan(maxTxBytes);
    expect(splitEntries({ maxTxBytes }, [])).toEqual([]);
  },
);
