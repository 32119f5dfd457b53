/** The entry of validator.js, which both an app's page and its worker load, so that their common code is downloaded once. */
import type { JoinOptions } from "@/lib/browser/api";
import { createTable, type Files, forgetTable, joinTable } from "@/lib/browser/tables";
import { serveInBrowser } from "@/lib/validator/worker/inBrowser";
import { setCurveUrl } from "./curve";

// The worker's name ends with the address of the curve's module.
if (typeof document === "undefined") serveInBrowser(self.name.slice(self.name.indexOf(" ") + 1));

export function tablesWith(files: Files) {
  setCurveUrl(files.curve);
  return {
    createTable,
    forgetTable,
    joinTable: (link: string, options?: JoinOptions) => joinTable(files, link, options),
  };
}
