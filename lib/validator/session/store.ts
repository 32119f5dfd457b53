/**
 * The page's store, of which components select slices (useTab.ts). The worker's trace arrives in batches; batches that
 * arrive together cause one update.
 */
import { createStore, type StoreApi } from "zustand/vanilla";
import { reduceAll } from "@/lib/trace/reduce";
import type { TraceEvent } from "@/lib/trace/trace";
import type { FromNode } from "@/lib/validator/port/port";
import type { TabState } from "./state";

export type TabStore = StoreApi<TabState>;

export const createTabStore = <State extends TabState>(initial: State): StoreApi<State> => createStore(() => initial);

export interface BatchSink {
  take(batch: Extract<FromNode, { type: "batch" }>): void;
}

/** Applies batches and acknowledges them to the worker. @param soon calls back once, when it is time to apply */
export function createBatchSink(
  store: TabStore,
  soon: (take: () => void) => void,
  onTaken: () => void,
  onEvents: (events: readonly TraceEvent[]) => void,
): BatchSink {
  let waiting: Extract<FromNode, { type: "batch" }>[] = [];
  function apply(): void {
    const batches = waiting;
    waiting = [];
    let { view } = store.getState();
    for (const { snapshot, events } of batches) view = reduceAll(snapshot ?? view, events);
    for (const { events } of batches) onEvents(events);
    store.setState({ view });
    for (const _ of batches) onTaken();
  }
  return {
    take(batch) {
      if (waiting.push(batch) === 1) soon(apply);
    },
  };
}
