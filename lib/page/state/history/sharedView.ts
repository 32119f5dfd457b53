/** The shareable part of what a page displays: the view, the page open in it, and the selection. */
import type { Presence } from "@/lib/network/signaling/presence";
import type { ViewPaths } from "@/lib/page/state/chain/tableAddress";
import { addressFor, isPlace } from "@/lib/page/state/chain/tableAddress";
import { formatSelection, parseSelection } from "@/lib/page/state/display/selection";
import type { PageState } from "@/lib/page/state/pageSession";

/** The query parameters that mean the same in every tab. */
const SHARED = ["v", "page", "sel"] as const;

export function sharedViewOf(query: URLSearchParams): string {
  const shared = new URLSearchParams();
  for (const name of SHARED) {
    const value = query.get(name);
    if (value !== null && value !== "" && (name !== "sel" || isShared(value))) shared.set(name, value);
  }
  return `${shared}`;
}

/** A selected event cannot be shared, because every tab numbers its events differently. */
function isShared(sel: string): boolean {
  const selection = parseSelection(sel);
  return selection !== null && selection.type !== "message" && formatSelection(selection) === sel;
}

/** A link to what this page displays. Opening it does not take a seat. */
export function sharedViewUrl(
  origin: string,
  code: string,
  identity: string | null,
  sight: string,
  extra: readonly ViewPaths[] = [],
): string {
  const { pathname, search } = addressFor(`/r/${code}`, new URLSearchParams(sight), extra);
  const words = [isPlace(pathname) ? "" : "watch", `${search}`].filter((word) => word !== "").join("&");
  return `${origin}${pathname}${words === "" ? "" : `?${words}`}${identity === null ? "" : `#${identity}`}`;
}

/** A participant whose page can be followed. The identity survives a reload. */
export type Person = Pick<Presence, "name" | "seatKey">;

export const isSame = (a: Person, b: Person): boolean =>
  a.seatKey === null ? b.seatKey === null && a.name === b.name : a.seatKey === b.seatKey;

/** The other participants. Practice validators are excluded because they have no page to follow. */
export const peopleOf = ({ members, self }: Pick<PageState, "members" | "self">): readonly Presence[] =>
  members.filter(({ session, practice }) => !practice && session !== self?.session);
