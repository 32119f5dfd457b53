/** B5: a relayer leaves most outputs out, so a validator expects only some of them on the Layer 1. */
import type { BridgeView, NewestOutput } from "@/extras/bridge/format/view";

/** The returned function gives the lowest number that the portal's output can have once it has every deposit and handover. */
export function createAwaitedOutput() {
  let awaited = 0;
  return ({ certified }: Pick<BridgeView, "certified">, portal: NewestOutput["status"]): number => {
    for (const { output } of certified) {
      const withDeposit = portal && output.deposits > portal.executed ? portal.outputNumber + 1 : 1;
      awaited = Math.max(awaited, output.committee === output.nextCommittee ? withDeposit : output.number);
    }
    return awaited;
  };
}
