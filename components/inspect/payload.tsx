"use client";
/**
 * The payload of a transaction, or its beginning with a button for the rest. Payloads are untrusted: they are displayed
 * as text and never interpreted.
 */
import { Download } from "lucide-react";
import { useState } from "react";
import { Badge } from "@/components/ui/badge";
import { Button } from "@/components/ui/button";
import { CopyButton } from "@/components/ui/copyButton";
import { saveFile } from "@/components/ui/saveFile";
import { Segmented } from "@/components/ui/segmented";
import type { Bytes } from "@/lib/base/bytes";
import { countOf } from "@/lib/base/format";
import { type Decoded, decodePayload, formsOf, payloadCopy } from "@/lib/trace/selectors/payload";

export const KIND_TEXTS: Readonly<Record<Decoded["kind"], string>> = { json: "JSON", text: "text", bytes: "hex" };
const FORM_TEXTS = { json: "JSON", text: "Text", bytes: "Hex" } as const;
const ENDINGS = { json: "json", text: "txt", bytes: "bin" } as const;

export interface PayloadProps {
  readonly payload: Bytes;
  /** The name of the file that can be saved, without its ending; default: none can. */
  readonly fileName?: string;
}

export function Payload({ payload, fileName }: PayloadProps) {
  const [isWhole, showWhole] = useState(false);
  const forms = formsOf(payload);
  const [chosen, choose] = useState(forms[0]);
  const { kind, text, isCut, hasMarks } = decodePayload(
    payload,
    isWhole ? Number.POSITIVE_INFINITY : undefined,
    chosen,
  );
  const size = countOf(payload.length, "byte");
  return (
    <div className="text-sm">
      <div className="mb-1 flex flex-wrap items-center gap-2 text-muted">
        {forms.length === 1 ? (
          <Badge>{KIND_TEXTS[kind]}</Badge>
        ) : (
          <Segmented
            label="Show the payload as"
            value={chosen}
            onChange={choose}
            options={forms.map((form) => ({ value: form, label: FORM_TEXTS[form] }))}
          />
        )}
        {size}
        <CopyButton
          variant="ghost"
          size="icon"
          text={() => payloadCopy(payload, chosen)}
          label={kind === "bytes" ? "Copy the payload as hexadecimal" : "Copy the payload"}
        />
        {fileName !== undefined && (
          <Button
            variant="ghost"
            size="sm"
            onClick={() => saveFile(`${fileName}.${ENDINGS[forms[0]]}`, new Blob([payload]))}
          >
            <Download /> Save as a file
          </Button>
        )}
      </div>
      <pre className="whitespace-pre-wrap break-words font-mono text-xs [overflow-wrap:anywhere]">
        <bdi>{text}</bdi>
      </pre>
      {isCut && (
        <p className="mt-2 flex flex-wrap items-center gap-x-3 gap-y-1 text-muted">
          {`Showing only the beginning of ${size}.`}
          <Button size="sm" onClick={() => showWhole(true)}>
            Show all of it
          </Button>
        </p>
      )}
      {hasMarks && (
        <p className="mt-2 text-muted text-xs">
          Invisible characters are shown as escapes, such as \u200b, and copied unchanged.
        </p>
      )}
    </div>
  );
}
