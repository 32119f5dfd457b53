import { expect, test } from "vitest";
import { describeCover } from "./proof";

test("after a tab's exported events are checked by re-execution, the summary states which events remain unverified", () => {
  const covered = { events: 190, of: 2_210, from: 12, until: null };
  expect(describeCover(covered)).toBe(
    "Of 2210 events, 190 follow from the recorded inputs. The others (messages, links, the mempool …), all times and everything before event 12 are reported by the tab, not verified",
  );
  expect(describeCover({ ...covered, until: 900 })).toMatch(
    /everything before event 12 or after event 900 are reported by the tab, not verified$/,
  );
});
