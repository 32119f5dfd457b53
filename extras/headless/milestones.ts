/** Finds the amendments (P40) and the revivals (P43) of a table in a validator's trace. */
import type { Height } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import { changesBetween, type ParamChange } from "@/lib/trace/paramChanges";
import type { AgendaView, TraceEvent } from "@/lib/trace/trace";

export type Milestone =
  /** Other parameters apply from height `from` on. */
  | { readonly event: "amended"; readonly from: Height; readonly changes: readonly ParamChange[] }
  /** The revival in which this validator took part has finalized the block of this height. */
  | { readonly event: "revived"; readonly height: Height; readonly survivors: number };

/** The returned function needs every `began`, `seated`, `agenda` and `final`, and the view's parameters if it has missed `began`. */
export function createMilestones(): (event: TraceEvent, shown: Params | undefined) => Milestone | null {
  let params: Params | undefined;
  let plan: AgendaView["plan"] = null;
  return (event, shown) => {
    const [before, planned] = [params ?? shown, plan];
    params = event.type === "began" ? event.table.params : event.type === "seated" ? (event.params ?? before) : before;
    if (event.type === "agenda") {
      // The plan vanishes when another participant has the block, which may be before this validator has it.
      const isAsked = event.agenda.requests.some(({ request }) => request.type === "revive");
      plan = isAsked ? (event.agenda.plan ?? plan) : null;
    }
    if (event.type === "final" && planned !== null) {
      plan = null;
      return { event: "revived", height: event.block.height, survivors: planned.survivors };
    }
    if (event.type !== "seated" || before === undefined) return null;
    const changes = changesBetween(before, event.params ?? before);
    return changes.length === 0 ? null : { event: "amended", from: event.from, changes };
  };
}
