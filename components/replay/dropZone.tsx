"use client";
/** The field where a trace file is dropped or chosen. */

import { FileWarning, FolderOpen } from "lucide-react";
import Link from "next/link";
import { useEffect, useRef, useState } from "react";
import { Mark } from "@/components/theme/mark";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { useDroppedFile } from "@/components/ui/useDroppedFile";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import { FILE_BYTES_MAX } from "@/lib/trace/traceFile";

export interface FileError {
  readonly name: string;
  readonly line: number;
  readonly detail: string;
}

export interface DropZoneProps {
  readonly error: FileError | null;
  /** Name of the file that is being read. */
  readonly reading: string | null;
  /** A file that was dropped while another one was open. */
  readonly dropped?: File | null;
  /** Undefined while a file is being opened. */
  readonly onText?: (name: string, text: string) => Promise<void>;
}

/** Why a file was not read. */
interface Refused {
  readonly title: string;
  readonly detail: string;
}

export function DropZone({ error, reading, dropped = null, onText }: DropZoneProps) {
  const [isOver, setOver] = useState(false);
  const [refused, setRefused] = useState<Refused | null>(null);
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    // Handles a file that was chosen before hydration.
    if (input.current?.files?.length === 1) input.current.dispatchEvent(new Event("change", { bubbles: true }));
  }, []);
  async function open(file: File | undefined): Promise<void> {
    if (file === undefined || onText === undefined) return;
    const { name, size } = file;
    if (size > FILE_BYTES_MAX)
      return setRefused({ title: `${name} is too large`, detail: `got ${size} bytes, want at most ${FILE_BYTES_MAX}` });
    setRefused(null);
    // The file may be deleted, unreadable, or a folder.
    const text = await file.arrayBuffer().then(
      (content) => ok(textOfFile(new Uint8Array(content))),
      (reason: unknown) => err(messageOf(reason)),
    );
    if (text.ok) await onText(name, text.value);
    else setRefused({ title: `${name} cannot be read`, detail: text.error });
  }
  useDroppedFile((file) => {
    setOver(false);
    void open(file);
  });
  // biome-ignore lint/correctness/useExhaustiveDependencies: A file is read once, when it is dropped.
  useEffect(() => {
    if (dropped !== null) void open(dropped);
  }, [dropped]);
  return (
    <main className="mx-auto flex min-h-dvh max-w-2xl flex-col justify-center gap-6 p-6">
      <div className="flex items-center gap-3">
        <Link href="/" aria-label="Roundtable, start page" className="touchable flex items-center justify-center">
          <Mark />
        </Link>
        <h1 className="font-semibold text-2xl">Replay a trace</h1>
      </div>
      <p className="text-muted">
        A trace has one validator's events, and its inputs except under heavy load. This page replays the events, and
        verifies the validator's decisions by running the same code on the recorded inputs. The file does not leave your
        browser.
      </p>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: Dropping is the shortcut; the button inside does the same. */}
      <div
        onDragOver={() => setOver(true)}
        onDragLeave={() => setOver(false)}
        className={cn(
          "flex flex-col items-center gap-4 rounded-lg border-2 border-dashed p-10 text-center",
          isOver ? "border-frozen bg-frozen/10" : "border-line",
        )}
      >
        <p className="text-muted">Drop a trace here: exported by a tab, or written by the simulator.</p>
        <Button variant="primary" disabled={onText === undefined} onClick={() => input.current?.click()}>
          <FolderOpen /> Choose a file
        </Button>
        <input
          ref={input}
          type="file"
          // No `accept`: iOS disables files with an extension that it does not know, such as .ndjson.
          aria-label="Trace file"
          hidden
          onChange={({ target }) => {
            void open(target.files?.[0]);
            target.value = "";
          }}
        />
      </div>
      <p role="status" className="text-muted empty:hidden">
        {reading !== null && `Reading ${reading} …`}
      </p>
      <div role="alert">
        {refused !== null && <Failure {...refused} />}
        {error !== null && <Failure title={`${error.name}, line ${error.line}`} detail={error.detail} />}
      </div>
    </main>
  );
}

const Failure = ({ title, detail }: Refused) => (
  <p className="flex gap-3 rounded-md border border-fail/40 bg-fail/10 p-3 text-sm">
    <FileWarning className="size-5 shrink-0 text-fail" />
    <span className="min-w-0 break-words">
      <b className="font-semibold">{title}</b>: {detail}
    </span>
  </p>
);
