import { expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { TRANSACTION_VERSION } from "@/lib/protocol/chain/transaction";
import type { Question } from "@/lib/validator/port/port";
import { sealFor } from "./envelopes";
import type { NodeClient } from "./node";
import { recentTransactions } from "./recent";
import { createChain } from "./testing/sealingSession";

const plainOf = (text: string) => ({ namespace: 7, salt: new Uint8Array(0), payload: new TextEncoder().encode(text) });

test("the recent transactions label sealed ones, and the validators' answers take none of the 20 places", async () => {
  const { session, state, idOf, add, respond: answer, addSeat } = createChain();
  const sealed = (text: string) => sealFor(session, plainOf(text));
  const [opened, late, pooled] = await Promise.all([sealed("bid 42"), sealed("late"), sealed("pooled")]);
  const plain = Array.from({ length: 18 }, (_, at) => ({ version: TRANSACTION_VERSION, ...plainOf(`order ${at}`) }));
  const block = add([...plain, opened]);
  add([answer(block, 0), answer(block, 1)]);
  state.submitted.push(pooled, answer(block, 2));
  addSeat();
  add([late]);

  const view = {
    table: { params: { sealedMax: 256 } },
    tip: { height: state.blocks.length },
    final: state.blocks.flatMap(({ txIds }) => txIds).length,
    pool: { shown: state.submitted.map((tx) => ({ id: idOf(tx) })) },
  };
  async function ask(question: Question) {
    if (question.type === "view") return { view };
    if (question.type === "pool") return { transactions: state.submitted.length };
    return session.node().ask(question);
  }
  const { final, waiting } = await recentTransactions({ ...session, node: () => ({ ask }) as NodeClient });
  expect(final.map(({ id, sealed }) => [id, sealed])).toEqual([
    ...plain.map((tx) => [idOf(tx), undefined]),
    [idOf(opened), "opened"],
    [idOf(late), "void"],
  ]);
  expect(final.at(-2)?.payload).toBe(toHex(plainOf("bid 42").payload));
  expect(waiting).toMatchObject([{ id: idOf(pooled), sealed: "unopened" }]);
});

test("the recent transactions of an idle table take one request for 16 blocks, and omit a skipped block", async () => {
  const { session, state, add } = createChain();
  const blocks = ["first", "skipped", "last"].map((text) => add([{ version: TRANSACTION_VERSION, ...plainOf(text) }]));
  while (state.blocks.length < 64) add([]);
  const view = { table: { params: {} }, tip: { height: 64 }, final: 3, pool: { shown: [] } };
  const starts: number[] = [];
  async function ask(question: Question) {
    if (question.type !== "blocks") return { view, transactions: 0 };
    const { from, count = 0 } = question;
    starts.push(from);
    return { blocks: state.blocks.slice(from - 1, from <= 2 ? 1 : from - 1 + count) };
  }
  const { final } = await recentTransactions({ ...session, node: () => ({ ask }) as unknown as NodeClient });
  expect(final.map(({ id }) => id)).toEqual([blocks[0]?.txIds[0], blocks[2]?.txIds[0]]);
  expect(starts).toEqual([49, 33, 17, 1, 2, 3]);
});
