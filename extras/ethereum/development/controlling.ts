/** Submits controls to the table's log (E14), and waits for their outcome. */

import { type BalanceControl, type Control, controlPayload } from "@/extras/ethereum/chain/controls";
import type { Derived } from "@/extras/ethereum/chain/types";
import { hasEnded, refuseIfEnded } from "@/extras/ethereum/rpc/bridgeEnded";
import { invalidParams, refused, unavailable } from "@/extras/ethereum/rpc/errors";
import { randomBytes } from "@/extras/ethereum/rpc/params";
import { newSalt } from "@/extras/ethereum/rpc/pool";
import type { Extended } from "@/extras/ethereum/rpc/rpc";
import { toHex } from "@/lib/base/bytes";
import { createWaits } from "./waits";

const CONTROL_WAIT_MS = 20_000;

/** Resolves when the control is applied, and all requested blocks exist. @throws RpcError */
export type SubmitControl = (control: Omit<Control, "tag"> | Omit<BalanceControl, "tag">) => Promise<void>;

export function createControlling(server: Omit<Extended, "pool" | "methods">) {
  const { chain } = server;
  const waits = createWaits();
  /** By tag: undefined until the table has ordered the control, and then its refusal or null. */
  const outcomes = new Map<string, string | null | undefined>();

  const submit: SubmitControl = async (control) => {
    refuseIfEnded(chain);
    if (!chain.genesis.params.rules?.development)
      throw refused("this table's genesis does not allow blocks on request or time travel; start a new devnet");
    const tag = toHex(randomBytes(8));
    outcomes.set(tag, undefined);
    try {
      const payload = controlPayload({ ...control, tag });
      const [reason] = await server.submit([{ payload, salt: newSalt() }], server.client?.() ?? "");
      if (reason) throw refused(`the table refused the request: ${reason}`);
      const isDone = () =>
        Boolean(outcomes.get(tag)) || (outcomes.get(tag) === null && chain.steering().owedBlocks === 0);
      await waits.until(() => isDone() || hasEnded(chain), CONTROL_WAIT_MS);
      if (!isDone()) {
        refuseIfEnded(chain);
        throw unavailable(`the request was not carried out within ${CONTROL_WAIT_MS / 1000} s, but may still be`);
      }
      const refusal = outcomes.get(tag);
      if (refusal) throw invalidParams(refusal);
    } finally {
      outcomes.delete(tag);
    }
  };

  return {
    submit,
    onDerived({ controls }: Derived): void {
      for (const { tag, refusal } of controls) if (outcomes.has(tag)) outcomes.set(tag, refusal);
      waits.check();
    },
    close: waits.close,
  };
}
