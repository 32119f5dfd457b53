/**
 * Serves this server's own package and the SDK under `/packages/`. npx caches a URL forever, so each build has its own
 * file name, and the names of other builds get a 404. `/packages/roundtable.tgz` and `/packages/roundtable-sdk.tgz`
 * redirect to the current names, for `npm install` and curl.
 */
import { createHash } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { DATA_POLICY, SECURITY_HEADERS } from "@/lib/server/http/policy";
import type { ServeFile } from "./files";

export type PackageName = "roundtable" | "roundtable-sdk";

export interface Offer {
  /** The file name, which has the version and a fingerprint. */
  readonly file: string;
  /** Builds the tarball. Called on the first request, and again only after a failure. */
  read(): Promise<Buffer>;
}
export type Offers = Readonly<Record<PackageName, Offer>>;

/** Packages that are still being assembled. */
export interface PendingOffers {
  /** The file name that the server's own package will have. The SDK's name depends on its content. */
  readonly file: string;
  /** Resolves to null if the assembly has failed. */
  readonly made: Promise<Offers | null>;
}

const FOLDER = "/packages/";
const HEADERS = { ...SECURITY_HEADERS, "content-security-policy": DATA_POLICY };

/** Next's bundle has its own copy of this module, so the start page finds the file names in the process's globals. */
const shared = globalThis as { roundtableOffers?: Readonly<Record<PackageName, Pick<Offer, "file">>> | null };

/** The path of a package on this server; null on the development server, which offers none. */
export function packagePath(name: PackageName): string | null {
  const offer = shared.roundtableOffers?.[name];
  return offer === undefined ? null : `${FOLDER}${offer.file}`;
}

/** @param offers null if the build has no packages @param report receives a line for the log */
export function offerPackages(offers: Offers | PendingOffers | null, report: (line: string) => void): ServeFile {
  if (offers === null || !("made" in offers)) return offerMade(offers, report);
  shared.roundtableOffers = { roundtable: { file: offers.file }, "roundtable-sdk": { file: "roundtable-sdk.tgz" } };
  const answering = offers.made.then((made) => offerMade(made, report));
  return (request, response) => {
    if (!request.url?.startsWith(FOLDER)) return false;
    // The server would otherwise take a long wait for a client that has stopped reading.
    const { timeout = 0 } = request.socket;
    request.socket.setTimeout(0);
    void answering.then((respond) => {
      request.socket.setTimeout(timeout);
      respond(request, response);
    });
    return true;
  };
}

function offerMade(offers: Offers | null, report: (line: string) => void): ServeFile {
  shared.roundtableOffers = offers;
  const offered = Object.entries(offers ?? {}).map(([name, offer]) => ({ name, file: offer.file, load: once(offer) }));
  const current = offered.map(({ file }) => `${FOLDER}${file}`).join(" and ") || "no packages";
  return (request, response) => {
    const path = request.url?.split("?", 1)[0] ?? "";
    if (!path.startsWith(FOLDER)) return false;
    const asked = path.slice(FOLDER.length);
    const offer = offered.find(({ name, file }) => asked === file || asked === `${name}.tgz`);
    if (offer === undefined) serveText(response, 404, `No such package. This server offers ${current}.`);
    else if (request.method !== "GET" && request.method !== "HEAD")
      serveText(response, 405, "Use GET or HEAD.", { allow: "GET, HEAD" });
    else if (asked !== offer.file) serveText(response, 302, offer.file, { location: offer.file });
    else
      offer.load().then(
        (tarball) => serveTarball(request, response, tarball),
        (failure: Error) => {
          report(`${offer.file} could not be built: ${failure.message}`);
          serveText(response, 503, "The package could not be built. See the server's log for the reason.");
        },
      );
    return true;
  };
}

interface Tarball {
  readonly content: Buffer;
  readonly etag: string;
}

/** All requests share one copy in memory, about 20 MB. */
function once({ read }: Offer): () => Promise<Tarball> {
  let made: Promise<Tarball> | undefined;
  return () => {
    made ??= read().then(
      (content) => ({ content, etag: `"${createHash("sha256").update(content).digest("base64url")}"` }),
      (failure: unknown) => {
        made = undefined;
        throw failure;
      },
    );
    return made;
  };
}

/** `no-cache` makes caches revalidate every time, so that they stop serving a package when the server does. */
function serveTarball({ headers }: IncomingMessage, response: ServerResponse, { content, etag }: Tarball): void {
  const caching = { ...HEADERS, "cache-control": "no-cache, no-transform", etag };
  const known = headers["if-none-match"] ?? "";
  if (known === "*" || known.includes(etag)) response.writeHead(304, caching).end();
  else
    response
      .writeHead(200, { ...caching, "content-type": "application/gzip", "content-length": content.length })
      .end(content);
}

function serveText(response: ServerResponse, status: number, text: string, headers = {}): void {
  const type = "text/plain; charset=utf-8";
  response
    .writeHead(status, { ...HEADERS, "content-type": type, "cache-control": "no-store", ...headers })
    .end(`${text}\n`);
}
