/** Writes a tab's trace file, for its Export button and for `roundtable.exportTrace()`. */
import type { History } from "@/lib/trace/history";
import { type Recorded, writeTrace } from "@/lib/trace/traceExport";
import { headerOf, type TraceSource } from "./traceHeader";

export type Traced = TraceSource & { readonly history: History };

export const traceOf = async (tab: Traced): ReturnType<typeof writeTrace> =>
  writeTrace(headerOf(tab), tab.history, await recorded(tab));

export const traceTextOf = async (tab: Traced): Promise<string> => new Blob([...(await traceOf(tab)).parts]).text();

/**
 * A tab that has left cannot request the recorded inputs, but has its events. A replay exports the inputs of its file.
 */
async function recorded({ session, replay }: Traced): Promise<Recorded> {
  if (replay !== undefined) return { lines: replay.file.recording, until: Number.POSITIVE_INFINITY };
  try {
    return await session.node().ask({ type: "recording" });
  } catch {
    return { lines: [], until: 0 };
  }
}
