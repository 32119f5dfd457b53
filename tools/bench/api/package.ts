/** Finds the built package that the benchmarks run. Its bundles are faster than the sources under tsx. */
import { existsSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { extract } from "tar";
import type { OptionSpec } from "@/lib/cli/arguments";
import { buildWithOffers, type Contents, LIST, OFFERED } from "@/lib/cli/build/offers";
import type { Client, ClientOptions } from "@/lib/sdk/api";

export const PACKAGE_OPTION = {
  type: "text",
  what: "folder that contains the dist/cli.mjs to measure; by default, the current sources are built",
  default: "",
} as const satisfies OptionSpec;

export const commandIn = (packageFolder: string): string => join(packageFolder, "dist", "cli.mjs");

/**
 * Returns the package's folder, and builds the package first if it is older than the sources.
 * @param given the value of {@link PACKAGE_OPTION}
 * @throws Error if the build fails, or the folder contains no package
 */
export async function findPackage(given: string): Promise<string> {
  if (given === "" && (await buildWithOffers(process.stderr)) !== 0) throw new Error("The build failed.");
  const folder = given === "" ? OFFERED : resolve(given);
  if (!existsSync(commandIn(folder))) throw new Error(`${commandIn(folder)} does not exist.`);
  return folder;
}

interface Sdk {
  createClient(options: ClientOptions): Client;
}

/** Unpacks the package's SDK into a new folder under `scratch`, and imports it. */
export async function importSdk(packageFolder: string, scratch: string): Promise<Sdk> {
  const { sdkFile }: Contents = JSON.parse(await readFile(join(packageFolder, LIST), "utf8"));
  const cwd = join(scratch, "sdk");
  await mkdir(cwd);
  await extract({ file: join(packageFolder, "dist", sdkFile), cwd, strip: 1 });
  return import(pathToFileURL(join(cwd, "index.mjs")).href);
}
