"use client";
/** An overview of the table while nothing is selected: its rounds, validators and latest events. */
import { useState } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/navigation/address";
import { Tabs } from "@/components/ui/tabs";
import { formatClock } from "@/lib/page/selectors/clockText";
import { eventLine, isMainEvent } from "@/lib/page/selectors/eventText";
import { useTab, useTraceLog } from "@/lib/page/state/useTab";
import { PeerList } from "./peerList";
import { RoundList } from "./roundList";
import { TableFigures } from "./tableFigures";

export function Overview() {
  const [tab, setTab] = useState<"table" | "events">("table");
  return (
    <Tabs
      label="The table"
      value={tab}
      onChange={setTab}
      className="flex-1"
      tabs={[
        {
          value: "table",
          label: "Table",
          panel: (
            <div className="flex flex-col gap-6 p-4 [&>section]:mt-0">
              <RoundList />
              <PeerList />
              <TableFigures />
            </div>
          ),
        },
        { value: "events", label: "Events", panel: <EventList /> },
      ]}
    />
  );
}

/** Events in this list. */
const EVENTS_MAX = 80;

/** The latest main events, newest first. The Events view has the whole trace. */
function EventList() {
  const events = useTraceLog();
  const { history } = useTab();
  const [, select] = useSelection();
  const latest = events.filter(isMainEvent).slice(-EVENTS_MAX).reverse();
  return (
    <ol className="py-2 text-sm">
      {latest.map((event) => {
        const { sign, text, place } = eventLine(event, history.tableAt(event.seq));
        return (
          <li key={event.seq}>
            <button
              type="button"
              onClick={() => select({ type: "message", seq: event.seq })}
              className="flex w-full items-baseline gap-2 px-4 py-1 pointer-coarse:py-3 text-left hover:bg-hover"
            >
              <time className="shrink-0 font-mono text-faint text-xs">{formatClock(event.at)}</time>
              <span className="w-3.5 shrink-0 self-center">
                {sign !== null && <Glyph kind={sign} className="size-3.5" />}
              </span>
              <span className="min-w-0 flex-1">{text}</span>
              {place !== null && <span className="shrink-0 font-mono text-faint text-xs">{place.split(" ")[0]}</span>}
            </button>
          </li>
        );
      })}
    </ol>
  );
}
