"use client";
/**
 * Handles files that are dropped anywhere else on the page: a proof is verified, a trace is opened on its page, and an
 * extension's file in that extension's view.
 */

import { useState } from "react";
import { useViewId } from "@/components/navigation/address";
import { useRoutes } from "@/components/navigation/routes";
import { useReplayActions } from "@/components/playback/replayControls";
import { Dialog } from "@/components/ui/dialog";
import { Guarded } from "@/components/ui/errorBoundary";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { toast } from "@/components/ui/toaster";
import { useDroppedFile } from "@/components/ui/useDroppedFile";
import { textOfFile } from "@/lib/base/savedText";
import { useParts } from "@/lib/page/state/useTab";

const FileCheck = later(
  () => import("@/components/chain/fileCheck").then((it) => it.FileCheck),
  <Loading what="the proof checker" />,
);

export function FileDrop() {
  const [dropped, setDropped] = useState<File | null>(null);
  const replay = useReplayActions();
  const routes = useRoutes();
  const parts = useParts();
  const [, openView] = useViewId();
  async function take(file: File): Promise<void> {
    const isNamedTrace = /\.ndjson$/i.test(file.name);
    const start = isNamedTrace ? "" : await startOf(file);
    for (const { view, takeFile } of parts) if (view && takeFile?.(file, start)) return openView(view.id);
    // The check of proofs reports unreadable and unknown files.
    if (!isNamedTrace && !TRACE_START.test(start)) return setDropped(file);
    if (replay !== null) return replay.open(file);
    if (routes === null)
      return void toast(`${file.name} is a trace`, { description: "The Replay page of a Roundtable server opens it." });
    toast(`${file.name} is a trace`, {
      description: "Drop it on the Replay page. This table keeps running.",
      action: { label: "Open Replay", onClick: () => window.open("/replay", "_blank", "noreferrer") },
    });
  }
  useDroppedFile((file) => void take(file));
  return (
    <Dialog
      open={dropped !== null}
      onOpenChange={(isOpen) => !isOpen && setDropped(null)}
      title={dropped?.name ?? ""}
      isModal={false}
    >
      <Guarded what="The proof checker">
        <FileCheck dropped={dropped} />
      </Guarded>
    </Dialog>
  );
}

/** The header of a tab's trace, or of a simulated run. */
const TRACE_START = /"roundtable-trace"|"type"\s*:\s*"run"/;

/** A file is recognized by its beginning, even if it was renamed. Empty if the file is unreadable. */
const startOf = (file: File): Promise<string> =>
  file
    .slice(0, 1_000)
    .arrayBuffer()
    .then((content) => textOfFile(new Uint8Array(content)))
    .catch(() => "");
