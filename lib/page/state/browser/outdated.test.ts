/** Only a script that the server no longer has makes a page outdated. */
import { afterEach, expect, test, vi } from "vitest";
import { checkScripts, useIsOutdated, watched } from "./outdated";

afterEach(() => {
  vi.unstubAllGlobals();
  useIsOutdated.setState(false);
});

/** Returns the URLs of scripts with these statuses. Null stands for a network error. */
function serve(statuses: readonly (number | null)[]): string[] {
  const urls = statuses.map((_, at) => `/_next/static/${at}.js`);
  vi.stubGlobal("fetch", async (url: string) => {
    const status = statuses[urls.indexOf(url)];
    if (status === null) throw new TypeError("Failed to fetch");
    return new Response(null, { status: status ?? 404 });
  });
  return urls;
}

test.each([
  [[200, 404], true],
  [[200, 200], false],
  [[502], false],
  [[null], false],
])("if the page's own scripts have the statuses %j, the page is outdated: %s", async (statuses, isOutdated) => {
  await checkScripts(["/extension.js", ...serve(statuses)]);
  expect(useIsOutdated.getState()).toBe(isOutdated);
});

test("if a worker fails, the page checks its own scripts", async () => {
  vi.stubGlobal("document", { scripts: serve([404, 200]).map((src) => ({ src })) });
  const noticed = new Promise((resolve) => useIsOutdated.subscribe(resolve));
  watched(new EventTarget() as Worker).dispatchEvent(new Event("error"));
  expect(await noticed).toBe(true);
});
