import { expect, test } from "vitest";
import { block, counted, entered, viewOf } from "@/lib/trace/testing/samples";
import { describePending } from "./pendingText";

test("the pending block shows its vote count, or 'being fetched' if the tab is far behind", () => {
  const attested = [0, 1, 2].map((seat) => counted("attest", seat));
  expect(describePending(viewOf([entered(), ...attested.slice(1)]))).toBe("attested 2/4");
  expect(describePending(viewOf([entered(), ...attested, counted("finality", 1)]))).toBe("final votes 1/4");
  expect(describePending(viewOf([entered(), { type: "newest", blocks: [block(900)] }]))).toBe("being fetched");
});
