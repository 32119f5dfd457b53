/**
 * Verifies all signatures of signaling. The server verifies before it changes a room; each client verifies again,
 * because it does not trust the server. Results are branded `Verified`: room.ts takes nothing else.
 */

import { fromHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { Verified } from "@/lib/protocol/chain/messages";
import { acknowledgementBytes, openSignedGenesis, type SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { createVerifier, type Verifier } from "@/lib/protocol/crypto/verifier";
import { type DialMessage, verifyDialMessage } from "./dialMessage";
import { bytesOf } from "./fields";
import type { SignedAcknowledgement } from "./messages";
import { type Offer, verifyOffer } from "./offer";
import { type Presence, verifyPresence } from "./presence";
import { type Refusal, refuse } from "./problem";

/** A signed genesis whose n signatures hold, with the id it proves. */
export interface ProvenRecord {
  readonly record: SignedGenesis;
  readonly networkId: NetworkId;
}

type Checked<T> = Promise<Result<Verified<T>, Refusal>>;

export interface SignalChecks {
  presence(presence: Presence): Checked<Presence>;
  dialMessage(dialMessage: DialMessage): Checked<DialMessage>;
  acknowledgement(acknowledgement: SignedAcknowledgement): Checked<SignedAcknowledgement>;
  record(record: SignedGenesis): Checked<ProvenRecord>;
  offer(offer: Offer): Promise<Result<Offer, Refusal>>;
}

/** @param subtle absent on plain http, where browsers have no WebCrypto: slower then, with the same results */
export function createSignalChecks(subtle?: SubtleCrypto): SignalChecks {
  const verifier = createVerifier(subtle);
  return {
    presence: (presence) => verifyPresence(presence, verifier),
    dialMessage: (dialMessage) => verifyDialMessage(dialMessage, verifier),
    acknowledgement: (acknowledgement) => verifyAcknowledgement(acknowledgement, verifier),
    record: (record) => verifyRecord(record, verifier),
    offer: (offer) => verifyOffer(offer, verifier),
  };
}

async function verifyAcknowledgement(
  acknowledgement: SignedAcknowledgement,
  verifier: Verifier,
): Checked<SignedAcknowledgement> {
  const { networkId, attempt, seatKey, signature } = acknowledgement;
  if (await verifier.verify(bytesOf(signature), acknowledgementBytes(networkId, attempt), fromHex(seatKey)))
    return ok(acknowledgement as Verified<SignedAcknowledgement>);
  return err(refuse("bad-signature", "got an acknowledgement that its seat did not sign"));
}

/** A record is valid if its genesis is valid and every seat has signed it (P25). */
async function verifyRecord(record: SignedGenesis, verifier: Verifier): Checked<ProvenRecord> {
  const opened = openSignedGenesis(record);
  if (!opened.ok) return err(refuse("bad-record", opened.error.detail));
  for (const [seat, { key, bytes, signature }] of opened.value.toVerify.entries()) {
    if (!(await verifier.verify(signature, bytes, key)))
      return err(refuse("bad-record", `got an acknowledgement that seat ${seat} did not sign`));
  }
  return ok({ record, networkId: opened.value.table.networkId } as Verified<ProvenRecord>);
}
