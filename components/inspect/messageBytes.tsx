"use client";
import { CopyButton } from "@/components/ui/copyButton";
import { toHex } from "@/lib/base/bytes";
import { countOf } from "@/lib/base/format";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab } from "@/lib/page/state/useTab";
/** The bytes of a received message. */
import { inspect } from "@/lib/validator/session/inspection";
import { Section } from "./rows";

/** Bytes that are displayed; copying takes all of them. */
const DISPLAYED_BYTES_MAX = 1_024;
const ROW_BYTES = 12;

export function MessageBytes({ seq }: { readonly seq: number }) {
  const bytes = useBytes(seq);
  if (bytes === null) return null;
  return (
    <Section title={`On the wire, ${countOf(bytes.length, "byte")}`}>
      <pre className="overflow-x-auto rounded-md border border-line bg-page p-3 font-mono text-2xs">
        {hexRows(bytes)}
      </pre>
      <p className="mt-1 flex items-center justify-between gap-2 text-muted text-xs">
        {bytes.length > DISPLAYED_BYTES_MAX && `The first ${DISPLAYED_BYTES_MAX} are shown.`}
        <CopyButton variant="ghost" size="sm" text={() => toHex(bytes)} label="Copy all bytes">
          Copy all bytes
        </CopyButton>
      </p>
    </Section>
  );
}

function hexRows(bytes: Uint8Array): string {
  const rows: string[] = [];
  for (let at = 0; at < Math.min(bytes.length, DISPLAYED_BYTES_MAX); at += ROW_BYTES) {
    const row = Array.from(bytes.subarray(at, at + ROW_BYTES), (byte) => byte.toString(16).padStart(2, "0"));
    rows.push(`${at.toString(16).padStart(4, "0")}  ${row.join(" ")}`);
  }
  return rows.join("\n");
}

/** Null while they are loaded, and if they are gone. */
function useBytes(seq: number): Uint8Array | null {
  const { session } = useTab();
  const response = useAsync(() => {
    const ask = async () => ({ seq, bytes: await inspect(session).messageBytes(seq) });
    // Recordings and tabs that have left have no worker to ask.
    return ask().catch(() => undefined);
  }, [session, seq]);
  return response?.seq === seq ? response.bytes : null;
}
