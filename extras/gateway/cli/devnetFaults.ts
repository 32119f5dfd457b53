/** Connects a devnet's gateway with the process that keeps the faults. */

import { unavailable } from "@/extras/ethereum/rpc/errors";
import { createFailing, type Failing } from "@/extras/gateway/devnet/failing";
import { CONDITION_VARIABLE, type Faults } from "@/extras/gateway/devnet/faults";
import { createCalls } from "@/lib/base/calls";
import type { Result } from "@/lib/base/result";
import type { ParentLink } from "@/lib/cli/keepChild";
import type { FromGateway, ToGateway } from "./messages";

/** Undefined unless the parent is a devnet. */
export function devnetFaults(parent: ParentLink<FromGateway, ToGateway>): Failing | undefined {
  const first = process.env[CONDITION_VARIABLE];
  if (!first) return undefined;
  const calls = createCalls<Result<Faults, string>>();
  const failing = createFailing(JSON.parse(first), console.error, async (change) => {
    const outcome = await calls.ask((id) => void parent.send({ type: "change", id, change }));
    if (!outcome.ok) throw unavailable(outcome.error);
    return outcome.value;
  });
  parent.onMessage((message) => {
    if (message.type === "condition") failing.apply(message.condition);
    if (message.type === "changed") calls.settle(message.id, message.outcome);
  });
  return failing;
}
