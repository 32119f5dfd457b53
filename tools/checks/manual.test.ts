/** The manual describes today's product everywhere but on one page. */
import { describe, expect, test } from "vitest";
import { PAGES, read } from "./docPages";

describe("release numbers and genesis versions", () => {
  const COMPATIBILITY = "docs/operating/upgrading.md";
  /** These pages must be complete, so they describe every version that the code accepts. */
  const COMPLETE = /^docs\/(reference|specification)\//;

  test(`are named only in ${COMPATIBILITY}`, () => {
    const others = PAGES.filter((path) => path !== COMPATIBILITY && !COMPLETE.test(path));
    expect(others.flatMap((path) => versionsIn(read(path)).map((name) => `${path}: ${name}`))).toEqual([]);
    expect(versionsIn(read(COMPATIBILITY))).not.toEqual([]);
  });

  test.each([
    [
      "are detected in a docs page even across a line break",
      "Tables of genesis\nversions 1 and 2 stop.",
      ["genesis versions 1"],
    ],
    ["are detected in the form 'version 3'", "In version 3, a tab prunes.", ["version 3"]],
    [
      "are detected in the forms 'Release 1.0' and '0.1.0'",
      "Release 1.0 lacks the marker, and so does 0.1.0.",
      ["Release 1.0", "0.1.0"],
    ],
    [
      "are not confused with IP addresses or the versions of other tools",
      "Foundry 1.7.1 and Node 20.19 reach 127.0.0.1 and 10.0.0.0.",
      [],
    ],
    [
      "are allowed in generated benchmark results",
      "<!-- figures: demo -->\nRelease 1.1.0, 2 CPUs.\n<!-- /figures -->",
      [],
    ],
  ])("%s", (_, page, names) => {
    expect(versionsIn(page)).toEqual(names);
  });
});

/** Generated figures are left out, because their label is the release that was measured. */
function versionsIn(page: string): readonly string[] {
  const text = page.replace(/<!-- figures:.*?<!-- \/figures -->/gs, "").replace(/\s+/g, " ");
  return (
    text.match(/\b(?:genesis )?versions? [1-9](?!\.?\d)|\breleases? \d[\d.]*\d|(?<![\d.])[01]\.\d\.0(?!\.?\d)/gi) ?? []
  );
}
