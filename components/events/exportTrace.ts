"use client";
/** Exports the trace as a file, for bug reports and for the Replay page. */
import { saveFile } from "@/components/ui/saveFile";
import { SHOWN_MS, toast } from "@/components/ui/toaster";
import { countOf } from "@/lib/base/format";
import { messageOf } from "@/lib/base/messageOf";
import { traceOf } from "@/lib/page/state/history/tabTrace";
import type { Tab } from "@/lib/page/state/tab";

/** Gives each export a toast of its own. */
let exported = 0;

/** Reports what was written, or why nothing was. */
export async function exportTrace(tab: Tab): Promise<void> {
  const id = `export ${exported++}`;
  toast("Exporting …", { id, duration: Number.POSITIVE_INFINITY });
  const told = await write(tab).catch((reason: unknown) => ({
    title: "Nothing was exported",
    description: messageOf(reason),
  }));
  toast(told.title, { id, duration: SHOWN_MS, description: told.description });
}

async function write(tab: Tab): Promise<{ readonly title: string; readonly description: string }> {
  const { parts, events, steps, digest, isWhole } = await traceOf(tab);
  saveFile(`roundtable-${tab.roomCode}.ndjson`, new Blob([...parts], { type: "application/x-ndjson" }));
  const proof = digest === null ? "The trace has no recorded inputs, so it cannot be verified." : `Digest ${digest}`;
  return {
    title: `Exported ${countOf(events, "event")}, ${countOf(steps, "step")}.`,
    description: isWhole ? proof : `Older events are not included. ${proof}`,
  };
}
