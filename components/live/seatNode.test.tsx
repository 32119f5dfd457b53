import { renderToStaticMarkup } from "react-dom/server";
import { expect, test } from "vitest";
import { seatSummaries } from "@/lib/trace/selectors/seatSummary";
import { drawn, entered, viewOf } from "@/lib/trace/testing/samples";
import { SeatNode } from "./seatNode";

/** The classes of a seat's button that set one property, in a round that seat 0 commits and whose proposer is seat 2. */
function classesOf(seat: number, isSelected: boolean, property: RegExp): readonly string[] {
  const summary = seatSummaries(viewOf([entered(), drawn(2)]), { members: [], online: null })[seat];
  if (summary === undefined) throw new Error(`got no seat ${seat}`);
  const ignore = () => undefined;
  const html = renderToStaticMarkup(
    <SeatNode
      summary={summary}
      isSelected={isSelected}
      n={4}
      tabIndex={0}
      isFocus={false}
      onSelect={ignore}
      onMenu={ignore}
    />,
  );
  const classes = /<button[^>]* class="([^"]*)"/.exec(html)?.[1]?.split(" ") ?? [];
  return classes.filter((each) => property.test(each));
}

// Of two classes that set one property the style sheet chooses, whatever their order here.
test("a validator's button has exactly one border colour, which shows its role in the round, and one background colour", () => {
  const edge = /^border-(?!\d|dashed|solid|dotted)/;
  expect([0, 1, 2].map((seat) => classesOf(seat, false, edge))).toEqual([
    ["border-commit"],
    [expect.stringMatching(/^border-/)],
    ["border-propose"],
  ]);
  const [plain, selected] = [false, true].map((isSelected) => classesOf(1, isSelected, /^bg-/));
  expect(plain).toEqual(["bg-page"]);
  expect(selected).toHaveLength(1);
  expect(selected).not.toEqual(plain);
});
