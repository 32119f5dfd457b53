/**
 * The packages that a server offers for download. An installed package reads them from the list that assemble.ts has
 * written. A checkout assembles them after its server has begun to listen.
 */
import { createHash } from "node:crypto";
import type { Stats } from "node:fs";
import { existsSync, readFileSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { join, resolve, sep } from "node:path";
import { VERSION } from "@/lib/base/version";
import { INTERRUPTED, IS_PACKAGE, programArgs, ROOT, run } from "@/lib/cli/tools";
import type { Offers, PackageName, PendingOffers } from "@/lib/server/front/packages";
import { type ManualFiles, readManualFiles } from "@/lib/server/published/files";
import { buildBundle, builtFingerprint, isBundleFresh } from "./bundle";
import { releasedManual } from "./releasedManual";

/** Where a checkout keeps the content of its package: inside the build, so that the next build removes it. */
export const OFFERED = resolve(ROOT, ".next", "offered");
export const LIST = "dist/contents.json";
/** The files of the package roundtable-sdk, which the package roundtable exports as `roundtable/sdk`. */
export const SDK_FOLDER = "dist/sdk/";
/** Gives the assembly the lowest priority. A build does not, because it would wait for minutes on a busy machine. */
export const IN_BACKGROUND = "in-background";

export interface Contents {
  /** The file name under which the package is offered. */
  readonly file: string;
  /** The file name under which the SDK is offered. */
  readonly sdkFile: string;
  /** Every file of the package. Files that appear in its folder later, such as `.data`, are never packed. */
  readonly files: readonly string[];
  /** The digest of each file that users edit: the manual, the examples and the templates. An edited file is not published. */
  readonly digests: Readonly<Record<string, string>>;
}

export const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 16);

const FINGERPRINT_DIGITS = 12;

export const fileName = (name: PackageName, hash: string): string =>
  `${name}-${VERSION}-${hash.slice(0, FINGERPRINT_DIGITS)}.tgz`;

/** Builds a checkout's page and its packages, as far as they are missing or stale. Resolves to the exit code. */
export async function buildWithOffers(output: NodeJS.WriteStream = process.stdout): Promise<number> {
  const code = isBundleFresh() ? 0 : await buildBundle(output);
  return code !== 0 || readOffers() !== null ? code : assemble([]);
}

/** The offers of a server that is starting; null if there is no build. @param signal ends the assembly */
export function openOffers(signal: AbortSignal): Offers | PendingOffers | null {
  const offers = readOffers();
  const fingerprint = builtFingerprint();
  if (offers !== null || IS_PACKAGE || fingerprint === null || !isBundleFresh()) return offers;
  const made = assemble([IN_BACKGROUND], signal).then((code) => {
    const isStopping = signal.aborted || code === INTERRUPTED;
    if (code !== 0 && !isStopping) console.error("The packages could not be built, so the server offers none.");
    return builtFingerprint() === fingerprint ? readOffers() : null;
  });
  return { file: fileName("roundtable", fingerprint), made };
}

/** Runs in a separate process, so that the server does not import the bundler. */
const assemble = (args: readonly string[], signal?: AbortSignal): Promise<number> =>
  run(process.execPath, [...programArgs("tools/commands/offer.ts"), ...args], {
    stdio: ["ignore", "ignore", "inherit"],
    signal,
  });

/** Returns null if the build has no packages. @param folder contains `package.json` and `dist` */
export function readOffers(folder = IS_PACKAGE ? resolve(ROOT, "..") : OFFERED): Offers | null {
  const path = join(folder, LIST);
  if (!existsSync(path)) return null;
  const list = readFileSync(path, "utf8");
  const { file, sdkFile, files, digests } = JSON.parse(list) as Contents;
  const isUnedited = (name: string): boolean =>
    !(name in digests) ||
    (existsSync(join(folder, name)) && digestOf(readFileSync(join(folder, name), "utf8")) === digests[name]);
  /** @param prefix a folder of the package with its final slash, or "" for the whole package */
  async function pack(prefix: string): Promise<Buffer> {
    const inside = files.filter((name) => name.startsWith(prefix) && isUnedited(name));
    const tarball = await tarballOf(
      join(folder, prefix),
      inside.map((name) => name.slice(prefix.length)),
    );
    if ((await readFile(path, "utf8")) === list) return tarball;
    throw new Error("another build has replaced the one that this server is running. Restart the server.");
  }
  return {
    roundtable: { file, read: () => pack("") },
    "roundtable-sdk": { file: sdkFile, read: () => pack(SDK_FOLDER) },
  };
}

/** The manual that the server shows. */
export function publishedManual(): ManualFiles {
  if (!IS_PACKAGE) return releasedManual(ROOT);
  const folder = resolve(ROOT, "..");
  const { digests } = JSON.parse(readFileSync(join(folder, LIST), "utf8")) as Contents;
  return new Map([...readManualFiles(folder)].filter(([path, text]) => digestOf(text) === digests[path]));
}

// Packs files as npm does.

/** npm's fixed date. It makes the tarball reproducible and reveals nothing about the machine. */
const DATE = new Date("1985-10-26T08:15:00Z");

/** @param files paths inside `folder`, with forward slashes @throws Error if a file cannot be read */
export async function tarballOf(folder: string, files: readonly string[]): Promise<Buffer> {
  // Loaded on the first download, not when the server starts.
  const { Pack } = await import("tar");
  // Pack every file as a regular file: pnpm installs hard links, and npm ignores link entries in a tarball.
  const statCache = new Map<string, Stats>();
  for (const path of files.map((file) => resolve(folder, file)))
    statCache.set(path.replaceAll(sep, "/"), Object.assign(await stat(path), { nlink: 1, mode: 0o100644 }));
  const options = { cwd: folder, prefix: "package", gzip: true, portable: true, mtime: DATE, strict: true };
  const pack = new Pack({ ...options, statCache });
  for (const file of files) pack.add(file);
  return pack.end().concat();
}
