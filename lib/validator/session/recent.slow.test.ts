import { expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import type { Question } from "@/lib/port/port";
import { TRANSACTION_VERSION } from "@/lib/protocol/chain/transaction";
import { sealFor } from "./envelopes";
import type { NodeClient } from "./node";
import { recentTransactions } from "./recent";
import { createChain } from "./testing/sealingSession";

const plainOf = (text: string) => ({ namespace: 7, salt: new Uint8Array(0), payload: new TextEncoder().encode(text) });

test("the recent transactions label sealed ones, and the validators' answers take none of the 20 places", async () => {
  const { session, state, idOf, add, answer, addSeat } = createChain();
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
    return question.type === "block" ? { block: state.blocks[question.height - 1] } : session.node().ask(question);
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
