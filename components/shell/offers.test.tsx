import { expect, test } from "vitest";
import { OwnList } from "@/components/pool/ownList";
import { WaitingList } from "@/components/seats/waitingList";
import { present } from "@/lib/base/assert";
import { emptyForm, paramsOf } from "@/lib/page/state/joining/tableForm";
import { viewOf } from "@/lib/trace/testing/samples";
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
