"use client";
/** An opened trace file in the views of a table. */
import { NuqsAdapter } from "nuqs/adapters/react";
import { type ReactNode, useEffect, useState } from "react";
import { ReplayControls } from "@/components/playback/replayControls";
import { Shell } from "@/components/shell/shell";
import { forgetShown } from "@/lib/page/state/actions/moment";
import type { PageExtension } from "@/lib/page/state/extension";
import { useAsync } from "@/lib/page/state/useAsync";
import { TabProvider } from "@/lib/page/state/useTab";
import type { TraceFile } from "@/lib/trace/traceFile";
import { createProof, openReplay } from "./openReplay";
import { prove } from "./prove";

export interface ShowingProps {
  readonly extensions: readonly PageExtension[];
  readonly file: TraceFile;
  /** As it was read. */
  readonly text: string;
  /** Displayed until the views are there. */
  readonly opening: ReactNode;
  /** Leads to another file; null where there is no choice of files. */
  readonly onClose: (() => void) | null;
  readonly onFile: (file: File) => void;
}

/** @throws the error that kept the file from opening, for the page's error boundary */
export function Showing({ extensions, file, text, opening, onClose, onFile }: ShowingProps) {
  const [proof] = useState(createProof);
  const [perspective, setPerspective] = useState(0);
  const [error, setError] = useState<{ readonly reason: unknown } | null>(null);
  useEffect(() => prove(file, text, extensions, (told) => proof.setState(told, true)), [file, text, extensions, proof]);
  const tab = useAsync(
    async ({ onEnd }) => {
      const opened = await openReplay(window, file, perspective, proof, extensions);
      onEnd(() => opened.close());
      return opened;
    },
    [file, perspective, proof, extensions],
    (reason) => setError({ reason }),
  );
  if (error !== null) throw error.reason;
  if (tab === undefined) return opening;
  function close(): void {
    forgetShown(window);
    onClose?.();
  }
  function open(next: File): void {
    forgetShown(window);
    onFile(next);
  }
  // This adapter reads the address itself. Next's router does not learn of the changes that `replaceAddress` makes.
  return (
    <NuqsAdapter>
      <TabProvider value={tab}>
        <ReplayControls value={{ setPerspective, close: onClose && close, open }}>
          <Shell key={perspective} />
        </ReplayControls>
      </TabProvider>
    </NuqsAdapter>
  );
}
