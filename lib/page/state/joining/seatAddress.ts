/**
 * A tab's address names its seat, as `?seat=` and the first digits of the public signing key. If this browser lacks that key, or
 * another tab uses it, the address works as it would without the parameter. So it is safe to share.
 */
import type { PageState } from "@/lib/page/state/pageSession";

/** Enough to tell apart the keys that one browser has at one table. */
const DIGITS = 8;
const KEY_START = new RegExp(`^[0-9a-f]{${DIGITS}}`);

export const keyStartOf = (signingKey: string): string => signingKey.slice(0, DIGITS);

export const seatQuery = (signingKey: string): string => `seat=${keyStartOf(signingKey)}`;

/** The digits that a query names. Trailing punctuation from a sentence around the link is ignored. */
export const seatIn = (search: string): string | undefined =>
  KEY_START.exec(new URLSearchParams(search).get("seat")?.toLowerCase() ?? "")?.[0];

/** The query that restores this tab's role. Other parameters keep their spelling. */
export function searchFor(search: string, { self, view }: Pick<PageState, "self" | "view">): string {
  if (self === null || self.why === "seat-in-use") return search;
  const key = self.signingKey;
  const outdated = ["seat", key !== null && "new", view.seat !== null && "watch"];
  const kept = search
    .slice(1)
    .split("&")
    .filter((part) => part !== "" && !outdated.includes(part.toLowerCase().replace(/[^a-z].*/, "")));
  const parts = key === null ? kept : [seatQuery(key), ...kept];
  return parts.length === 0 ? "" : `?${parts.join("&")}`;
}
