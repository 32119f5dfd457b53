/** Decides whether a headless validator is alive, and whether it is ready. */
import type { View } from "@/lib/trace/view";

/** The number of validators that are connected, including this one. */
export const connectedSeats = ({ seat, peers }: View): number =>
  new Set([seat, ...peers.map((peer) => peer.seat)].filter((each) => each !== null)).size;

/** Why the validator cannot continue; null while it runs. A missing quorum is no reason, because a restart won't help. */
export function whyUnhealthy({ mode }: View): string | null {
  if (mode.type === "halted") return "the validator has halted because it saw two final blocks at one height";
  return mode.type === "stopped" ? `the validator has stopped: ${mode.detail}` : null;
}

/** Why the validator does not take part in the table at present; null if it does. An observer needs only one link. */
export function whyNotReady(view: View): string | null {
  const { table, seat, mode, behindBy, storageFull, checked } = view;
  const unhealthy = whyUnhealthy(view);
  if (unhealthy !== null) return unhealthy;
  if (table === null) return "the table has not started";
  const [connected, needed] = [connectedSeats(view), seat === null ? 1 : table.q];
  if (connected < needed) return `${connected} of ${table.n} validators are connected, ${needed} needed`;
  if (seat === null && checked.messages === 0) return "the observer has not yet learned the height of its peers";
  if (behindBy > 0) return `the validator is behind by ${behindBy} blocks`;
  if (seat !== null && mode.type !== "validating") return `the validator does not vote: its mode is ${mode.type}`;
  return storageFull ? "the disk is almost full" : null;
}
