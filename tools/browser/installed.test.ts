import { normalize } from "node:path";
import { expect, test } from "vitest";
import { browserPaths } from "./installed";

const ENV = { PATH: "/bin", LOCALAPPDATA: "/local", "PROGRAMFILES(X86)": "/x86" };

test.each([
  ["win32", "/local/Google/Chrome/Application/chrome.exe"],
  ["win32", "/x86/Microsoft/Edge/Application/msedge.exe"],
  ["win32", "/bin/chrome.exe"],
  ["darwin", "/Applications/Microsoft Edge.app/Contents/MacOS/Microsoft Edge"],
  ["darwin", "/ada/Applications/Google Chrome.app/Contents/MacOS/Google Chrome"],
  ["linux", "/bin/chromium"],
] as const)("on %s, the search for an installed browser includes %s", (platform, path) => {
  expect(browserPaths(platform, ENV, "/ada")).toContain(normalize(path));
});
