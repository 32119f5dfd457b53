"use client";
/**
 * The views of a table. To add one, add its id to address.ts and a line here; navigation, palette, shortcuts and
 * address use this list. All views but the first are loaded when opened, or later in the background.
 */

import { Blocks, ChartNoAxesGantt, FlaskConical, GraduationCap, Layers, List, Radio, Users } from "lucide-react";
import { useMemo } from "react";
import { LiveView } from "@/components/live/liveView";
import type { ViewId } from "@/components/navigation/address";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import type { ViewEntry } from "@/lib/page/state/extension";
import { useParts } from "@/lib/page/state/useTab";

export type OfferedView = ViewEntry<ViewId>;

const LOADING = <Loading what="the view" />;
const TimelineView = later(() => import("@/components/timeline/timelineView").then((it) => it.TimelineView), LOADING);
const EventsView = later(() => import("@/components/events/eventsView").then((it) => it.EventsView), LOADING);
const ChainView = later(() => import("@/components/chain/chainView").then((it) => it.ChainView), LOADING);
const PoolView = later(() => import("@/components/pool/poolView").then((it) => it.PoolView), LOADING);
const ValidatorsView = later(
  () => import("@/components/validators/validatorsView").then((it) => it.ValidatorsView),
  LOADING,
);
const LearnView = later(() => import("@/components/learn/learnView").then((it) => it.LearnView), LOADING);
const LabView = later(() => import("@/components/lab/labView").then((it) => it.LabView), LOADING);

const BEFORE_EXTENSIONS: readonly OfferedView[] = [
  { id: "live", label: "Live", key: "l", icon: Radio, view: LiveView },
  { id: "timeline", label: "Timeline", key: "t", icon: ChartNoAxesGantt, view: TimelineView },
  { id: "chain", label: "Chain", key: "c", icon: Blocks, view: ChainView },
  { id: "pool", label: "Pool", key: "p", icon: Layers, view: PoolView },
  { id: "validators", label: "Validators", key: "v", icon: Users, view: ValidatorsView },
];
const AFTER_EXTENSIONS: readonly OfferedView[] = [
  { id: "events", label: "Events", key: "e", icon: List, view: EventsView },
  { id: "lab", label: "Lab", key: "b", icon: FlaskConical, view: LabView },
  { id: "learn", label: "Learn", key: "h", icon: GraduationCap, view: LearnView },
];

/** The views that this table offers. */
export function useViews(): readonly OfferedView[] {
  const parts = useParts();
  return useMemo(
    () => [...BEFORE_EXTENSIONS, ...parts.flatMap(({ view }) => view ?? []), ...AFTER_EXTENSIONS],
    [parts],
  );
}

const THUMB_IDS: ReadonlySet<ViewId> = new Set(["live", "chain", "validators"]);
/** The views in the navigation of a phone; the others are in the "More" menu. */
export const THUMB_VIEWS: readonly OfferedView[] = BEFORE_EXTENSIONS.filter(({ id }) => THUMB_IDS.has(id));
