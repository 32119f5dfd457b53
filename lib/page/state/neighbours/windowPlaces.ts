/** Remembers where the windows of validators stood on the screen, so that Reopen brings each back to its place. */
import type { TabMemory } from "@/lib/client/seatMemory";

export type Placed = Pick<
  Window,
  "screenX" | "screenY" | "outerWidth" | "outerHeight" | "innerWidth" | "innerHeight"
> & {
  readonly screen: Pick<Screen, "availWidth" | "availHeight">;
};

interface Place {
  /** The query of the window's seat: see `ClosedSeat`. */
  readonly query: string;
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

const KEY = "roundtable/windows";
/** More windows do not fit on a screen. */
const PLACES_MAX = 16;
/** A window that fills more of its screen stands beside no other, so its validator returns as a tab. */
const SHARE_MAX = 0.6;

export function rememberPlace(memory: TabMemory | null, query: string, page: Placed): void {
  const { screenX: left, screenY: top, outerWidth, outerHeight, screen } = page;
  const share = (outerWidth * outerHeight) / (screen.availWidth * screen.availHeight);
  // A page that is zoomed out has more pixels than its window.
  const [width, height] = [Math.min(page.innerWidth, outerWidth), Math.min(page.innerHeight, outerHeight)];
  const own = share > 0 && share <= SHARE_MAX ? [{ query, left, top, width, height }] : [];
  const others = placesIn(memory).filter((place) => place.query !== query);
  keep(memory, [...own, ...others]);
}

export const forgetPlaces = (memory: TabMemory | null, queries: readonly string[]): void =>
  keep(
    memory,
    placesIn(memory).filter(({ query }) => !queries.includes(query)),
  );

function keep(memory: TabMemory | null, places: readonly Place[]): void {
  try {
    memory?.setItem(KEY, JSON.stringify(places.slice(0, PLACES_MAX)));
  } catch {
    // The validator then returns as a tab.
  }
}

/** The features for `window.open`: a pop-up if the validator had a window of its own, and otherwise none, which opens a tab. */
export function placeFeatures(memory: TabMemory | null, query: string, opener: Placed): readonly string[] {
  const place = placesIn(memory).find((it) => it.query === query);
  if (place === undefined || (place.left === opener.screenX && place.top === opener.screenY)) return [];
  return ["popup", ...(["left", "top", "width", "height"] as const).map((name) => `${name}=${Number(place[name])}`)];
}

function placesIn(memory: TabMemory | null): readonly Place[] {
  try {
    const kept: unknown = JSON.parse(memory?.getItem(KEY) ?? "[]");
    return Array.isArray(kept) ? kept.filter((place) => typeof place?.query === "string") : [];
  } catch {
    return [];
  }
}
