"use client";
/** The newest transactions in their final order, and what still waits. */
import { Glyph } from "@/components/glyphs/glyph";
import { lastOrdered } from "@/lib/page/state/transactions/submissions";
import { useSubmissions, useView } from "@/lib/page/state/useTab";

const SHOWN = 3;

export function Order() {
  const all = useSubmissions();
  const waiting = useView(({ pool }) => pool.waiting);
  const ordered = lastOrdered(all, SHOWN);
  return (
    <>
      <h2 className="flex justify-between text-muted text-xs">
        <span>In order</span>
        <span>{`${waiting} waiting`}</span>
      </h2>
      <ol className="mt-1">
        {ordered.map(({ id, index, height, text }) => (
          <li key={id} className="flex items-center gap-3 py-0.5 text-sm">
            <span className="w-6 text-right font-mono text-faint">{index + 1}</span>
            <span className="flex-1 truncate">{text}</span>
            <span className="flex items-center gap-1.5 text-muted text-xs">
              <Glyph kind="final" className="size-3.5" /> block {height}
            </span>
          </li>
        ))}
      </ol>
    </>
  );
}
