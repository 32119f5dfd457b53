"use client";
/**
 * The views of a table. To add one, add its id to viewIds.ts and a line here; navigation, palette, shortcuts and
 * address use this list. All views but the first are loaded when opened, or later in the background.
 */

import {
  ArrowLeftRight,
  Blocks,
  ChartNoAxesGantt,
  FlaskConical,
  Gem,
  GraduationCap,
  Layers,
  List,
  Radio,
  Users,
} from "lucide-react";
import type { ComponentType } from "react";
import { LiveView } from "@/components/live/liveView";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { useHasEthereum, useHasL1 } from "@/extras/ethereum/page/useEthereum";
import type { ViewId } from "./viewIds";

export interface ViewEntry {
  readonly id: ViewId;
  readonly label: string;
  /** Pressed after `g`. */
  readonly key: string;
  readonly icon: ComponentType<{ readonly className?: string }>;
  readonly view: ComponentType;
}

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
/** Only a table with an Ethereum chain loads this view, also in the background. */
export const loadEthereumView = () => import("@/extras/ethereum/ui/ethereumView").then((it) => it.EthereumView);
const EthereumView = later(loadEthereumView, LOADING, false);
const BridgeView = later(() => import("@/extras/bridge/ui/bridgeView").then((it) => it.BridgeView), LOADING, false);

export const VIEWS: readonly ViewEntry[] = [
  { id: "live", label: "Live", key: "l", icon: Radio, view: LiveView },
  { id: "timeline", label: "Timeline", key: "t", icon: ChartNoAxesGantt, view: TimelineView },
  { id: "chain", label: "Chain", key: "c", icon: Blocks, view: ChainView },
  { id: "pool", label: "Pool", key: "p", icon: Layers, view: PoolView },
  { id: "validators", label: "Validators", key: "v", icon: Users, view: ValidatorsView },
  { id: "ethereum", label: "Ethereum", key: "x", icon: Gem, view: EthereumView },
  { id: "bridge", label: "Bridge", key: "r", icon: ArrowLeftRight, view: BridgeView },
  { id: "events", label: "Events", key: "e", icon: List, view: EventsView },
  { id: "lab", label: "Lab", key: "b", icon: FlaskConical, view: LabView },
  { id: "learn", label: "Learn", key: "h", icon: GraduationCap, view: LearnView },
];

const CHAIN_VIEWS = VIEWS.filter(({ id }) => id !== "bridge");
const PLAIN_VIEWS = CHAIN_VIEWS.filter(({ id }) => id !== "ethereum");

/** The views that this table offers. */
export function useViews(): readonly ViewEntry[] {
  const [hasEthereum, hasL1] = [useHasEthereum(), useHasL1()];
  if (hasL1) return VIEWS;
  return hasEthereum ? CHAIN_VIEWS : PLAIN_VIEWS;
}

const THUMB_IDS: ReadonlySet<ViewId> = new Set(["live", "chain", "validators"]);
/** The views in the navigation of a phone; the others are in the "More" menu. */
export const THUMB_VIEWS: readonly ViewEntry[] = VIEWS.filter(({ id }) => THUMB_IDS.has(id));
