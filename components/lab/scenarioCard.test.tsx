import { afterEach, expect, test, vi } from "vitest";
import { htmlOf } from "@/components/shell/testPage";
import { proposerSilent } from "@/lib/scenarios/proposerSilent";
import { entered, viewOf } from "@/lib/trace/testing/samples";
import { ScenarioCard } from "./labView";

afterEach(() => vi.unstubAllGlobals());

test("in a quarter, the link to the sandbox opens a tab, so that the validator keeps its frame", () => {
  const link = () =>
    /<a [^>]*>/.exec(htmlOf(<ScenarioCard scenario={proposerSilent} />, { view: viewOf([entered()]) }));
  vi.stubGlobal("window", { location: { search: "" } });
  expect(link()?.[0]).not.toContain("target=");
  vi.stubGlobal("frameElement", { quarterHost: { index: 0 } });
  expect(link()?.[0]).toContain('target="_blank"');
});
