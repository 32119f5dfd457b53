"use client";
import { useState } from "react";
import { useReplayActions } from "@/components/replay/replayControls";
import { Dialog } from "@/components/ui/dialog";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { toast } from "@/components/ui/toaster";
import { useDroppedFile } from "@/components/ui/useDroppedFile";
import { beginsLikeArtifact, offerArtifact } from "@/extras/ethereum/page/artifactFile";
import { useHasEthereum } from "@/extras/ethereum/page/useEthereum";
/**
 * Handles files that are dropped anywhere else on the page: a proof is verified, a trace is opened on its page, and a
 * contract's artifact in the Ethereum view.
 */
import { textOfFile } from "@/lib/base/savedText";
import { useViewId } from "./address";
import { Guarded } from "./errorBoundary";
import { useRoutes } from "./routes";

const FileCheck = later(
  () => import("@/components/chain/fileCheck").then((it) => it.FileCheck),
  <Loading what="the proof checker" />,
);

export function FileDrop() {
  const [dropped, setDropped] = useState<File | null>(null);
  const replay = useReplayActions();
  const routes = useRoutes();
  const hasEthereum = useHasEthereum();
  const [, openView] = useViewId();
  async function take(file: File): Promise<void> {
    const kind = await kindOf(file);
    if (kind === "artifact" && hasEthereum) {
      offerArtifact(file);
      return openView("ethereum");
    }
    if (kind !== "trace") return setDropped(file);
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

/** Recognised by its beginning, even if it was renamed. The check of proofs reports unreadable and unknown files. */
async function kindOf(file: File): Promise<"trace" | "artifact" | "proof"> {
  if (/\.ndjson$/i.test(file.name)) return "trace";
  const start = await file
    .slice(0, 1_000)
    .arrayBuffer()
    .then((content) => textOfFile(new Uint8Array(content)))
    .catch(() => "");
  // Before traces, because a contract can have a function "run".
  if (beginsLikeArtifact(start)) return "artifact";
  return /"(roundtable-trace|run)"/.test(start) ? "trace" : "proof";
}
