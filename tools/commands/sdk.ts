/** `npm run sdk`: builds `roundtable-sdk-<version>.tgz`, and unpacks it where the checkout resolves `roundtable/sdk`. */
import { mkdirSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { extract } from "tar";
import { VERSION } from "@/lib/base/version";
import { SDK_FOLDER } from "@/lib/cli/build/offers";
import { ROOT } from "@/lib/cli/tools";
import { packSdk } from "@/tools/build/sdkPackage";
import { runWith } from "@/tools/help";

const OPTIONS = {
  out: { type: "text", what: "output folder (default: the current folder)", default: "" },
} as const;

process.exitCode = await runWith("sdk", OPTIONS, async ({ out }) => {
  const file = `roundtable-sdk-${VERSION}.tgz`;
  const { tarball, moduleBytes } = await packSdk();
  mkdirSync(resolve(out), { recursive: true });
  writeFileSync(resolve(out, file), tarball);
  mkdirSync(resolve(ROOT, SDK_FOLDER), { recursive: true });
  await extract({ file: resolve(out, file), cwd: resolve(ROOT, SDK_FOLDER), strip: 1 });
  console.log(`index.mjs: ${(moduleBytes / 1024).toFixed(1)} KiB compressed\n${file}`);
  return 0;
});
