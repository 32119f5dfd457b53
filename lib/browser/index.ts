/**
 * `roundtable/browser`: runs a validator in a web app's page. This file is all that the app's bundler reads. The validator's
 * files are plain assets to it, which the first call loads. Importing this module does nothing, so a server can import it too.
 */
import { messageOf } from "@/lib/base/messageOf";
import { RoundtableError } from "@/lib/client/error";
import type { JoinedTable, JoinOptions, TableOptions } from "./api";

// biome-ignore lint/performance/noBarrelFile: Programs outside import the package by one name.
export { RoundtableError } from "@/lib/client/error";
export type * from "@/lib/client/options";
export type * from "@/lib/client/values";
export type * from "./api";

/**
 * Creates a table on a server, and takes no seat.
 *
 * @example
 * const link = await createTable("http://localhost:3000", { seats: 4 });
 * @param server The address of a Roundtable server whose `API_ORIGINS` lists this page's origin.
 * @param options A `TableOptions`.
 * @returns The table's link, for `joinTable`.
 * @throws `unreachable`, `foreign-origin`, `busy` or `malformed`.
 */
export async function createTable(server: string, options?: TableOptions): Promise<string> {
  return (await load()).createTable(server, options);
}

/**
 * Joins a table, and resolves in its lobby or at the running table. The tab gets the seat that this browser has there, or else
 * a free one. A latecomer watches. Calls of one page for the same table share a validator, with the options of the first.
 *
 * @example
 * const table = await joinTable(link, { name: "Ada" });
 * @param link The table's link. If it has a network ID, the tab accepts no other table.
 * @param options A `JoinOptions`.
 * @returns A `JoinedTable`.
 * @throws `unreachable`, `foreign-origin` or `unknown-table`, unless this browser has stored the table.
 * @throws `no-worker`, `not-loaded`, `storage`, `storage-full`, `wrong-network` or `malformed`.
 */
export async function joinTable(link: string, options?: JoinOptions): Promise<JoinedTable> {
  return (await load()).joinTable(link, options);
}

/**
 * Deletes this browser's keys and blocks of a table. Its seat can never vote again.
 *
 * @example
 * table.leave();
 * await forgetTable(link);
 * @param link The table's link.
 * @throws `in-use` if a tab still has the table open. Nothing is deleted then.
 */
export async function forgetTable(link: string): Promise<void> {
  return (await load()).forgetTable(link);
}

async function load() {
  if (typeof document === "undefined")
    throw new RoundtableError("not-loaded", "a validator runs only in a browser's page");
  try {
    const files = {
      validator: addressOf(new URL("./validator.js", import.meta.url)),
      stream: addressOf(new URL("./stream.js", import.meta.url)),
      curve: addressOf(new URL("./curve.json", import.meta.url)),
    };
    const loaded: typeof import("./bundle/validator") = await import(
      /* webpackIgnore: true */ /* @vite-ignore */ files.validator
    );
    return loaded.tablesWith(files);
  } catch (error) {
    const advice = "if your bundler copies no assets, build an ES module and serve roundtable/dist/browser/* beside it";
    throw new RoundtableError("not-loaded", `could not load validator.js (${messageOf(error)}); ${advice}`);
  }
}

/**
 * The address of a file that a bundler has copied, which may be relative. Before version 8, Vite's dev server moves this
 * module to its cache and leaves the files behind: https://github.com/vitejs/vite/issues/8427
 */
function addressOf({ href }: URL): string {
  return new URL(href.replace("/.vite/deps/", "/roundtable/dist/browser/"), document.baseURI).href;
}
