import { expect, test } from "vitest";
import { BlockPage } from "@/components/chain/blockPage";
import { createBlockBook } from "@/components/inspect/blockBook";
import { PeerList } from "@/components/inspect/overview";
import { Sentence } from "@/components/live/sentence";
import { OwnList, PoolView } from "@/components/pool/poolView";
import { WaitingList } from "@/components/seats/waitingList";
import { ValidatorsView } from "@/components/validators/validatorsView";
import { present } from "@/lib/base/assert";
import { emptyForm, paramsOf } from "@/lib/page/state/joining/tableForm";
import type { Replay } from "@/lib/page/state/tab";
import { block, entered, viewOf } from "@/lib/trace/testing/samples";
import { HeldBar } from "./bars";
import { wordsOf } from "./testPage";

const watching = viewOf([{ type: "mode", mode: { type: "observing", why: "asked" } }], { seat: null });
const view = { ...watching, table: { ...present(watching.table, "a table"), params: paramsOf(emptyForm) } };

test.each([
  ["stand in", WaitingList],
  ["Submit a transaction", OwnList],
])("a tab that has left, or a recording, does not say “%s”", (words, Part) => {
  expect(wordsOf(<Part />, { view })).toContain(words);
  expect(wordsOf(<Part />, { view, left: true })).not.toContain(words);
});

test("a watcher's frozen view mentions no validator", () => {
  expect(wordsOf(<HeldBar />, { view })).toBe("View frozen 0 events behind. Go live");
});

const LIVE = viewOf([entered(), { type: "final", block: block(1), synced: false }]);
/** These parts do not read the file. */
const RECORDING = { view: LIVE, left: true, as: { replay: {} as Replay } };

test.each([
  ["Submit", <PoolView key="pool" />],
  ["you", <PeerList key="peers" />],
  ["(you)", <Sentence key="sentence" />],
  ["Where", <ValidatorsView key="validators" />],
])("only a live tab says “%s”", (word, part) => {
  const view = viewOf([entered()]);
  expect(wordsOf(part, { view }).split(" ")).toContain(word);
  expect(wordsOf(part, { ...RECORDING, view }).split(" ")).not.toContain(word);
});

test("a recording opens a block from its summary", () => {
  const page = <BlockPage book={createBlockBook(async () => null)} height={1} onTransaction={() => undefined} />;
  expect(wordsOf(page, RECORDING)).toContain("Block #1 Final: 3 of 4 signatures");
});
