import { expect, test } from "vitest";
import { fileFault } from "./fileFault";

test("a known file system error code is described in plain words, and any other error by its message", () => {
  const missing = Object.assign(new Error("ENOENT: no such file or directory, open 'x'"), { code: "ENOENT" });
  expect(fileFault(missing)).toBe("no such file or folder");
  expect(fileFault(Object.assign(new Error("it broke"), { code: "EOTHER" }))).toBe("it broke");
  expect(fileFault("a text")).toBe("a text");
});
