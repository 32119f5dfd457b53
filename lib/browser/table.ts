/** The object that `joinTable` resolves to. Several of them can share one session. */
import { createListeners } from "@/lib/base/listeners";
import { BEHIND_MIN } from "@/lib/trace/phase";
import type { Session } from "@/lib/validator/session/session";
import type { JoinedTable, TableStatus } from "./api";
import { errorWith } from "./errors";
import { call, createLog } from "./log";
import { createReplica, type Progress } from "./replica";
import { statusOf } from "./status";

/** A replica's newest blocks may wait for an opening, which takes a few blocks. */
const REPLICA_BEHIND_MAX = 4 * BEHIND_MIN;

/** @param onLeave called once */
export function createJoinedTable(session: Session, server: string, onLeave: () => void): JoinedTable {
  const leaving = new AbortController();
  const joined = { session, left: leaving.signal };
  const listeners = createListeners<void>((error) => reportError(error));
  const replicas = new Map<object, Progress>();
  let isCaughtUp = false;
  let status = present();

  function present(): TableStatus {
    const state = session.store.getState();
    const own = statusOf(state, server);
    if (leaving.signal.aborted) return { ...own, stage: "left", hasQuorum: false, isCaughtUp: false, error: null };
    const all = [...replicas.values()];
    const isCurrent = ({ hasReachedEnd, height, error }: Progress): boolean =>
      // The first report of a tab that has caught up must not come before its last block is applied.
      error === null && hasReachedEnd && height >= state.view.tip.height - (isCaughtUp ? REPLICA_BEHIND_MAX : 0);
    const error = all.find((each) => each.error !== null)?.error ?? own.error;
    isCaughtUp = own.isCaughtUp && all.every(isCurrent);
    return { ...own, error, isCaughtUp };
  }

  function update(): void {
    if (status.stage === "left") return;
    const next = present();
    if (textOf(next) === textOf(status)) return;
    status = next;
    listeners.emit();
  }

  const unsubscribe = session.store.subscribe(update);
  return {
    status: () => status,
    subscribe: listeners.add,
    start: () =>
      call(joined, undefined, async () => {
        const refusal = status.stage === "lobby" ? await session.begin(null) : undefined;
        if (refusal !== undefined && refusal.code !== "room-sealed") throw errorWith(refusal.code, refusal.detail);
      }),
    replicate(options) {
      const key = {};
      return createReplica(joined, options, (progress) => {
        if (progress === null) replicas.delete(key);
        else replicas.set(key, progress);
        // React may call `replicate` while it renders, when no listener may run.
        queueMicrotask(update);
      });
    },
    ...createLog(joined),
    leave() {
      if (leaving.signal.aborted) return;
      leaving.abort();
      unsubscribe();
      update();
      onLeave();
    },
  };
}

const textOf = (status: TableStatus): string => JSON.stringify({ ...status, error: status.error?.message });
