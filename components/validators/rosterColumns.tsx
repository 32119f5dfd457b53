"use client";
/** The columns of the table of validators, with their sort keys and cells. */

import { Pause, Play } from "lucide-react";
import type { DataColumn } from "@/components/dataGrid/dataGrid";
import { Face } from "@/components/glyphs/face";
import { Glyph } from "@/components/glyphs/glyph";
import { Tick } from "@/components/glyphs/provenance";
import { FaultMenu } from "@/components/inspect/faultMenu";
import { useSelection } from "@/components/navigation/address";
import { Badge } from "@/components/ui/badge";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Popover } from "@/components/ui/popover";
import { errorToast } from "@/components/ui/toaster";
import type { SeatRow } from "@/components/validators/selectors/roster";
import { setPaused, usePausable, usePausedSeats } from "@/lib/page/state/actions/pauses";
import { reopen } from "@/lib/page/state/actions/reopen";
import { useTab, useTabState, useView } from "@/lib/page/state/useTab";
import { type SeatLink, THROUGH_SERVER_TEXT } from "@/lib/trace/selectors/seatSummary";

export const ROSTER_COLUMNS: readonly DataColumn<SeatRow>[] = [
  { id: "seat", name: "Seat", className: "font-mono", sort: ({ seat }) => seat, cell: ({ seat }) => seat },
  { id: "name", name: "Name", isName: true, sort: ({ name }) => name, cell: (row) => <Name row={row} /> },
  { id: "pause", name: "Pause", cell: (row) => <PauseSeat row={row} /> },
  {
    id: "status",
    name: "Status",
    className: "xl:whitespace-normal",
    sort: ({ status }) => status,
    cell: (row) => <Status row={row} />,
  },
  { id: "where", name: "Where", sort: ({ where }) => where, cell: ({ where }) => <Where where={where} /> },
  {
    id: "release",
    name: "Release",
    sort: ({ release }) => release ?? "",
    cell: ({ release }) => (release === null ? <Unknown /> : <span className="font-mono">{release}</span>),
  },
  { id: "role", name: "This round", sort: ({ role }) => role, cell: ({ role }) => role },
  { id: "head", name: "Head", sort: ({ head }) => head ?? -1, cell: (row) => <Head row={row} /> },
  {
    id: "rtt",
    name: "Round trip",
    sort: ({ rttMs }) => rttMs ?? Number.POSITIVE_INFINITY,
    cell: ({ rttMs }) => <Milliseconds of={rttMs} />,
  },
  {
    id: "clock",
    name: "Clock",
    sort: ({ clockOffMs }) => Math.abs(clockOffMs ?? Number.POSITIVE_INFINITY),
    cell: ({ clockOffMs }) => <Milliseconds of={clockOffMs} isSigned />,
  },
  {
    id: "withheld",
    name: "Withheld",
    sort: ({ withheld }) => withheld,
    cell: ({ withheld }) => <Count of={withheld} tone="text-warn" />,
  },
  {
    id: "evidence",
    name: "Evidence",
    sort: ({ evidence }) => evidence,
    cell: ({ evidence }) => <Count of={evidence} tone="text-fault" />,
  },
  { id: "faults", name: "Faults", cell: ({ seat }) => <FaultsOf seat={seat} /> },
];

function Name({ row: { seat, name, summary } }: { readonly row: SeatRow }) {
  const [, select] = useSelection();
  return (
    <button
      type="button"
      onClick={() => select({ type: "validator", seat })}
      className="touchable flex items-center gap-2 font-medium hover:underline"
    >
      <Face signingKey={summary.signingKey} head={summary.head} className="size-5" />
      <span title={name} className="max-w-28 truncate 2xl:max-w-56">
        {name}
      </span>
    </button>
  );
}

function PauseSeat({ row: { seat, name } }: { readonly row: SeatRow }) {
  const tab = useTab();
  const isPaused = usePausable().find((it) => it.seat === seat)?.isPaused;
  const query = useTabState(({ closed }) => closed.find((it) => it.seat === seat)?.query);
  if (query !== undefined)
    return (
      <Button
        size="sm"
        variant="warn"
        className="min-w-22"
        aria-label={`Reopen ${name}`}
        onClick={() => reopen(tab, [query])}
      >
        Reopen
      </Button>
    );
  if (isPaused === undefined) return <span className="text-faint">–</span>;
  const verb = isPaused ? "Resume" : "Pause";
  const toggle = () => setPaused(tab, seat, !isPaused).catch(({ message }: Error) => errorToast(message));
  return (
    <Button
      size="sm"
      variant={isPaused ? "pause" : "secondary"}
      className="min-w-22"
      aria-label={`${verb} ${name}`}
      onClick={toggle}
    >
      {isPaused ? <Play /> : <Pause />} {verb}
    </Button>
  );
}

const Where = ({ where }: { readonly where: SeatRow["where"] }) =>
  where === "unknown" ? <Unknown /> : <Badge tone={where === "practice" ? "wait" : "plain"}>{where}</Badge>;

/** States that are known only from the server. */
const FROM_SERVER: readonly SeatLink[] = ["away", "linking", "reported", "present"];

function Status({ row: { seat, status, summary } }: { readonly row: SeatRow }) {
  if (usePausedSeats().includes(seat)) return <span className="font-semibold text-pause">paused</span>;
  const tone = summary.link === "suspect" ? "text-warn" : summary.link === "reported" ? "text-fault" : "";
  if (summary.link === "unknown") return <Unknown />;
  return (
    <span className={cn("flex items-center gap-1.5", tone, summary.link === "away" && "text-faint")}>
      {summary.link === "suspect" ? (
        // The symbol of the link matrix, because a tick would mean that all is well.
        <span aria-hidden>◐</span>
      ) : (
        <Tick of={FROM_SERVER.includes(summary.link) ? "reported" : "verified"} className="size-3" />
      )}
      {/* On a phone, the end of this long status would lie beyond the screen. */}
      <span
        className={cn(status === THROUGH_SERVER_TEXT && "max-sm:w-18 max-sm:whitespace-normal max-sm:leading-tight")}
      >
        {status}
      </span>
    </span>
  );
}

function Head({ row: { head, lag } }: { readonly row: SeatRow }) {
  if (head === null) return <Unknown />;
  return (
    <span className="font-mono">
      {`#${head}`}
      {lag !== null && lag > 1 && <span className="text-warn">{` −${lag}`}</span>}
    </span>
  );
}

function Milliseconds({ of, isSigned = false }: { readonly of: number | null; readonly isSigned?: boolean }) {
  if (of === null) return <span className="text-faint">–</span>;
  const text = Math.abs(of) >= 10_000 ? `${(of / 1_000).toFixed(0)} s` : `${of.toFixed(0)} ms`;
  return <span className="font-mono">{isSigned && of > 0 ? `+${text}` : text}</span>;
}

const Count = ({ of, tone }: { readonly of: number; readonly tone: string }) => (
  <span className={cn("flex items-center gap-1 font-mono", of === 0 ? "text-faint" : tone)}>
    {of > 0 && <Glyph kind="failed" className="size-3" />}
    {of}
  </span>
);

/** The seat's active faults and a menu to inject more, for seats of this page. */
function FaultsOf({ seat }: { readonly seat: number }) {
  const { faults } = useTab();
  const active = useView((view) => view.faults.filter((it) => it.seat === seat).length);
  if (!faults.seats().includes(seat)) return <span className="text-faint">–</span>;
  return (
    <Popover
      label={`Faults of seat ${seat}`}
      className="w-80"
      trigger={
        <Button size="sm" variant="ghost" className="text-fault!">
          {active === 0 ? "Add…" : `${active} active…`}
          <span className="sr-only">{` faults of seat ${seat}`}</span>
        </Button>
      }
    >
      <FaultMenu seat={seat} />
    </Popover>
  );
}

const Unknown = () => <Tick of="unknown" className="size-3.5" />;

/** What the columns mean whose names do not say it. */
export const ROSTER_NOTES = {
  clock: "Clock: offset from this tab’s clock, estimated from the validator’s last block.",
  withheld: "Withheld: turns in which the validator sent nothing.",
};
