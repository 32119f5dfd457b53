import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { gitOutput } from "./git";

test("in a source archive, a command that needs Git says so in one line", () => {
  expect(() => gitOutput(testFolder(), "diff", "HEAD")).toThrow(/^.* has no \.git\. .*`npm test`\.$/);
});
