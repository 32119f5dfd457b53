import { createElement } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { expect, test } from "vitest";
import type { PageSession } from "@/lib/page/state/pageSession";
import { tabAt } from "@/lib/page/state/testing/testTab";
import type { Receipt } from "@/lib/protocol/chain/proof";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { receiptOf } from "@/lib/protocol/lightClient/testing/receipts";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { checkProof, type PageStep } from "./checking";
import { Verdict } from "./checkSteps";

const chain = await growingChain();
await chain.add([txOf("pay ada 5")]);
await chain.replace(0);
const [forged, foreign] = [chain.fork(0), await growingChain()];
for (const text of ["a", "b", "c"]) await forged.add([txOf(text)]);
await foreign.add([txOf("a")]);

/** A tab whose validator has the real chain. */
function sessionOf(): PageSession {
  const { session } = tabAt({ view: { ...BEFORE_ALL, seatedFrom: 3 } });
  const state = { ...session.store.getState(), record: chain.signedGenesis };
  const ask = async ({ height }: { readonly height: number }) => ({ block: chain.blocks[height - 1] ?? null });
  return Object.assign(session, { store: { ...session.store, getState: () => state }, node: () => ({ ask }) });
}

test.each<readonly [string, Receipt, boolean, string]>([
  ["from the tab's chain verifies", receiptOf(chain, 1, 0), true, "own chain"],
  ["from a fork signed by former validators fails", receiptOf(forged, 1, 0), false, "own chain"],
  ["for a height that only former validators signed fails", receiptOf(forged, 3, 0), false, "own chain"],
  ["from another table fails", receiptOf(foreign, 1, 0), false, "network"],
])("P34: a transaction's inclusion proof %s", async (_what, receipt, holds, lastStep) => {
  const names: string[] = [];
  const verdict = await checkProof({ session: sessionOf() }, receipt, ({ name }) => names.push(name));
  expect([verdict, names.at(-1)]).toEqual([holds, lastStep]);
});

test("a person can accept a proof of another table, but not a fork of the tab's table", async () => {
  const check = (receipt: Receipt) => checkProof({ session: sessionOf() }, receipt, () => {}, true);
  expect([await check(receiptOf(foreign, 1, 0)), await check(receiptOf(forged, 1, 0))]).toEqual([true, false]);
});

test("a tab that has left cannot tell whether a genuine proof is of its chain, and does not call it invalid", async () => {
  const left = Object.assign(sessionOf(), {
    node: () => ({ ask: () => Promise.reject(new Error("the tab has left")) }),
  });
  const verdictOf = async (session: PageSession, receipt: Receipt) => {
    const steps: PageStep[] = [];
    const holds = await checkProof({ session }, receipt, (step) => steps.push(step));
    return renderToStaticMarkup(createElement(Verdict, { steps, holds }));
  };
  expect(await verdictOf(left, receiptOf(chain, 1, 0))).toContain("This tab cannot tell");
  expect(await verdictOf(sessionOf(), receiptOf(forged, 1, 0))).toContain("Not valid");
});
