/** Unpacks the static sandbox (tools/build/staticSandbox.ts) into a user's folder. The package holds its files compressed. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { describeFileError } from "@/lib/base/fileError";
import { err, ok, type Result } from "@/lib/base/result";

/** Stands in every exported page, so that an export can replace an earlier one. */
export const SANDBOX_MARK = '<meta name="generator" content="roundtable export-sandbox">';

/** The page that needs no other file. */
export const SINGLE_FILE = "roundtable-sandbox.html";

/** Ends the name of each file of the sandbox in the package. */
export const COMPRESSED = ".gz";

const INDEX = "index.html";

/** Keeps all other files of the target, also those of earlier exports, which open pages may still request. */
export function exportSandbox(source: string, target: string): Result<null, string> {
  try {
    for (const page of [join(target, INDEX), join(target, SINGLE_FILE)])
      if (existsSync(page) && !readFileSync(page, "utf8").includes(SANDBOX_MARK))
        return err(`it would replace ${page}, which is not a sandbox. Choose another folder`);
    const names = readdirSync(source, { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(COMPRESSED))
      .map((name) => name.slice(0, -COMPRESSED.length));
    // The page comes last, so that it never names a file that is missing.
    for (const name of [...names.filter((other) => other !== INDEX), INDEX]) {
      mkdirSync(dirname(join(target, name)), { recursive: true });
      writeFileSync(join(target, name), gunzipSync(readFileSync(join(source, name + COMPRESSED))));
    }
    return ok(null);
  } catch (error) {
    return err(describeFileError(error));
  }
}
