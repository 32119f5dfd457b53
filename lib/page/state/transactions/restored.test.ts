import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { configOf } from "@/lib/protocol/chain/genesis";
import { TRANSACTION_VERSION, type Transaction } from "@/lib/protocol/chain/transaction";
import { tableViewOf } from "@/lib/validator/recording/describe";
import { sealFor } from "@/lib/validator/session/envelopes";
import { createChain } from "@/lib/validator/session/testing/sealingSession";
import { freshSalt } from "./draft";
import { nameRestored } from "./followOwn";
import { createSubmissions } from "./submissions";

const txOf = (payload: string | readonly number[], salt = freshSalt()): Transaction => ({
  version: TRANSACTION_VERSION,
  namespace: 0,
  salt,
  payload: typeof payload === "string" ? new TextEncoder().encode(payload) : Uint8Array.from(payload),
});

/** A page whose validator starts with these transactions in its store. Returns the texts that the page lists. */
function reloaded({ session, state, idOf }: ReturnType<typeof createChain>, stored: readonly Transaction[]) {
  const submissions = createSubmissions();
  nameRestored(session, submissions);
  state.submitted.push(...stored);
  const status = { type: "pooled", own: true } as const;
  const transactions = stored.map((tx) => ({ id: idOf(tx), status, at: 1, finalAt: null, restored: true }));
  const table = tableViewOf(configOf(present(session.store.getState().record ?? undefined, "a record").genesis));
  session.store.setState(({ view }) => ({ view: { ...view, table, transactions } }));
  return () => submissions.store.getState().map(({ text }) => text);
}

test("after a reload, typed transactions have their texts, and samples and load do not count as typed", async () => {
  const stored = [txOf("Ada pays Ben 5", new Uint8Array(0)), txOf("load 7"), txOf("rent"), txOf([0xff, 0])];
  await expect.poll(reloaded(createChain(), stored)).toEqual(["ff00", "rent"]);
});

test("after a reload, a sealed transaction is listed, and gets its text when it is opened", async () => {
  const chain = createChain();
  const envelope = await sealFor(chain.session, txOf("bid 42", new Uint8Array(0)));
  const texts = reloaded(chain, [envelope]);
  await expect.poll(texts).toEqual(["Sealed transaction"]);
  const block = chain.add([envelope]);
  chain.add([chain.respond(block, 0), chain.respond(block, 1)]);
  await expect.poll(texts).toEqual(["bid 42"]);
});
