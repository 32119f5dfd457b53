/** Finds the built package that the benchmarks run. Its bundles are faster than the sources under tsx. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { Client, ClientOptions } from "@/extras/sdk/api";
import type { OptionSpec } from "@/lib/cli/arguments";
import { buildWithOffers, OFFERED, SDK_FOLDER } from "@/lib/cli/build/offers";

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

export const importSdk = (packageFolder: string): Promise<Sdk> =>
  import(pathToFileURL(join(packageFolder, SDK_FOLDER, "index.mjs")).href);
