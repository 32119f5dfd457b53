/** Finds the set that decided a block with an envelope, which the worker needs to open the envelope (E10). */
import { present } from "@/lib/base/assert";
import type { DecidingSet } from "@/lib/evm/chain/tableBlock";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import { configOf, withSet } from "@/lib/protocol/chain/genesis";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { Session } from "@/lib/validator/session/session";

/** The returned function rejects if the validator cannot tell a set at present. */
export function createSetFinder(session: Pick<Session, "store" | "node">) {
  let last: DecidingSet | undefined;

  async function readSet(height: number): Promise<DecidingSet> {
    const { steps } = await session.node().ask({ type: "seatSteps", from: 1 });
    const first = configOf(present(session.store.getState().record ?? undefined, "the table's record").genesis);
    const step = steps.findLast(({ header }) => header.height < height);
    const { networkId, setHash, validators } = step
      ? withSet(first, { from: step.header.height + 1, seats: step.seats })
      : first;
    return { networkId, setHash, validators };
  }

  return async (header: StoredBlock["header"], body: readonly Transaction[]): Promise<DecidingSet | undefined> => {
    const params = session.store.getState().record?.genesis.params;
    if (!params?.sealedMax || !body.some((tx) => isEnvelope(params, tx))) return undefined;
    // P20: a block with an envelope does not change the set, so its header names the set that decided it.
    const set = last?.setHash === header.seatsAfter ? last : await readSet(header.height);
    last = set;
    return set;
  };
}
