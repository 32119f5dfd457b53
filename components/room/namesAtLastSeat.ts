/**
 * The last seat starts a table, and its genesis fixes the names. So a phone that would take the last seat of a host's table
 * asks for a name before it joins. On a computer, the tab may be a program's, which types nothing.
 */
import type { RoomSnapshot } from "@/lib/network/signaling/messages";
import { HOSTED_HEADER } from "@/lib/network/signaling/starter";
import { localMemory, sessionMemory } from "@/lib/page/state/browser/storages";
import { askedBy } from "@/lib/page/state/joining/invite";
import { rememberedName } from "@/lib/page/state/joining/nameHere";
import { recentTables } from "@/lib/page/state/joining/recentTables";
import { starterOf } from "@/lib/page/state/joining/starter";
import { isGivenName, ownName } from "@/lib/trace/selectors/names";

export interface Names {
  /** The name of a person who types none. */
  readonly given: string;
  readonly taken: readonly string[];
}

const RESPONSE_MS = 5_000;

/** Null if the tab joins without a question. */
export async function namesAtLastSeat(page: Window, roomCode: string): Promise<Names | null> {
  if (starterOf(roomCode) !== null) return null;
  const { watch, another } = askedBy(page.location, false);
  const given = ownName(localMemory(), Math.random);
  const isBack =
    rememberedName(sessionMemory(), roomCode) !== null ||
    recentTables(localMemory()).some(({ code }) => code === roomCode);
  if (watch || another || isBack || !isGivenName(given)) return null;
  try {
    const response = await page.fetch(`/api/rooms/${roomCode}`, { signal: AbortSignal.timeout(RESPONSE_MS) });
    if (!response.headers.has(HOSTED_HEADER)) return null;
    const { phase, seats, seatsMax, members }: Pick<RoomSnapshot, "phase" | "seats" | "seatsMax" | "members"> =
      await response.json();
    return phase === "open" && seats.length === seatsMax - 1 ? { given, taken: members.map(({ name }) => name) } : null;
  } catch {
    // Joining reports what is wrong with the server.
    return null;
  }
}
