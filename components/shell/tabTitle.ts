/** The title of a table's tab, such as "⏸ Fair Badger #93 · Friday demo". */

import { isCatchingUp } from "@/lib/trace/phase";
import { seatName } from "@/lib/trace/selectors/rounds";
import type { TabState } from "@/lib/validator/session/state";

/** A tab strip shows about this many characters, so the name is shortened to leave room for the height. */
const SHOWN_CHARS = 20;

export function tabTitle({ view, left, name, room, roomCode }: TabState, height: number = view.tip.height): string {
  const { table, seat, mode } = view;
  const isOver = left || mode.type === "halted" || mode.type === "stopped";
  const mark = isOver ? "⏹ " : mode.type === "paused" ? "⏸ " : "";
  const isWatching = mode.type === "observing" || (table !== null && seat === null);
  const who = isWatching ? "Watching" : table === null || seat === null ? name : seatName(view, seat);
  if (!left && isCatchingUp(view)) return `Catching up · ${who} · ${table?.name}`;
  const where = table === null ? " · lobby" : ` #${height}`;
  const short = shortened(who, SHOWN_CHARS - mark.length - where.length);
  return `${mark}${short}${where} · ${table?.name ?? room?.name ?? roomCode}`;
}

function shortened(name: string, charsMax: number): string {
  const chars = [...name];
  if (chars.length <= charsMax) return name;
  const kept = chars.slice(0, charsMax - 1).join("");
  return `${kept.trimEnd()}…`;
}
