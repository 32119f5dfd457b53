/** Writes a tab's trace file, for its Export button and for `roundtable.exportTrace()`. */

import { type Recorded, writeTrace } from "@/lib/trace/traceExport";
import { inspect } from "@/lib/validator/session/inspection";
import { startOf } from "./player";
import { type Displaying, formatPosition, positionOf } from "./position";
import { headerOf, type TraceSource } from "./traceHeader";

export type Traced = TraceSource & Displaying;

export const traceOf = async (tab: Traced): ReturnType<typeof writeTrace> =>
  writeTrace({ ...headerOf(tab), opensAt: opensAt(tab) }, tab.history, await recorded(tab));

export const traceTextOf = async (tab: Traced): Promise<string> => new Blob([...(await traceOf(tab)).parts]).text();

/** Undefined if the file is to open at its start. */
function opensAt(tab: Traced): string | undefined {
  const position = positionOf(tab);
  const isAtStart = position === null || ("seq" in position && position.seq === startOf(tab.history));
  return isAtStart ? undefined : formatPosition(position);
}

/**
 * A tab that has left cannot request the recorded inputs, but has its events. A replay exports the inputs of its file.
 */
async function recorded({ session, replay }: Traced): Promise<Recorded> {
  if (replay !== undefined) return { lines: replay.file.recording, until: Number.POSITIVE_INFINITY };
  try {
    return await inspect(session).recording();
  } catch {
    return { lines: [], until: 0 };
  }
}
