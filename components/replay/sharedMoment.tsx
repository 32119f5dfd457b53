"use client";
/** The page of a link to a moment: fetches and decrypts it, and opens it at what its sender saw. */

import Link from "next/link";
import { useState } from "react";
import { Mark } from "@/components/theme/mark";
import { Button } from "@/components/ui/button";
import { Loading } from "@/components/ui/loading";
import { showAsShared } from "@/lib/page/state/actions/moment";
import { type MomentError, momentPlatform, openMoment } from "@/lib/page/state/actions/momentLink";
import type { PageExtension } from "@/lib/page/state/extension";
import { parsePosition } from "@/lib/page/state/history/position";
import { useAsync } from "@/lib/page/state/useAsync";
import { readTraceFile, type TraceFile } from "@/lib/trace/traceFile";
import { Replay } from "./replay";
import { Showing } from "./showing";

type State =
  | { readonly type: "opening" }
  | { readonly type: "open"; readonly file: TraceFile; readonly text: string }
  | { readonly type: "refused"; readonly error: MomentError };

export function SharedMoment({
  id,
  extensions,
}: {
  readonly id: string;
  readonly extensions: readonly PageExtension[];
}) {
  const state: State = useAsync(() => load(id), [id]) ?? { type: "opening" };
  const [dropped, setDropped] = useState<File | null>(null);
  if (dropped !== null) return <Replay extensions={extensions} first={dropped} />;
  switch (state.type) {
    case "opening":
      return <Opening />;
    case "refused":
      return <Refused error={state.error} />;
    case "open":
      return (
        <Showing
          extensions={extensions}
          file={state.file}
          text={state.text}
          opening={<Opening />}
          onClose={null}
          onFile={setDropped}
        />
      );
  }
}

async function load(id: string): Promise<State> {
  const opened = await openMoment(momentPlatform(window), id, window.location.hash);
  if (!opened.ok) return { type: "refused", error: opened.error };
  const file = await readTraceFile(opened.value);
  if (!file.ok) {
    const detail = `line ${file.error.line}: ${file.error.detail}`;
    const text = "It was saved by a different version of this page. Reloading may fetch a compatible version.";
    return { type: "refused", error: { code: "unreadable", detail, title: "This moment cannot be shown", text } };
  }
  // An address that was copied later names the moment that its sender had gone to.
  if (parsePosition(new URLSearchParams(window.location.search)) === null) showAsShared(window, file.value);
  return { type: "open", file: file.value, text: opened.value };
}

const Opening = () => <Loading what="the moment" className="min-h-dvh" />;

const Refused = ({ error: { title, text, code, detail } }: { readonly error: MomentError }) => (
  <main className="mx-auto flex min-h-dvh max-w-lg flex-col justify-center gap-4 px-6 py-16">
    <Mark />
    <h1 className="text-balance font-semibold text-2xl tracking-tight">{title}</h1>
    <p className="text-lg text-muted">{text}</p>
    <p className="wrap-anywhere font-mono text-faint text-sm">{`${code}: ${detail}`}</p>
    <div className="mt-1 flex gap-2">
      <Button variant="primary" onClick={() => window.location.reload()}>
        Try again
      </Button>
      <Button asChild>
        <Link href="/">To the start page</Link>
      </Button>
    </div>
  </main>
);
