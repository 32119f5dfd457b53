/** What the account needs of the tab's validator to send a transaction in an envelope, past the node's pool (E10). */

import { fromHex } from "@/lib/base/bytes";
import type { NetworkId, TxId } from "@/lib/protocol/chain/ids";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import type { SealingSession } from "@/lib/validator/session/envelopes";
import { inspect, sealedAt } from "@/lib/validator/session/inspection";
import type { Sealer } from "./stages";

/** @param namespace of the Ethereum chain */
export function createSealer(session: SealingSession, networkId: string, namespace: number): Sealer {
  const own = sealedAt(session).own();
  return {
    async send(raw, { onSealed, onResealed }) {
      // Each envelope has a secret of its own, so it needs no salt.
      const { txId } = await own.submit(
        { namespace, salt: new Uint8Array(0), payload: fromHex(raw.slice(2)) },
        { onSealed: (envelope) => onSealed(txIdOf(networkId as NetworkId, envelope)), onResealed },
      );
      return txId;
    },
    statusOf: (id) => inspect(session).status(id as TxId),
    async openingOf(id) {
      const opening = await sealedAt(session).opening(id as TxId);
      const followed = own.store.getState().get(id as TxId);
      const isReplaceable = opening.state === "void" && opening.reason === "former-set";
      return isReplaceable && followed?.hasPayload && followed.error === undefined ? null : opening;
    },
  };
}
