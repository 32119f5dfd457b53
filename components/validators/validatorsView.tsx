"use client";
import { useMemo, useState } from "react";
import { AmendmentsPanel } from "@/components/amendments/amendmentsPanel";
import { DataGrid } from "@/components/dataGrid/dataGrid";
import { Glyph } from "@/components/glyphs/glyph";
import { Section } from "@/components/inspect/rows";
import { useSelection, useValidatorsTab } from "@/components/navigation/address";
import { lateNotice } from "@/components/notices/lateNotice";
import { AccessRequests } from "@/components/seats/accessRequests";
import { WaitingList } from "@/components/seats/waitingList";
import { cn } from "@/components/ui/cn";
import { Tabs } from "@/components/ui/tabs";
import {
  describeBrowser,
  describeSpare,
  type Health,
  healthOf,
  rosterOf,
  type SeatRow,
} from "@/components/validators/selectors/roster";
import { countOf } from "@/lib/base/format";
import { describeVoting } from "@/lib/page/selectors/quorum";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { useColumnChoice } from "@/lib/page/state/display/columnChoice";
import { useThrottledView } from "@/lib/page/state/hooks/useThrottledView";
import { useVoting } from "@/lib/page/state/hooks/useVoting";
import { useAsync } from "@/lib/page/state/useAsync";
import { useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";
import { type SeatDelay, seatDelays } from "@/lib/trace/lateness";
import { DELAY_SAMPLES_MAX, type View } from "@/lib/trace/view";
/** The Validators view: the health of the table, its validators, their proposal delays and turns, the links, and amendments. */
import { inspect } from "@/lib/validator/session/inspection";
import { LinkMatrix } from "./linkMatrix";
import { ROSTER_COLUMNS, ROSTER_NOTES } from "./rosterColumns";

const UNPLACED_COLUMNS = ROSTER_COLUMNS.filter(({ id }) => id !== "where");

const seatId = ({ seat }: SeatRow): string => `${seat}`;

export function ValidatorsView() {
  const view = useThrottledView();
  const serverPresence = useTabState(({ members, online, relayUse }) => ({ members, online, relayUse }));
  const voting = useVoting();
  const { replay, isSandbox } = useTab();
  // The validators of a recording or a simulation run in no browser.
  const isPlaced = replay === undefined && !isSandbox;
  const sessions = useSessionsHere();
  const local = isPlaced ? sessions : null;
  const [selection] = useSelection();
  const [tab, setTab] = useValidatorsTab();
  const pending = useLiveView(({ agenda }) => agenda.motions.length);
  const { hidden } = useColumnChoice("roster");
  const notes = Object.entries(ROSTER_NOTES).flatMap(([id, note]) => (hidden.includes(id) ? [] : note));
  const rows = useMemo(() => rosterOf(view, serverPresence, local), [view, serverPresence, local]);
  return (
    <section aria-label="Validators" className="flex min-h-0 flex-1 flex-col overflow-y-auto">
      <HealthLine health={healthOf(view, voting, rows, local)} hasServer={serverPresence.online !== false} />
      <Tabs
        label="Validators"
        value={tab}
        onChange={setTab}
        tabs={[
          {
            value: "roster",
            label: "Validators",
            panel: (
              <div className="flex flex-col gap-6 py-4 tile:pt-1">
                <div className="px-2 max-2xl:[&_:is(td,th)]:px-1.5">
                  <DataGrid
                    name="roster"
                    caption="Roster"
                    columns={isPlaced ? ROSTER_COLUMNS : UNPLACED_COLUMNS}
                    rows={rows}
                    idOf={seatId}
                    selected={selection?.type === "validator" ? `${selection.seat}` : null}
                  />
                  <p className="mt-2 max-w-prose px-2 text-faint text-xs">{notes.join(" ")}</p>
                </div>
                <Waits />
                <AccessRequests />
                <WaitingList />
                <ProposalDelays view={view} rows={rows} />
                <Fairness rows={rows} delegation={view.table?.params.delegation ?? "fair"} />
              </div>
            ),
          },
          { value: "links", label: "Links", panel: <LinkMatrix view={view} rows={rows} /> },
          {
            value: "amendments",
            label: pending === 0 ? "Amendments" : `Amendments (${pending})`,
            panel: <AmendmentsPanel />,
          },
        ]}
      />
    </section>
  );
}

interface FairnessProps {
  readonly rows: readonly SeatRow[];
  readonly delegation: "fair" | "whitepaper";
}

/** How often each seat has committed and proposed. By the whitepaper's rule the last seat is never drawn. */
function Fairness({ rows, delegation }: FairnessProps) {
  const most = Math.max(1, ...rows.flatMap(({ committed, proposed }) => [committed, proposed]));
  return (
    <div className="px-4">
      <Section title="Turns since this tab joined">
        <ul className="flex flex-col gap-2">
          {rows.map(({ seat, name, committed, proposed }) => (
            <li key={seat} className="grid grid-cols-[7rem_1fr] items-center gap-3 text-sm sm:grid-cols-[10rem_1fr]">
              <span className="truncate">
                <span className="mr-1 font-mono text-faint">{seat}</span> {name}
              </span>
              <span className="flex flex-col gap-1">
                <Bar kind="commit" count={committed} most={most} label={`committed ${countOf(committed, "time")}`} />
                <Bar kind="propose" count={proposed} most={most} label={`proposed ${countOf(proposed, "time")}`} />
              </span>
            </li>
          ))}
        </ul>
        <p className="mt-3 max-w-prose text-muted text-sm">
          {delegation === "whitepaper"
            ? `This table uses the whitepaper's rule: the random value is taken mod ${rows.length - 1}, so seat ${rows.length - 1} is never drawn, and each height begins with seat 0.`
            : `Every seat can be drawn: the random value is taken mod ${rows.length}, and the first committer rotates with the height.`}
        </p>
      </Section>
    </div>
  );
}

interface BarProps {
  readonly kind: "commit" | "propose";
  readonly count: number;
  readonly most: number;
  readonly label: string;
}

const COLORS = { commit: "bg-commit", propose: "bg-propose" } as const;

const Bar = ({ kind, count, most, label }: BarProps) => (
  <span role="img" aria-label={label} className="flex items-center gap-2">
    <Glyph kind={kind} className="size-3" />
    <span className="h-2 flex-1">
      <span
        className={`keep-colors block h-full origin-left rounded-sm ${COLORS[kind]} ${count === 0 ? "opacity-0" : ""}`}
        style={{ width: `${(100 * count) / most}%` }}
      />
    </span>
    <span className="w-8 shrink-0 text-right font-mono text-muted text-xs">{count}</span>
  </span>
);

interface HealthLineProps {
  readonly health: Health;
  readonly hasServer: boolean;
}

/** The health of the table in one sentence, and how much of it depends on this browser. */
export function HealthLine({ health, hasServer }: HealthLineProps) {
  const { n, spare, bound, uncounted } = health;
  const isExact = bound === null && uncounted === undefined;
  const browser = describeBrowser(health);
  return (
    <div className="px-4 pt-4 pb-2 tile:pt-1.5 tile:pb-0">
      <h2 className="text-xl first-letter:uppercase tile:text-base">
        {`${describeVoting(health)} · `}
        <b
          className={cn(
            "font-semibold",
            isExact && spare < 0 ? "text-fail" : isExact && spare === 0 && n > 1 ? "text-warn" : "",
          )}
        >
          {describeSpare(health)}
        </b>
      </h2>
      <p className="mt-1 text-muted text-sm tile:mt-0 tile:text-xs">
        {browser}
        {!hasServer && " The server is unreachable, so the state of seats without a link to this tab is unknown."}
      </p>
    </div>
  );
}

interface ProposalDelaysProps {
  readonly view: View;
  readonly rows: readonly SeatRow[];
}

/** Each seat's median time from the draw to its proposal, and the seats that are consistently late. */
function ProposalDelays({ view, rows }: ProposalDelaysProps) {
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

// Which sessions of the table run in this browser. Every page holds a Web Lock named after its session
// (lib/network/signaling/signalingStream), and a browser lists the locks of its pages.

/** Interval at which the locks are read. */
const POLL_MS = 2_000;
const PREFIX = "roundtable/session/";

/** Null if the browser has no Web Locks. */
function useSessionsHere(): ReadonlySet<string> | null {
  const [sessions, setSessions] = useState<ReadonlySet<string> | null>(null);
  useAsync(async ({ signal, onEnd }) => {
    const { locks } = navigator;
    if (locks === undefined) return;
    const poll = async () => {
      const { held = [] } = await locks.query();
      const names = held.flatMap(({ name = "" }) => (name.startsWith(PREFIX) ? [name.slice(PREFIX.length)] : []));
      if (!signal.aborted) setSessions((known) => (known !== null && same(known, names) ? known : new Set(names)));
    };
    void poll();
    const timer = setInterval(() => void poll(), POLL_MS);
    onEnd(() => clearInterval(timer));
  }, []);
  return sessions;
}

const same = (known: ReadonlySet<string>, names: readonly string[]): boolean =>
  known.size === names.length && names.every((name) => known.has(name));

/** No trace event reports these reasons, so the page asks for them. */
const ASK_MS = 2_000;

/** Says why this tab's node does not prune, or why a change of the seats waits. */
function Waits() {
  const { session, isSandbox } = useTab();
  const [waits, setWaits] = useState<readonly string[]>([]);
  useAsync(
    async ({ signal }) => {
      if (isSandbox) return;
      const ask = () => inspect(session).waits();
      while (!signal.aborted) {
        // A recording, or a validator that is restarting, has no answer.
        const found = await ask().catch(() => []);
        if (signal.aborted) return;
        setWaits(found);
        await new Promise<void>((resolve) => pageTimers.after(ASK_MS, resolve));
      }
    },
    [session, isSandbox],
  );
  if (waits.length === 0) return null;
  return (
    <ul aria-label="What this node waits for" className="max-w-prose space-y-1 px-4 text-sm">
      {waits.map((sentence) => (
        <li key={sentence}>{sentence}</li>
      ))}
    </ul>
  );
}
