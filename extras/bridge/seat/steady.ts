/** B3: hides the answers of a load balancer's lagging nodes from a seat. It has no clock or socket, so the simulator runs it too. */
import type { PortalReading } from "@/extras/bridge/format/view";

/** If this many readings in a row know less than an earlier one, the L1 has reorganized. */
export const REORG_READINGS = 8;

const endOf = ({ first, deposits }: PortalReading): number => first + deposits.length;

/** The returned function takes each reading, and returns the most that the recent readings know. */
export function createSteadyReading(): (next: PortalReading | null) => PortalReading | null {
  let [known, behind]: [PortalReading | null, number] = [null, 0];
  return (next) => {
    const most = known === null || next === null ? (known ?? next) : mostOf(known, next);
    behind = most === next ? 0 : behind + 1;
    [known, behind] = behind < REORG_READINGS ? [most, behind] : [next, 0];
    return known;
  };
}

/** `next` itself, unless it lacks something that `known` has. */
function mostOf(known: PortalReading, next: PortalReading): PortalReading {
  const output = next.outputNumber < known.outputNumber ? known : next;
  const inbox = endOf(next) < endOf(known) ? known : next;
  const isFrozen = known.isFrozen || next.isFrozen;
  if (output === next && inbox === next && isFrozen === next.isFrozen) return next;
  return { ...output, isFrozen, first: inbox.first, deposits: inbox.deposits };
}
