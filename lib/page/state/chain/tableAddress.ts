/**
 * The URLs of a table's blocks and transactions: `/r/<code>/block/14` and `/r/<code>/tx/<id>`, and those of the
 * pages of extensions. The page keeps its UI state in a query string, so this module converts between
 * those paths and the query.
 */

import type { Brand } from "@/lib/base/brand";
import { hexIn, numberIn, tableLinkIn } from "@/lib/base/pasted";
import type { SearchResult } from "@/lib/page/selectors/finds";
import { type ChainPage, formatChainPage, parseChainPage, txPage } from "./chainPage";

/** A chain page that has its own path. */
export type Place = Exclude<ChainPage, { type: "file" }>;

/** The name of an extension's view in the query parameter `v`, in lower-case letters. */
export type ExtraViewId = Brand<string, "ExtraViewId">;

/** The pages of an extension's view. A page's path has at least two segments, and is also its query parameter `page`. */
export interface ViewPaths {
  readonly view: ExtraViewId;
  /** The canonical form of a path below the table, without a leading slash; null if it names no page of the view. */
  canonical(path: string): string | null;
}

/** The paths of a page's extensions. */
export const pathsOf = (extensions: readonly { readonly paths?: ViewPaths }[]): readonly ViewPaths[] =>
  extensions.flatMap(({ paths }) => paths ?? []);

/**
 * Parses trailing path segments such as `block/14`, tolerating the spellings that users paste. Null if they name
 * neither a block nor a transaction.
 */
export function placeIn(parts: readonly string[]): Place | null {
  const [word = "", value = "", ...rest] = parts;
  const kind = word.toLowerCase();
  if (rest.some((part) => part !== "")) return null;
  if (kind === "block") {
    const height = numberIn(value);
    return height === null ? null : { type: "block", height };
  }
  const digits = kind === "tx" ? hexIn(value) : null;
  return digits === null ? null : txPage(digits);
}

export function pathOf(place: Place): string {
  if (place.type === "block") return `/block/${place.height}`;
  return `/tx/${place.type === "beginning" ? place.digits : place.id}`;
}

/** The canonical path for the segments after a table's code; null if they name no page. */
export const pathIn = (parts: readonly string[], extra: readonly ViewPaths[]): string | null =>
  targetIn(parts, extra)?.path ?? null;

/** A link to a path below the table. */
export const pathUrl = (origin: string, code: string, identity: string | null, path: string): string =>
  `${origin}/r/${code}${path}${identity === null ? "" : `#${identity}`}`;

/** A link to a block or a transaction. Opening it does not take a seat. */
export const placeUrl = (origin: string, code: string, identity: string | null, place: Place): string =>
  pathUrl(origin, code, identity, pathOf(place));

/** The block or transaction of this table that a pasted link points to; null for any other text. */
export function placeOfLink(text: string, code: string): SearchResult | null {
  const link = /\/r\//i.test(text) ? tableLinkIn(text) : null;
  const place = link?.code === code ? placeIn(link.place?.split("/") ?? []) : null;
  if (place === null || place.type === "beginning") return null;
  return place.type === "block" ? place : { ...place, height: null, line: null };
}

/**
 * Whether the path names a page below a table, such as a block. Opening such a path does not take a seat.
 * @param pathname must be canonical. The server redirects or refuses any other.
 */
export const isPlace = (pathname: string): boolean => /^\/r(\/[^/]+){3}/.test(pathname);

/** The query that the page reads: the URL's query plus the block or transaction named by the path. */
export function queryIn(pathname: string, search: URLSearchParams, extra: readonly ViewPaths[] = []): URLSearchParams {
  const target = targetIn(split(pathname).below, extra);
  if (target === null) return search;
  const query = new URLSearchParams(search);
  // If the query already selects a view, that view takes precedence.
  if (!query.has("v")) query.set("v", target.view);
  query.set("page", target.page);
  return query;
}

export interface Address {
  readonly pathname: string;
  readonly search: URLSearchParams;
}

/** The URL for what the page displays. @param pathname the current path */
export function addressFor(pathname: string, query: URLSearchParams, extra: readonly ViewPaths[] = []): Address {
  const { table } = split(pathname);
  if (table === undefined) return { pathname, search: query };
  const path = pathFor(query.get("v"), query.get("page") ?? "", extra);
  if (path === null) return { pathname: table, search: query };
  const search = new URLSearchParams(query);
  search.delete("v");
  search.delete("page");
  return { pathname: `${table}${path}`, search };
}

function pathFor(view: string | null, page: string, extra: readonly ViewPaths[]): string | null {
  const path = extra.find((it) => it.view === view)?.canonical(page);
  if (path != null) return `/${path}`;
  const place = view === "chain" ? parseChainPage(page) : null;
  return place === null || place.type === "file" ? null : pathOf(place);
}

/** A path below a table, and the query parameters that it stands for. */
interface Target {
  readonly path: string;
  readonly view: "chain" | ExtraViewId;
  readonly page: string;
}

function targetIn(parts: readonly string[], extra: readonly ViewPaths[]): Target | null {
  const place = placeIn(parts);
  if (place !== null) return { path: pathOf(place), view: "chain", page: formatChainPage(place) };
  for (const { view, canonical } of extra) {
    const page = canonical(parts.join("/"));
    if (page !== null) return { path: `/${page}`, view, page };
  }
  return null;
}

function split(pathname: string): { readonly table: string | undefined; readonly below: readonly string[] } {
  const [, table, rest = ""] = /^(\/r\/[^/]+)(?:\/(.*))?$/.exec(pathname) ?? [];
  return { table, below: rest.split("/") };
}
