/** Opens "Four side by side" in a real window, and keeps its address, its title and its line on the start page current. */

import { replaceAddress } from "@/lib/page/state/browser/address";
import { holdTitle } from "@/lib/page/state/browser/heldTitle";
import { databaseNames, localMemory, sessionMemory } from "@/lib/page/state/browser/storages";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { fourPath, isOwnFour, keyStartsIn, seatsToOpen } from "@/lib/page/state/joining/fourAddress";
import { recentTables, rememberFour } from "@/lib/page/state/joining/recentTables";
import { listenForSeats } from "@/lib/page/state/joining/secondScan";
import { starterOf } from "@/lib/page/state/joining/starter";
import { createFour, type Four, heightOf, tableOf } from "./four";
import { createSamples } from "./samples";

/** Null if the page leaves for the table's own page, because this browser has none of the seats. */
export async function openFour(page: Window, roomCode: string): Promise<Four | null> {
  const { location } = page;
  const visited = recentTables(localMemory()).find(({ code }) => code === roomCode);
  const keyStarts = seatsToOpen(keyStartsIn(location.search), visited);
  // Null in a browser without IndexedDB.
  const stored = page.indexedDB?.databases === undefined ? null : await databaseNames();
  if (keyStarts === null || !isOwnFour(roomCode, keyStarts, stored, starterOf(roomCode) !== null)) {
    location.replace(`/r/${roomCode}${location.hash}`);
    return null;
  }
  const { after } = pageTimers;
  const four = createFour(keyStarts, {
    after,
    samples: createSamples(roomCode, sessionMemory(), { after, dateMs: Date.now }),
    listen: (onHeld) => listenForSeats(roomCode, onHeld),
    // With an opener, the new tab would inherit this tab's session storage.
    openTab: (keyStart) => void page.open(tablePath(page, roomCode, keyStart), "_blank", "noopener"),
  });
  const stops = [keepAddress(page, roomCode, four), keepTitle(page.document, four), four.close];
  return {
    ...four,
    close() {
      for (const stop of stops) stop();
    },
  };
}

/** The address of a quarter's seat, for its frame or for a tab. */
export const tablePath = ({ location }: Window, roomCode: string, keyStart: string | null): string =>
  `/r/${roomCode}?${keyStart === null ? "new" : `seat=${keyStart}`}${location.hash}`;

function keepAddress({ location, history }: Window, roomCode: string, { store }: Four): () => void {
  let kept = "";
  let isRemembered = false;
  return store.subscribe((state) => {
    const keyStarts = state.quarters.map(({ keyStart }) => keyStart);
    const table = tableOf(state);
    // P25: from the table's start on, the address has the network id.
    const address = fourPath(roomCode, keyStarts) + (location.hash || (table === null ? "" : `#${table.identity}`));
    if (address === kept && isRemembered) return;
    if (address !== kept) replaceAddress(history, address);
    kept = address;
    isRemembered = rememberFour(localMemory(), roomCode, keyStarts.join(","));
  });
}

/** Each change makes the browser redraw its tab strip. */
const TITLE_INTERVAL_MS = 1_000;

/** Chromium's Memory Saver spares a hidden tab that changes its title, and the frames' titles do not count. */
function keepTitle(page: Document, { store }: Four): () => void {
  const held = holdTitle(page);
  let last = { title: "", atMs: Number.NEGATIVE_INFINITY };
  const stop = store.subscribe((state) => {
    const table = tableOf(state);
    const title = table === null ? "" : `Four validators #${heightOf(state)} · ${table.name}`;
    if (title === last.title || performance.now() - last.atMs < TITLE_INTERVAL_MS) return;
    last = { title, atMs: performance.now() };
    held.write(title);
  });
  return () => {
    stop();
    held.release();
  };
}
