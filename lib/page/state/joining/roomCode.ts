/** Parses a table's code as people type, dictate and paste it. */
import { controlIn, decoded, tableLinkIn, withControl } from "@/lib/base/pasted";
import type { ViewPaths } from "@/lib/page/state/chain/tableAddress";
import { pathIn } from "@/lib/page/state/chain/tableAddress";
import { askedFor } from "./invite";

/**
 * The URL for typed text, which may be a code in any spelling or contain a link; null if it is neither. From a link it
 * keeps the block or transaction, `?watch`, the network id and a devnet's secret. A damaged id is kept too, because the table's page
 * explains what is wrong with it.
 */
export function destinationOf(typed: string, extra: readonly ViewPaths[] = []): `/r/${string}` | null {
  const link = tableLinkIn(typed);
  if (link === null) return null;
  const path = pathIn(link.place?.split("/") ?? [], extra);
  // A link to a block never takes a seat, even if its path is damaged.
  const watches = askedFor(link.query).watch || (path === null && link.place !== undefined);
  const secret = controlIn(typed);
  const fragment = secret === null ? link.identity : withControl(link.identity, secret);
  return `/r/${link.code}${path ?? ""}${watches ? "?watch" : ""}${fragment === "" ? "" : `#${fragment}`}`;
}

/**
 * The canonical address for a requested path, or null if the path names no page.
 * @param parts the percent-encoded segments after `/r/`
 * @param query the request's query without `?`, which is kept
 */
export function addressOfPath(
  parts: readonly string[],
  query = "",
  extra: readonly ViewPaths[] = [],
): `/r/${string}` | null {
  const path = `/r/${decoded(parts.join("/"))}`;
  // A space is either part of the code or height (`7QK4 MZ2X`, `1 000`), or starts the rest of a sentence. Try both.
  const address = [path.replace(/\s/g, "%20"), path]
    .map((it) => destinationOf(it, extra))
    .find((found) => {
      return found !== null && (parts.length === 1 || /^\/r\/\w+\//.test(found));
    });
  if (address == null) return null;
  const { pathname, search, hash } = new URL(address, "http://table.invalid");
  const queries = [search.slice(1), query].filter((it) => it !== "").join("&");
  return `/r/${pathname.slice("/r/".length)}${queries === "" ? "" : `?${queries}`}${hash}`;
}

/** The code in two halves, for reading aloud. */
export const halves = (code: string): string => `${code.slice(0, 4)} ${code.slice(4)}`;
