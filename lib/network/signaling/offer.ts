/**
 * A validator's offer of a new table to the members of its room. The seat's key signs the presence, and the presence's session
 * key signs the offer, so the server can keep or withhold an offer, but cannot forge one. The room keeps offers for later
 * visitors, outside its snapshot.
 */
import * as z from "zod/mini";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { ascii } from "@/lib/protocol/crypto/hash";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { bytesOf, ROOM_SEATS_MAX, type RoomCode, roomField, type SignatureHex, signatureField } from "./fields";
import { type Presence, presenceSchema, verifyPresence } from "./presence";
import { type Refusal, refuse } from "./problem";

/** Enough for every validator of a full table. An offer has about 1 KB. A page refuses a longer list. */
export const OFFERS_MAX = ROOM_SEATS_MAX + 8;

/** The body of `POST /api/rooms/:code/offers`. `next` is the room code of the new table. The presence gives the time. */
export const offerSchema = z.strictObject({
  presence: presenceSchema,
  next: roomField,
  signature: signatureField,
});
export type Offer = z.output<typeof offerSchema>;

/** The response to a GET or a POST, oldest first. */
export const offersSchema = z.object({
  offers: z.array(offerSchema).check(z.maxLength(OFFERS_MAX)),
});

export async function signOffer(
  presence: Presence,
  next: RoomCode,
  sessionKey: Pick<SigningKey, "sign">,
): Promise<Offer> {
  const offer = { presence, next };
  return { ...offer, signature: toHex(await sessionKey.sign(signedBytes(offer))) as SignatureHex };
}

/** Checks the signatures. Only a member of the table knows whether the key has a seat. */
export async function verifyOffer(offer: Offer, verifier: Verifier): Promise<Result<Offer, Refusal>> {
  const { presence, signature } = offer;
  if (presence.seatKey === null)
    return err(refuse("malformed", "got an offer of an observer, want one of a validator"));
  const checked = await verifyPresence(presence, verifier);
  if (!checked.ok) return checked;
  const isSigned = await verifier.verify(bytesOf(signature), signedBytes(offer), fromHex(presence.session));
  return isSigned ? ok(offer) : err(refuse("bad-signature", "got an offer that its session key did not sign"));
}

const signedBytes = ({ presence, next }: Omit<Offer, "signature">): Bytes =>
  concatBytes(ascii("rt/offer/v1"), ascii(JSON.stringify([presence.room, presence.seq, next])));
