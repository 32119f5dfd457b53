/** The results that a scenario has read from the log, side by side. */
import { cn } from "@/components/ui/cn";
import type { Exhibit } from "@/lib/scenarios/scenario";

const TONES = { plain: "", good: "text-final", bad: "text-fail" } as const;

export function Exhibits({ shown }: { readonly shown: readonly Exhibit[] }) {
  if (shown.length === 0) return null;
  return (
    <div className="grid gap-4 md:grid-cols-2">
      {shown.map(({ title, note, figures, entries }) => (
        <section
          key={title}
          aria-label={title}
          className="flex flex-col gap-3 rounded-lg border border-line bg-panel p-4"
        >
          <header>
            <h3 className="font-semibold">{title}</h3>
            <p className="text-muted text-sm">{note}</p>
          </header>
          <dl className="grid grid-cols-2 gap-x-4 gap-y-2">
            {figures.map(({ label, value, tone }) => (
              <div key={label}>
                <dt className="text-muted text-xs">{label}</dt>
                <dd className={cn("font-semibold text-lg tabular-nums", TONES[tone])}>{value}</dd>
              </div>
            ))}
          </dl>
          <ol aria-label="Transactions in log order" className="flex flex-col gap-1 text-sm">
            {entries.map(({ index, text, isOwn }) => (
              <li
                key={index}
                className={cn("flex gap-3 rounded-md border border-line px-2 py-1", isOwn && "bg-raised font-medium")}
              >
                <span className="text-muted tabular-nums">
                  <span className="sr-only">Log position </span>#{index}
                </span>
                {text}
              </li>
            ))}
          </ol>
        </section>
      ))}
    </div>
  );
}
