/** The validators of a page, which share one Ethereum node: the tab's own, and its practice validators. */

import type { WorkerClient } from "@/extras/ethereum/host/client";
import { createListeners } from "@/lib/base/listeners";
import { sayMistake } from "@/lib/network/signaling/isolate";
import { type ExecutionProgress, isSameProgress } from "@/lib/validator/port/execution";
import type { Session } from "@/lib/validator/session/session";
import { tableLinkOf } from "@/lib/validator/session/tableLink";

export type PageValidator = Pick<Session, "store" | "node" | "onEvent" | "tableLink">;

export type PageValidators = ReturnType<typeof watchValidators>;

/** A validator that trails another of the page by more blocks is cut off, for example by a fault of the lab. */
const TRAILING_BLOCKS_MAX = 8;

/** @param list `own` first */
export function watchValidators(own: PageValidator, list: () => readonly PageValidator[]) {
  const changes = createListeners<void>(sayMistake);
  /** The supplier of the blocks first. */
  let current: readonly PageValidator[] = [];
  let progress: ExecutionProgress = { keepFrom: 0, isReady: false };
  let attach: WorkerClient["attach"] | undefined;
  let stops: (() => void)[] = [];

  function connect(): void {
    for (const stop of stops) stop();
    stops = current.map(({ store }) => store.subscribe(() => poll()));
    for (const link of current.map(tableLinkOf)) {
      link.report(progress);
      // The worker does not know whether its storage outlasts the page, so its own reports are left out.
      if (attach) stops.push(attach({ ...link, report() {} }));
    }
  }

  function poll(): void {
    const next = supplierFirst(list());
    if (next.length === current.length && next.every((it, at) => it === current[at])) return;
    const hasNewSupplier = next[0] !== current[0];
    current = next;
    connect();
    if (hasNewSupplier) changes.emit();
  }

  poll();
  return {
    supplier: (): PageValidator => current[0] ?? own,
    onSupplier: changes.add,
    /** Attaches the validators to this run of the worker, also those that are added later. */
    attachTo(run: Pick<WorkerClient, "attach"> | null): void {
      attach = run?.attach;
      connect();
    },
    report(next: ExecutionProgress): void {
      if (isSameProgress(next, progress)) return;
      progress = next;
      for (const link of current.map(tableLinkOf)) link.report(next);
    },
    close(): void {
      current = [];
      connect();
    },
  };
}

/** If the tab's own validator stops, the practice validators must still sign states, so one of them supplies the blocks. */
function supplierFirst(all: readonly PageValidator[]): readonly PageValidator[] {
  const heightOf = (session: PageValidator): number => session.store.getState().view.tip.height;
  const running = all.filter((session) => {
    const { left, view } = session.store.getState();
    return !left && view.table !== null && view.mode.type !== "paused";
  });
  const top = Math.max(...running.map(heightOf));
  const supplier = running.find((it) => heightOf(it) >= top - TRAILING_BLOCKS_MAX);
  return supplier === undefined ? all : [supplier, ...all.filter((it) => it !== supplier)];
}
