import { beforeEach, expect, test } from "vitest";
import { currentPreferences, setPreferences } from "@/lib/page/state/browser/preferences";
import { toggleColumn, togglePin } from "./columnChoice";

beforeEach(() => setPreferences({ columns: {} }, null));

test("hidden columns and the order of pinned columns are stored separately for each data grid", () => {
  toggleColumn("roster", "clock");
  toggleColumn("events", "seq");
  togglePin("roster", "name");
  togglePin("roster", "seat");
  expect(currentPreferences().columns).toEqual({
    roster: { hidden: ["role", "rtt"], pinned: ["name", "seat"] },
    events: { hidden: ["seq"], pinned: [] },
  });
  toggleColumn("roster", "clock");
  togglePin("roster", "name");
  expect(currentPreferences().columns.roster).toEqual({ hidden: ["role", "rtt", "clock"], pinned: ["seat"] });
});
