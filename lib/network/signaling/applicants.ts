/** The client's side of tables by invitation. It imports no schemas, because every page loads it. */
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Presence } from "./presence";

/** The members that wait for the creator, as a client sees the room. */
export const applicantsOf = (
  room: { readonly byInvitation?: boolean | undefined; readonly phase: string } | null,
  members: readonly Presence[],
  seats: readonly PublicKey[],
): readonly Applicant[] =>
  room?.byInvitation === true && room.phase !== "sealed"
    ? members.flatMap(({ role, seatKey, name }) =>
        role === "seat" && seatKey !== null && !seats.includes(seatKey)
          ? [{ seatKey, name, fingerprint: fingerprintOf(seatKey) }]
          : [],
      )
    : [];

export interface Applicant {
  readonly seatKey: PublicKey;
  readonly name: string;
  readonly fingerprint: string;
}

/** The first 80 bits of a signing key, in groups that two people can compare aloud. */
const fingerprintOf = (key: PublicKey): string => key.slice(0, 20).replace(/(.{4})(?=.)/g, "$1 ");
