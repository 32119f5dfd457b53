/** S40 judges what an observer can receive. */
import { expect, test } from "vitest";
import { configFor } from "@/extras/simulator/campaigns/campaign";
import { run } from "@/extras/simulator/run";

test("pending transactions that are sent over the dead link of a wiped validator are no leak", () => {
  const { violation, marks } = run(1509, configFor("window", 1509, null));
  expect(violation).toBeNull();
  expect(Object.keys(marks)).toContain("a seat without its key went on watching");
});
