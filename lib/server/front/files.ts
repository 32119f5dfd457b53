/**
 * Serves the build's static files from memory. Next would read and compress each file again for every visitor, which is
 * too slow when a lecture hall opens a link at once. File names contain a content hash, so browsers cache the files
 * forever. Because the files are in memory, a rebuild while the server runs does not break open pages.
 */
import { readdirSync, readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { extname, resolve, sep } from "node:path";
import { promisify } from "node:util";
import { brotliCompress, constants, gzip } from "node:zlib";
import { FILE_POLICY, SECURITY_HEADERS } from "@/lib/server/http/policy";

/** Serves a request for a static file. @returns false if the request is for something else */
export type ServeFile = (request: IncomingMessage, response: ServerResponse) => boolean;

const FILES_PATH = "/_next/static/";
/** Other file types are left to Next; no page loads them. */
const TYPES: Readonly<Record<string, { readonly type: string; readonly isCompressible: boolean }>> = {
  ".js": { type: "text/javascript; charset=utf-8", isCompressible: true },
  ".mjs": { type: "text/javascript; charset=utf-8", isCompressible: true },
  ".json": { type: "application/json", isCompressible: true },
  ".wasm": { type: "application/wasm", isCompressible: true },
  ".css": { type: "text/css; charset=utf-8", isCompressible: true },
  ".svg": { type: "image/svg+xml", isCompressible: true },
  ".woff2": { type: "font/woff2", isCompressible: false },
};
const HEADERS = {
  ...SECURITY_HEADERS,
  "content-security-policy": FILE_POLICY,
  "cache-control": "public, max-age=31536000, immutable",
};

/**
 * A small host pays for this at the first visit after every start. Quality 6 costs about as much as gzip. Quality 9 saves half a
 * per cent more, for nine times the CPU time and over 30 MiB for each file in progress.
 */
const BROTLI = { params: { [constants.BROTLI_PARAM_QUALITY]: 6 } };

/** The smaller encoding first. A weight of 0 means "not acceptable" (RFC 9110 §12.4.2). */
const ENCODINGS = Object.entries({
  br: (content: Buffer) => promisify(brotliCompress)(content, BROTLI),
  gzip: (content: Buffer) => promisify(gzip)(content),
}).map(([name, pack]) => ({
  name,
  pack,
  accepted: new RegExp(String.raw`\b${name}\b(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))`, "i"),
}));

type Encoding = (typeof ENCODINGS)[number];

interface File {
  readonly content: Buffer;
  readonly type: string;
  /** Returns the encoded content, compressing it on first use. Null for formats that are already compressed. */
  readonly packed: ((encoding: Encoding) => Promise<Buffer>) | null;
}

/** @param folder the build's `static` folder; each build in it, current or earlier, takes about 4 MB */
export function createFiles(folder: string): ServeFile {
  const files = new Map<string, File>();
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    const known = TYPES[extname(entry.name)];
    if (!entry.isFile() || known === undefined) continue;
    const path = resolve(entry.parentPath, entry.name);
    const content = readFileSync(path);
    const name = path.slice(resolve(folder).length + 1).replaceAll(sep, "/");
    files.set(`${FILES_PATH}${name}`, {
      content,
      type: known.type,
      packed: known.isCompressible ? packOnce(content) : null,
    });
  }
  return (request, response) => {
    const { method, url = "", headers } = request;
    const file = files.get(url.split("?", 1)[0] as string);
    if (file === undefined || (method !== "GET" && method !== "HEAD")) return false;
    respond(file, String(headers["accept-encoding"]), response).catch(() => response.destroy());
    return true;
  };
}

function packOnce(content: Buffer): File["packed"] {
  const known = new Map<string, Promise<Buffer>>();
  return ({ name, pack }) => {
    const packed = known.get(name) ?? pack(content);
    known.set(name, packed);
    return packed;
  };
}

/** Node omits the body from a response to HEAD. */
async function respond({ content, type, packed }: File, accepts: string, response: ServerResponse): Promise<void> {
  const encoding = packed && ENCODINGS.find(({ accepted }) => accepted.test(accepts));
  const body = packed && encoding ? await packed(encoding) : content;
  response.writeHead(200, {
    ...HEADERS,
    "content-type": type,
    "content-length": body.length,
    ...(packed === null ? {} : { vary: "accept-encoding" }),
    ...(encoding ? { "content-encoding": encoding.name } : {}),
  });
  response.end(body);
}
