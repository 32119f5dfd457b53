/** Each seat's median time from the draw to its proposal, and the seats that are consistently late. */
import { Section } from "@/components/inspect/rows";
import { lateNotice } from "@/components/notices/lateNotice";
import { cn } from "@/components/ui/cn";
import type { SeatRow } from "@/components/validators/selectors/roster";
import { countOf } from "@/lib/base/format";
import { type SeatDelay, seatDelays } from "@/lib/trace/lateness";
import { DELAY_SAMPLES_MAX, type View } from "@/lib/trace/view";

export interface ProposalDelaysProps {
  readonly view: View;
  readonly rows: readonly SeatRow[];
}

export function ProposalDelays({ view, rows }: ProposalDelaysProps) {
  const roundMs = view.table?.params.roundMs ?? 1;
  const late = lateNotice(view);
  return (
    <div className="px-4">
      <Section title="Time from the draw to the proposal">
        {late !== null && (
          <p className="mb-3 max-w-prose text-sm">
            <b className="font-semibold text-warn">{`${late.title}.`}</b> {late.text}
          </p>
        )}
        <ul aria-label="Proposal delays" className="flex flex-col gap-2">
          {seatDelays(view).map((delay) => (
            <Delay key={delay.seat} delay={delay} name={rows[delay.seat]?.name ?? ""} roundMs={roundMs} />
          ))}
        </ul>
        <p className="mt-3 max-w-prose text-muted text-sm">
          {`The median of each seat’s last ${DELAY_SAMPLES_MAX} measured proposals, including their way to this tab. Only the time in which transactions waited here counts. A full bar is the table’s round time, ${roundMs} ms.`}
        </p>
      </Section>
    </div>
  );
}

interface DelayProps {
  readonly delay: SeatDelay;
  readonly name: string;
  readonly roundMs: number;
}

const Delay = ({ delay: { seat, medianMs, samples, isLate }, name, roundMs }: DelayProps) => (
  <li className="grid grid-cols-[1fr_auto] items-center gap-x-3 gap-y-1 text-sm sm:grid-cols-[10rem_1fr_13rem]">
    <span className="truncate">
      <span className="mr-1 font-mono text-faint">{seat}</span> {name}
    </span>
    <span aria-hidden className="order-last col-span-2 h-2 rounded-sm bg-ink/6 sm:order-none sm:col-span-1">
      <span
        className={cn("keep-colors block h-full rounded-sm", isLate ? "bg-warn" : "bg-muted")}
        style={{ width: `${Math.min(100, (100 * (medianMs ?? 0)) / roundMs)}%` }}
      />
    </span>
    <span className={cn("text-right font-mono text-xs", isLate ? "text-warn" : "text-muted")}>
      {medianMs === null
        ? "no samples yet"
        : `${isLate ? "late · " : ""}${medianMs} ms · ${countOf(samples, "sample")}`}
    </span>
  </li>
);
