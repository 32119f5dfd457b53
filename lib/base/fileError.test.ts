import { expect, test } from "vitest";
import { describeFileError } from "./fileError";

test("a known file system error code is described in plain words, and any other error by its message", () => {
  const missing = Object.assign(new Error("ENOENT: no such file or directory, open 'x'"), { code: "ENOENT" });
  expect(describeFileError(missing)).toBe("no such file or folder");
  expect(describeFileError(Object.assign(new Error("it broke"), { code: "EOTHER" }))).toBe("it broke");
  expect(describeFileError("a text")).toBe("a text");
});
