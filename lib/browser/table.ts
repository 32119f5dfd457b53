/** The object that `joinTable` resolves to. Several of them can share one session. */
import { createListeners } from "@/lib/base/listeners";
import { BEHIND_MIN } from "@/lib/trace/phase";
import type { Session } from "@/lib/validator/session/session";
import type { TabState } from "@/lib/validator/session/state";
import type { JoinedTable, TableStatus } from "./api";
import { errorWith } from "./errors";
import { call, createLog } from "./log";
import { createReplica, type Progress } from "./replica";
import { statusOf } from "./status";

/** A replica's newest blocks may wait for an opening, which takes a few blocks. */
const REPLICA_BEHIND_MAX = 4 * BEHIND_MIN;

/** After these, no validator runs, so a call would wait for ever. */
export const FINAL_FAILURES: readonly string[] = ["crash", "storage", "seat-lost", "no-worker"];

/** @param onLeave called once */
export function createJoinedTable(session: Session, server: string, onLeave: () => void): JoinedTable {
  const ending = new AbortController();
  const joined = { session, ended: ending.signal };
  const listeners = createListeners<void>((error) => reportError(error));
  const replicas = new Map<object, Progress>();
  const linked = new Set<string>();
  let [isCaughtUp, hasLeft] = [false, false];
  let status = present();

  function present(): TableStatus {
    const state = session.store.getState();
    const own = statusOf(state, server, linked);
    const over = { ...own, hasQuorum: false, isCaughtUp: false };
    if (hasLeft) return { ...over, stage: "left", error: null };
    if (ending.signal.aborted) return { ...over, error: ending.signal.reason };
    const all = [...replicas.values()];
    const isCurrent = ({ hasReachedEnd, height, error }: Progress): boolean =>
      // The first report of a tab that has caught up must not come before its last block is applied.
      error === null && hasReachedEnd && height >= state.view.tip.height - (isCaughtUp ? REPLICA_BEHIND_MAX : 0);
    const error = all.find((each) => each.error !== null)?.error ?? own.error;
    isCaughtUp = own.isCaughtUp && all.every(isCurrent);
    return { ...own, error, isCaughtUp };
  }

  function update(emit = (): void => listeners.emit()): void {
    if (status.stage === "left") return;
    const next = present();
    if (textOf(next) === textOf(status)) return;
    status = next;
    emit();
  }

  function onState({ trouble }: TabState): void {
    if (trouble !== null && FINAL_FAILURES.includes(trouble.code))
      ending.abort(errorWith(trouble.code, trouble.detail));
    update();
  }

  const unsubscribe = session.store.subscribe(onState);
  onState(session.store.getState());
  return {
    status: () => status,
    subscribe: listeners.add,
    start: () => call(joined, undefined, (signal) => start(session, signal)),
    replicate(options) {
      const key = {};
      return createReplica(joined, options, (progress) => {
        if (progress === null) replicas.delete(key);
        else replicas.set(key, progress);
        // React may call `replicate` while it renders, when no listener may run.
        update(() => queueMicrotask(() => listeners.emit()));
      });
    },
    ...createLog(joined),
    leave() {
      if (hasLeft) return;
      hasLeft = true;
      ending.abort(errorWith("left", "this tab has left the table"));
      unsubscribe();
      update();
      onLeave();
    },
  };
}

/** Resolves when this tab's validator has started, so that it takes moves. */
async function start({ store, begin }: Session, signal: AbortSignal): Promise<void> {
  const before = store.getState();
  if (before.networkId !== null) return;
  if (before.room === null || before.self === null) throw errorWith("not-started", "this tab is joining again");
  const refusal = await begin(null);
  if (refusal !== undefined && !["room-sealing", "room-sealed"].includes(refusal.code))
    throw errorWith(refusal.code, refusal.detail);
  for (;;) {
    const { networkId, freed } = store.getState();
    if (networkId !== null || signal.aborted) return;
    if (freed !== null && freed !== before.freed)
      throw errorWith("not-started", "the table did not start, because a player has left or is silent");
    await new Promise<void>((changed) => {
      const stop = store.subscribe(() => changed(stop()));
    });
  }
}

const textOf = (status: TableStatus): string => JSON.stringify({ ...status, error: status.error?.message });
