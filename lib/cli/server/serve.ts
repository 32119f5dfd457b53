/** Answers the web server's requests for `start`, `dev` and `devnet`: static files, packages, the API and the pages. */

import { readdirSync, readFileSync } from "node:fs";
import { join, posix, resolve, sep } from "node:path";
import { unescape as decode } from "node:querystring";
import { buildBundle, isBundleFresh } from "@/lib/cli/build/bundle";
import { openOffers, publishedManual } from "@/lib/cli/build/offers";
import { IS_PACKAGE, NO_ENV_FILES, ROOT } from "@/lib/cli/tools";
import { isForApi, serveApi } from "@/lib/server/front/api";
import { createFiles, type ServeFile } from "@/lib/server/front/files";
import { createFront, type FrontDeps, type Handle } from "@/lib/server/front/front";
import { offerPackages } from "@/lib/server/front/packages";
import { trackResponses, waitUpTo } from "@/lib/server/http/openResponses";
import { routes } from "@/lib/server/instance";
import { PUBLIC_PATHS, setManualSource } from "@/lib/server/published/files";
import { closeReader } from "@/lib/server/streams/stream";
import { type Listening, respondNotYet } from "./listen";

export interface Served
  extends Pick<
    FrontDeps,
    "hub" | "trustsProxy" | "hsts" | "rpcTable" | "relaying" | "hasLongTimeouts" | "isPrivate" | "hotReload"
  > {
  readonly pages: Handle;
  /** Handlers for further paths under /api, which only this command offers. */
  readonly endpoints?: ReadonlyMap<string, Handle>;
}

/** For the responses that are open at a stop. With the gateway's stop before it, this stays within Docker's 10 s. */
const FINISH_MS = 2_000;

/** Returns a function that stops the server. Stop the gateway first, because its observers need the server. */
export function serve({ server, hostname }: Listening, { pages, endpoints, ...deps }: Served): () => Promise<void> {
  const stopping = new AbortController();
  const api: Handle = (request, response) => serveApi(routes, request, response);
  const handlerOf = (url = ""): Handle => (isForApi(url) ? (endpoints?.get(url) ?? api) : pages);
  // In development, Next.js serves the files and the API too, so that edits apply. It may compile for a long time.
  const isBuilt = deps.hotReload === undefined;
  const own = isBuilt
    ? { serveFile: builtFiles(deps.rpcTable !== undefined, stopping.signal) }
    : { hasLongTimeouts: true };
  const front = createFront(server, { ...deps, ...own, hostname });
  const receive = front(isBuilt ? (request, response) => handlerOf(request.url)(request, response) : pages);
  const responses = trackResponses(server);
  server.off("request", respondNotYet);
  server.on("request", (request, response) => {
    // Next skips proxy.ts if this header contains the build's key, and the key of a published package is not secret.
    delete request.headers["x-prerender-revalidate"];
    // Next's error overlay sends POST requests, which the front refuses outside the API.
    void (!isBuilt && request.url?.startsWith("/__nextjs") ? pages : receive)(request, response);
  });
  return async () => {
    const { hub } = deps;
    hub.relay?.stop();
    responses.endKeepAlive();
    server.close();
    // Clients reconnect when their event streams and long polls end.
    await waitUpTo(FINISH_MS, () => {
      for (const stream of hub.streams.byId.values()) closeReader(stream, hub.now());
      for (const respond of hub.longPolls) respond();
      return responses.areSent();
    });
    stopping.abort();
    server.closeAllConnections();
  };
}

/** Serves the build's static files and its packages. */
function builtFiles(isDevnet: boolean, stopping: AbortSignal): ServeFile {
  const readFiles = () => createFiles(resolve(ROOT, ".next", "static"));
  // Most installed devnets never serve a page. Other servers read the files now, before a build or an upgrade replaces them.
  let files = IS_PACKAGE && isDevnet ? null : readFiles();
  const packages = offerPackages(openOffers(stopping), (line) => console.error(line));
  return (request, response) => {
    if (!isForApi(request.url ?? "")) files ??= readFiles();
    return files?.(request, response) || packages(request, response);
  };
}

export interface Pages extends Pick<FrontDeps, "hotReload"> {
  readonly handle: Handle;
  close(): Promise<void>;
}

/** Loads Next.js, which renders the pages. */
export async function openPages({ hostname, port }: Listening): Promise<Pages> {
  // As in the server of Next's standalone output: the build's configuration spares Next its compiler.
  const { config } = JSON.parse(readFileSync(resolve(ROOT, ".next", "required-server-files.json"), "utf8"));
  const settings = { NEXT_TELEMETRY_DISABLED: "1", __NEXT_PRIVATE_STANDALONE_CONFIG: JSON.stringify(config) };
  // Pages read HOSTNAME to decide whether other devices can open a link (app/origins.ts).
  Object.assign(process.env, { ...settings, ...NO_ENV_FILES, HOSTNAME: hostname, NODE_ENV: "production" });
  setManualSource(publishedManual);
  // Imported after NODE_ENV is set: Next and React choose their production code when they are loaded.
  const { default: next } = await import("next");
  const app = next({ dev: false, dir: ROOT, hostname, port });
  await app.prepare();
  return { handle: hidingAddedFiles(ROOT, app.getRequestHandler()), close: () => app.close() };
}

/**
 * Builds the app if the build is missing or older than the sources. Resolves to false if the build failed.
 * @param output receives the output of the build
 */
export async function buildIfStale(output: NodeJS.WriteStream = process.stdout): Promise<boolean> {
  if (isBundleFresh()) return true;
  console.log("The build is missing or older than the sources. Building now, which takes up to a minute.");
  return (await buildBundle(output)) === 0;
}

// Next.js serves every file in the folder `public`. This hides the files that a user has added there.

/** Call this after Next.js has started, which is when it lists the folder. */
function hidingAddedFiles(root: string, pages: Handle): Handle {
  const added = readdirSync(join(root, "public"), { recursive: true, encoding: "utf8" })
    .map((name) => `/${name.replaceAll(sep, "/")}`)
    .filter((path) => !PUBLIC_PATHS.includes(`public${path}`));
  return (request, response) => {
    const [path = ""] = (request.url ?? "").replace(/^\w+:\/\/[^/]*/, "").split(/[?#]/);
    if (added.includes(posix.normalize(decode(path)))) request.url = "/_not-found";
    return pages(request, response);
  };
}
