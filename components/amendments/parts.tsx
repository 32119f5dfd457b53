/** The parts that the screens for amendments, removals and revivals share. */
import { ArrowRight, TriangleAlert } from "lucide-react";
import type { ReactNode } from "react";
import { Button, type ButtonProps } from "@/components/ui/button";
import { formatDate, formatUtc } from "@/lib/page/selectors/clockText";
import type { ParamChange } from "@/lib/trace/paramChanges";

/** Old and new values. A key is shown whole, because operators compare it. */
export const Changes = ({ changes }: { readonly changes: readonly ParamChange[] }) => (
  <dl className="flex flex-col divide-y divide-line border-line border-y text-sm empty:hidden">
    {changes.map(({ name, before, after }) => {
      const [what, key] = name.split(" ");
      return (
        <div key={name} className="flex flex-wrap items-baseline justify-between gap-x-4 py-2">
          <dt className="font-mono">{what}</dt>
          <dd className="flex items-center gap-2 font-mono">
            <span className="text-muted">{before}</span>
            <ArrowRight role="img" aria-label="becomes" className="size-3.5 shrink-0 text-faint" />
            <b className="font-semibold">{after}</b>
          </dd>
          {key !== undefined && <dd className="mt-0.5 w-full break-all font-mono text-muted text-xs">{key}</dd>}
        </div>
      );
    })}
  </dl>
);

/** Sentences about consequences. A sentence that starts with "Warning:" stands out. */
export const Notes = ({ notes }: { readonly notes: readonly string[] }) =>
  notes.map((note) => (
    <p key={note} className="text-muted text-sm [overflow-wrap:anywhere]">
      {note.split(/(Warning: [^.]*\.)/).map((part) =>
        part.startsWith("Warning: ") ? (
          <b key={part} className="font-semibold text-warn">
            {part}
          </b>
        ) : (
          part
        ),
      )}
    </p>
  ));

/** @param cause of the form "got X, want Y"; null shows nothing */
export const Refusal = ({ title, cause }: { readonly title: string; readonly cause: string | null }) =>
  cause !== null && (
    <p role="alert" className="flex gap-2 text-fail text-sm">
      <TriangleAlert aria-hidden className="mt-0.5 size-4 shrink-0" />
      <span className="min-w-0 [overflow-wrap:anywhere]">{`${title}: ${cause}.`}</span>
    </p>
  );

export const Expiry = ({ atMs }: { readonly atMs: number }) => (
  <time dateTime={new Date(atMs).toISOString()} title={formatUtc(atMs)}>
    {formatDate(atMs).slice(0, "2026-07-01 14:05".length)}
  </time>
);

export const Confirm = ({ onCancel, ...confirm }: ButtonProps & { readonly onCancel: () => void }) => (
  <div className="flex justify-end gap-2">
    <Button variant="ghost" onClick={onCancel}>
      Cancel
    </Button>
    <Button {...confirm} />
  </div>
);

interface ChoiceProps {
  readonly type: "radio" | "checkbox";
  readonly isChosen: boolean;
  readonly onChange: () => void;
  readonly children: ReactNode;
}

export const Choice = ({ type, isChosen, onChange, children }: ChoiceProps) => (
  <label className="touchable flex min-h-8 items-center gap-2.5 text-sm">
    <input type={type} name={type} checked={isChosen} onChange={onChange} className="size-4 shrink-0 accent-ink" />
    {children}
  </label>
);

export const toggled = <T,>(items: readonly T[], item: T): readonly T[] =>
  items.includes(item) ? items.filter((it) => it !== item) : [...items, item];
