/** Which validators a node is connected to, and which ones the table is waiting for. */
import type { Seat } from "@/lib/protocol/chain/ids";
import type { View } from "@/lib/trace/view";

export interface Missing {
  readonly seat: Seat;
  readonly name: string;
  readonly why: "not-connected" | "not-voting";
}

/** The seats of the connected validators, including this one. A link that has missed its heartbeats does not count. */
export function connectedSeats({ seat, peers }: View): ReadonlySet<Seat> {
  const linked = peers.filter(({ state }) => state === "connected").map((peer) => peer.seat);
  return new Set([seat, ...linked].filter((each) => each !== null));
}

/**
 * The validators that this validator lacks. Empty for an observer, which links with only a few peers.
 * @param isOverdue the current round is past its deadline, by which every working validator has voted
 */
export function missingOf(view: View, isOverdue = false): readonly Missing[] {
  if (view.table === null || view.seat === null) return [];
  const connected = connectedSeats(view);
  const { attested = [], finality = [], nullified = [] } = view.rounds.at(-1) ?? {};
  const voters = new Set([...attested, ...finality, ...nullified].map(({ seat }) => seat));
  return view.table.validators.flatMap(({ name }, seat): Missing[] => {
    if (!connected.has(seat)) return [{ seat, name, why: "not-connected" }];
    return isOverdue && !voters.has(seat) ? [{ seat, name, why: "not-voting" }] : [];
  });
}

/** For example "; not connected: Cleo (seat 2), Dan (seat 3)". Empty if no validator is missing. */
export const describeMissing = (missing: readonly Missing[]): string =>
  (["not-connected", "not-voting"] as const)
    .map((reason) => {
      const names = missing.filter(({ why }) => why === reason).map(({ seat, name }) => describeSeat(seat, name));
      return names.length === 0 ? "" : `; ${reason.replace("-", " ")}: ${names.join(", ")}`;
    })
    .join("");

/** @param name undefined if it is not known yet */
export const describeSeat = (seat: Seat | null, name?: string): string =>
  seat === null ? "an observer" : name === undefined ? `seat ${seat}` : `${name} (seat ${seat})`;
