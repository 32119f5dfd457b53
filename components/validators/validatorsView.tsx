"use client";
/** The Validators view: the health of the table, its validators, their proposal delays and turns, the links, and amendments. */
import { useMemo } from "react";
import { AmendmentsPanel } from "@/components/amendments/amendmentsPanel";
import { DataGrid } from "@/components/dataGrid/dataGrid";
import { useSelection, useValidatorsTab } from "@/components/navigation/address";
import { AccessRequests } from "@/components/seats/accessRequests";
import { WaitingList } from "@/components/seats/waitingList";
import { Tabs } from "@/components/ui/tabs";
import { healthOf, rosterOf, type SeatRow } from "@/components/validators/selectors/roster";
import { useColumnChoice } from "@/lib/page/state/display/columnChoice";
import { useThrottledView } from "@/lib/page/state/hooks/useThrottledView";
import { useVoting } from "@/lib/page/state/hooks/useVoting";
import { useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";
import { Fairness } from "./fairness";
import { HealthLine } from "./healthLine";
import { LinkMatrix } from "./linkMatrix";
import { ProposalDelays } from "./proposalDelays";
import { ROSTER_COLUMNS, ROSTER_NOTES } from "./rosterColumns";
import { useSessionsHere } from "./useSessionsHere";
import { Waits } from "./waits";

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
