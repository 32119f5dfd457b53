import { NodeError } from "@/lib/client/nodeError";
import { type ChainConfig, configOf, withSet } from "@/lib/protocol/chain/genesis";
import { setOfStep } from "@/lib/protocol/chain/seatStep";
import type { Session } from "./session";

/** Returns a function that lists the validator sets so far, oldest first. The validator has verified each change (P30). */
export function createSets(
  session: Pick<Session, "store" | "node">,
): () => Promise<readonly [ChainConfig, ...ChainConfig[]]> {
  let known: [ChainConfig, ...ChainConfig[]] | null = null;
  return async () => {
    const { steps } = await session.node().ask({ type: "seatSteps", from: known?.at(-1)?.from ?? 1 });
    const { record } = session.store.getState();
    if (record === null) throw new NodeError("not-started", "this call is not available before the table has begun");
    known ??= [configOf(record.genesis)];
    for (const step of steps)
      if (known.every(({ from }) => from <= step.header.height)) known.push(withSet(known[0], setOfStep(step)));
    return known;
  };
}
