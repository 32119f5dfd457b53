import { expect, test, vi } from "vitest";
import { createStore } from "zustand/vanilla";
import type { Replay } from "@/lib/page/state/tab";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { block, viewOf } from "@/lib/trace/testing/samples";
import type { Session } from "@/lib/validator/session/session";
import { rowTextsOf } from "./rowTexts";

const txOf = (text: string) =>
  ({ namespace: 0, salt: new Uint8Array(0), payload: new TextEncoder().encode(text) }) as Transaction;

function open(replay?: Replay) {
  const ask = vi.fn(async ({ from }: { from: number }) => ({
    blocks: [{ blockId: block(from).id, body: [txOf(`first of ${from}`), txOf("second")] }],
  }));
  const session = { store: createStore(() => ({ view: viewOf([]) })), node: () => ({ ask }) };
  const { store, read } = rowTextsOf(session as unknown as Session, replay);
  return { ask, read, texts: () => [...store.getState().values()].map((all) => all.map(({ text }) => text).join()) };
}

test("a block is read once, and an empty block never", async () => {
  const { ask, read, texts } = open();
  const full = block(2, { txCount: 2 });
  await Promise.all([read(block(1, { txCount: 0 })), read(full), read(full)]);
  await read(full);
  expect(ask.mock.calls).toEqual([[{ type: "blocks", from: 2, count: 1 }]]);
  expect(texts()).toEqual(["first of 2,second"]);
});

test("a block that could not be read is read at the next request", async () => {
  const { ask, read, texts } = open();
  ask.mockRejectedValueOnce(new Error("the validator is starting"));
  await read(block(2, { txCount: 2 }));
  expect(texts()).toEqual([]);
  await read(block(2, { txCount: 2 }));
  expect(texts()).toEqual(["first of 2,second"]);
});

test("another block of the same height lends no text", async () => {
  const { read, texts } = open();
  await read(block(2, { txCount: 2, id: block(3).id }));
  expect(texts()).toEqual([]);
});

test("only the texts of the newest blocks are kept", async () => {
  const { read, texts } = open();
  for (let height = 1; height <= 100; height++) await read(block(height, { txCount: 2 }));
  expect(texts()).toHaveLength(28);
  expect(texts().at(-1)).toBe("first of 100,second");
});

test("a recording has no validator, and gives the transactions by their IDs", async () => {
  const { ask, read, texts } = open({ transactionOf: async (id: TxId) => txOf(`recorded ${id}`) } as Replay);
  await read(block(2, { txCount: 2, txIds: ["a", "b"] as TxId[] }));
  expect(texts()).toEqual(["recorded a,recorded b"]);
  expect(ask).not.toHaveBeenCalled();
});
