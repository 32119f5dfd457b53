"use client";

/** Verifies a proof file that was pasted or dropped, without asking any server or validator. */

import { useEffect, useId, useState } from "react";
import { Button } from "@/components/ui/button";
import { VERBATIM } from "@/components/ui/field";
import { Scroller } from "@/components/ui/scroller";
import type { Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import { PROOF_FILE_BYTES_MAX, type ProofFile, readProof } from "./checking";
import { ProofCheck } from "./proofCheck";

const textOf = (content: ArrayBuffer): string => textOfFile(new Uint8Array(content));

export function FileCheck({ dropped }: { readonly dropped: File | null }) {
  const [text, setText] = useState("");
  const [read, setRead] = useState<Result<ProofFile, string> | null>(null);
  const id = useId();

  function take(content: string): void {
    setText(content);
    setRead(content.trim() === "" ? null : readProof(content.trim()));
  }

  async function open(file: File): Promise<void> {
    const isFit = file.size > 0 && file.size <= PROOF_FILE_BYTES_MAX;
    // The file may be deleted or unreadable.
    const content = isFit ? await file.arrayBuffer().then(textOf, () => null) : null;
    if (content !== null) return take(content);
    setText("");
    const unfit = file.size === 0 ? "an empty or deleted file" : `a file of ${file.size} bytes`;
    const found = isFit ? "an unreadable file" : unfit;
    setRead({ ok: false, error: `want a file of 1 to ${PROOF_FILE_BYTES_MAX} bytes, got ${found}` });
  }

  // biome-ignore lint/correctness/useExhaustiveDependencies: A file is read once, when it is dropped.
  useEffect(() => {
    if (dropped !== null) void open(dropped);
  }, [dropped]);

  return (
    <Scroller label="Check a proof" className="min-h-0 flex-1 overflow-y-auto p-4">
      <h2 className="font-semibold text-xl">Check a proof</h2>
      <p className="mt-1 max-w-prose text-muted text-sm">
        A proof file is self-contained: it identifies its table and can be verified without a server. Drop the file
        anywhere on this page, choose it, or paste its content.
      </p>
      <div className="mt-4 flex flex-col gap-2">
        <label htmlFor={id} className="font-medium text-sm">
          Proof file
        </label>
        <textarea
          id={id}
          value={text}
          onChange={(event) => take(event.target.value)}
          rows={4}
          {...VERBATIM}
          placeholder='{"format":"roundtable-receipt/3", …}'
          className="w-full rounded-md border border-edge/70 bg-page p-3 font-mono text-xs placeholder:text-faint"
        />
        <div className="flex gap-2">
          <Button
            asChild
            size="sm"
            className="has-focus-visible:outline-2 has-focus-visible:outline-ink has-focus-visible:outline-offset-2"
          >
            <label>
              Choose a file
              <input
                type="file"
                accept="application/json,.json"
                className="sr-only"
                onChange={({ target }) => {
                  if (target.files?.[0] !== undefined) void open(target.files[0]);
                  // Allows choosing the same file again.
                  target.value = "";
                }}
              />
            </label>
          </Button>
          {text !== "" && (
            <Button size="sm" variant="ghost" onClick={() => take("")}>
              Clear
            </Button>
          )}
        </div>
      </div>
      {read?.ok === false && (
        <p role="alert" className="mt-4 break-words rounded-md border border-fail/50 bg-fail/8 p-3 text-sm">
          <b className="font-semibold text-fail">This is not a valid proof file. </b>
          <span className="font-mono text-xs">{read.error}</span>
        </p>
      )}
      {read?.ok === true && (
        <div className="mt-6">
          <ProofCheck proof={read.value} />
        </div>
      )}
    </Scroller>
  );
}
