/** The active faults of a devnet's validators. A fault keeps its ID and its end when the validators' process restarts. */
import type { Outcome } from "@/lib/network/signaling/devnet";
import { FAULT_MS_MAX } from "@/lib/trace/fault";
import type { Faults } from "@/lib/validator/session/faults";
import type { Session } from "@/lib/validator/session/session";
import { until } from "./patience";

export type ListedFault = Outcome["faults"][number];

export interface ActiveFaults {
  list(): ListedFault[];
  inject(fault: ListedFault["fault"], seat: number, forMs: number): Promise<ListedFault>;
  heal(fault: Pick<ListedFault, "seat" | "id">): Promise<void>;
  healAll(): Promise<number>;
}

interface Entry {
  readonly listed: ListedFault;
  /** The validator's own ID of the fault. A restarted validator counts from 1 again. */
  readonly ownId: number;
}

/** @param earlier the faults that were active when the last process crashed; they are injected again */
export async function openActiveFaults(
  sessions: readonly Session[],
  faults: Faults,
  earlier: readonly ListedFault[],
): Promise<ActiveFaults> {
  /** A session's view is updated in batches, too late for the response to an order. */
  let entries: readonly Entry[] = [];
  function forget(seat: number, ownId: number): void {
    entries = entries.filter((entry) => entry.listed.seat !== seat || entry.ownId !== ownId);
  }
  for (const session of sessions)
    session.onEvent("healed", (event) => event.type === "healed" && forget(event.seat, event.id));

  /** @throws NodeError until the validator has taken its seat */
  async function restore(listed: ListedFault): Promise<true> {
    const leftMs = Math.min(listed.untilMs - Date.now(), FAULT_MS_MAX);
    if (leftMs <= 0) return true;
    const { id: ownId } = await faults.inject(listed.fault, listed.seat, leftMs);
    entries = [...entries, { listed, ownId }];
    return true;
  }
  for (const listed of earlier) await until(`the validator of seat ${listed.seat}`, () => restore(listed));
  const lastEarlierId = Math.max(0, ...earlier.map(({ id }) => id));

  return {
    list: () => entries.map(({ listed }) => listed),
    async inject(fault, seat, forMs) {
      const injected = await faults.inject(fault, seat, forMs);
      const listed = { ...injected, id: lastEarlierId + injected.id, fault };
      entries = [...entries, { listed, ownId: injected.id }];
      return listed;
    },
    async heal({ seat, id }) {
      // No fault has the ID 0. The call still refuses a seat that the devnet does not have.
      const ownId = entries.find(({ listed }) => listed.seat === seat && listed.id === id)?.ownId ?? 0;
      await faults.heal({ seat, id: ownId });
      forget(seat, ownId);
    },
    healAll() {
      entries = [];
      return faults.healAll();
    },
  };
}
