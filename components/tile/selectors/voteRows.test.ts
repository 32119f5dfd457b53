import { expect, test } from "vitest";
import { shownRound } from "@/lib/trace/selectors/shownRound";
import { block, counted, entered, viewOf } from "@/lib/trace/testing/samples";
import { voteRows } from "./voteRows";

test.each<[string, Parameters<typeof viewOf>[0], string[]]>([
  ["an open round needs more votes", [counted("attest", 1)], ["attest 1, need 3", "finality 0, need 3"]],
  ["a failing round shows its votes to give up", [counted("nullify", 1)], ["attest 0, need 3", "failed 1, need 3"]],
  [
    "a fetched block needs no more votes",
    [{ type: "final", block: block(1), synced: true }],
    ["attest 0 seen here", "finality 3, a quorum"],
  ],
])("in a tile, %s", (_, events, rows) => {
  const view = viewOf([entered(), ...events]);
  expect(voteRows(shownRound(view, false), view).map(({ kind, words }) => `${kind} ${words}`)).toEqual(rows);
});
