/** Gives a test's project `roundtable/sdk`, without the minute that it takes to build the whole package. */
import { copyFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { SDK_FOLDER } from "@/lib/cli/build/offers";
import { ROOT } from "@/lib/cli/tools";
import { buildSdk } from "@/tools/build/sdkPackage";

/** Installs the package's manifest and its SDK, and links viem. */
export async function installSdk(project: string): Promise<void> {
  const installed = join(project, "node_modules", "roundtable");
  await buildSdk(join(installed, SDK_FOLDER));
  copyFileSync(join(ROOT, "package.json"), join(installed, "package.json"));
  symlinkSync(join(ROOT, "node_modules", "viem"), join(project, "node_modules", "viem"), "junction");
}
