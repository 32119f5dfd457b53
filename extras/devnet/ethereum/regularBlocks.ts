/** `--block-ms`: requests Ethereum blocks (E14) at a validator, so that neither a lag nor an outage of the gateway stops them. */

import type { FaultKeeper } from "@/extras/devnet/cli/keepFaults";
import type { Validators } from "@/extras/devnet/cli/keepValidators";
import { controlPayload } from "@/extras/ethereum/chain/controls";
import { randomBytes } from "@/extras/ethereum/rpc/params";
import { toHex } from "@/lib/base/bytes";
import type { Session } from "@/lib/validator/session/session";

export function requestBlocks(everyMs: number, validators: Validators, faults: FaultKeeper): void {
  setInterval(() => {
    const seat = faults.workingSeat();
    // Requests that waited for a quorum would become a burst of blocks.
    if (seat !== undefined) validators.mine(seat);
  }, everyMs).unref();
}

/** The validators' end. A request that fails costs one block. */
export async function mineAt(session: Session | undefined): Promise<void> {
  const namespace = session?.store.getState().view.table?.params.evm?.namespace;
  if (session === undefined || namespace === undefined) return;
  const payload = controlPayload({ type: "mine", amount: 1, tag: toHex(randomBytes(8)) });
  await session.node().ask({ type: "submit", namespace, payload, salt: new Uint8Array(0) });
}
