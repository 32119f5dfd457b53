/** Puts a devnet's faults into force in its gateway. The devnet's main process keeps them (extras/devnet/cli/keepFaults.ts). */
import { createHolds, type Holds, setHolds } from "@/extras/ethereum/development/holds";
import type { Delay } from "@/lib/trace/fault";
import { createDelay } from "./delay";
import type { Change, Condition, Faults } from "./faults";
import { createOutages, type Outages } from "./outages";

export interface Failing {
  readonly holds: Holds;
  readonly delay: Delay;
  readonly outages: Outages;
  /** Resolves to all faults when the change is in force. @throws RpcError */
  change(change: Change): Promise<Faults>;
  apply(condition: Condition): void;
}

export function createFailing(first: Condition, report: (error: unknown) => void, change: Failing["change"]): Failing {
  const [holds, delay, outages] = [createHolds(), createDelay(), createOutages(first.sparedQuery, report)];
  function apply({ faults: { stall, lag = 0, censor, outage }, hasQuorum, named }: Condition): void {
    // A transaction that stays in the pool can still be replaced, as a wallet does to cancel it.
    setHolds(holds, { parties: stall ? {} : censor, named, isLate: lag > 0 || !hasQuorum });
    delay.set(stall ? Number.POSITIVE_INFINITY : lag);
    outages.set(outage);
  }
  apply(first);
  return { holds, delay, outages, change, apply };
}
