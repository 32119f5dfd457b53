/**
 * Finds a browser and serves the build, for commands that need real tabs. The browser is checked first, because
 * building is slow. If either step fails, the command prints the reason without a stack trace and exits.
 */
import { messageOf } from "@/lib/base/messageOf";
import { buildWithOffers } from "@/lib/cli/build/offers";
import { type BrowserLaunch, findBrowser } from "./browser";
import { type Served, serveBundle } from "./served";

/** sysexits.h EX_UNAVAILABLE: the command could not begin, so no test has failed. */
export const EXIT_UNAVAILABLE = 69;

/** Resolves to the exit code. The server is always stopped afterwards, even if `run` throws. */
export async function onStage(
  run: (served: Served, browser: BrowserLaunch) => Promise<number>,
  { find = () => findBrowser(), serve = serveIdle } = {},
): Promise<number> {
  const browser = await orSay(find);
  return browser === null ? EXIT_UNAVAILABLE : onServer((served) => run(served, browser), serve);
}

/** Like {@link onStage}, for commands that need no browser. */
export async function onServer(run: (served: Served) => Promise<number>, serve = serveIdle): Promise<number> {
  const served = await orSay(serve);
  if (served === null) return EXIT_UNAVAILABLE;
  try {
    return await run(served);
  } finally {
    await served.stop();
  }
}

/** A server whose packages are missing assembles them in the background, which would take CPU time from a measurement. */
async function serveIdle(): Promise<Served> {
  if ((await buildWithOffers(process.stderr)) !== 0) throw new Error("The build failed.");
  return serveBundle();
}

async function orSay<T>(need: () => Promise<T>): Promise<T | null> {
  try {
    return await need();
  } catch (failure) {
    console.error(messageOf(failure));
    return null;
  }
}
