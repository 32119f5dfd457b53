"use client";
/** Opens a trace file in the views of a table. An invalid file is reported with the line of the fault. */
import { useRef, useState } from "react";
import { showAsShared } from "@/lib/page/state/actions/moment";
import type { PageExtension } from "@/lib/page/state/extension";
import { readTraceFile, type TraceFile } from "@/lib/trace/traceFile";
import { DropZone, type FileError } from "./dropZone";
import { Showing } from "./showing";

interface Opened {
  readonly name: string;
  readonly file: TraceFile;
  readonly text: string;
}

interface ReplayProps {
  readonly extensions: readonly PageExtension[];
  /** A file to begin with. */
  readonly first?: File | null;
}

export function Replay({ extensions, first = null }: ReplayProps) {
  const [opened, setOpened] = useState<Opened | null>(null);
  const [error, setError] = useState<FileError | null>(null);
  const [reading, setReading] = useState<string | null>(null);
  const [dropped, setDropped] = useState<File | null>(first);
  const newest = useRef(0);
  async function onText(name: string, text: string): Promise<void> {
    const own = ++newest.current;
    setError(null);
    setReading(name);
    const read = await readTraceFile(text);
    // Ignores the result if another file was chosen meanwhile.
    if (own !== newest.current) return;
    setReading(null);
    if (!read.ok) return setError({ name, ...read.error });
    showAsShared(window, read.value);
    setOpened({ name, file: read.value, text });
  }
  function show(next: File | null): void {
    setDropped(next);
    setOpened(null);
  }
  if (opened === null) return <DropZone error={error} reading={reading} dropped={dropped} onText={onText} />;
  const { name, file, text } = opened;
  return (
    <Showing
      extensions={extensions}
      file={file}
      text={text}
      opening={<DropZone error={null} reading={name} />}
      onClose={() => show(null)}
      onFile={show}
    />
  );
}
