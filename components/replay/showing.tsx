"use client";
/** An opened trace file in the views of a table. */
import { NuqsAdapter } from "nuqs/adapters/next/app";
import { type ReactNode, useEffect, useState } from "react";
import { Shell } from "@/components/shell/shell";
import { prove } from "@/lib/page/state/history/prove";
import { createProof, openReplay } from "@/lib/page/state/history/replay";
import type { Tab } from "@/lib/page/state/tab";
import { TabProvider } from "@/lib/page/state/useTab";
import type { TraceFile } from "@/lib/trace/traceFile";
import { ReplayControls } from "./replayControls";

export interface ShowingProps {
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
export function Showing({ file, text, opening, onClose, onFile }: ShowingProps) {
  const [proof] = useState(createProof);
  const [perspective, setPerspective] = useState(0);
  const [tab, setTab] = useState<Tab | null>(null);
  const [fault, setFault] = useState<{ readonly reason: unknown } | null>(null);
  useEffect(() => prove(file, text, (told) => proof.setState(told, true)), [file, text, proof]);
  useEffect(() => {
    let isGone = false;
    let displayed: Tab | null = null;
    const open = async () => {
      const opened = await openReplay(window, file, perspective, proof);
      if (isGone) return opened.close();
      displayed = opened;
      setTab(opened);
    };
    open().catch((reason: unknown) => setFault({ reason }));
    return () => {
      isGone = true;
      displayed?.close();
    };
  }, [file, perspective, proof]);
  if (fault !== null) throw fault.reason;
  if (tab === null) return opening;
  return (
    <NuqsAdapter>
      <TabProvider value={tab}>
        <ReplayControls value={{ setPerspective, close: onClose, open: onFile }}>
          <Shell key={perspective} />
        </ReplayControls>
      </TabProvider>
    </NuqsAdapter>
  );
}
