/** What a gateway is told about the tables of a room. */

import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Presence } from "./presence";

/** A lobby, or one of the networks that a started room lists. */
export interface ListedTable {
  /** Null for a lobby. */
  readonly networkId: NetworkId | null;
  /** The verified signed genesis in hexadecimal; null for a lobby. */
  readonly record: string | null;
  /**
   * `unknown`: a restored table without the mark. Version 1.0 may have created it open; the gateway checks its archive.
   */
  readonly access: "open" | "closed" | "unknown";
  /** Whether a validator of the table is in the room. */
  readonly hasSeat: boolean;
  /** Whether the server knows that the room code belongs to this table. Otherwise a stranger may have founded the table (P25). */
  readonly hasCode: boolean;
}

/**
 * Stand-ins count, because a validator that got its seat after the genesis keeps that role (P31).
 * @param networkId null for any network
 */
export const hasSeatOf = (members: readonly Presence[], networkId: NetworkId | null): boolean =>
  members.some(
    (member) => member.role !== "observer" && (networkId === null || (member.networkId ?? networkId) === networkId),
  );

/**
 * The first draft number of a table that is open to programs (lib/server/rooms/listing.ts). Other tables cannot reach
 * it: at 100 failed drafts a second, that would take four months.
 */
export const OPEN_ATTEMPT_FIRST = 2 ** 30;

export const isMarkedOpen = ({ attempt }: Pick<SignedGenesis, "attempt">): boolean => attempt >= OPEN_ATTEMPT_FIRST;
