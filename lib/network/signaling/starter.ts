/**
 * Who may start before all seats are taken: the table's creator, by the secret, and the person whose seat was taken
 * first, so that a table can start without its creator. Practice validators may not.
 */
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Presence } from "./presence";

/** @param seats in the order they were taken */
export const longestSeated = (seats: readonly PublicKey[], members: readonly Presence[]): PublicKey | null =>
  seats.find((key) => members.some(({ seatKey, practice }) => seatKey === key && !practice)) ?? null;

/**
 * Marks a table that a person has created in the web app, in `POST /api/rooms` and in the response to `GET /api/rooms/:code`.
 * Its guests' pages offer no way to fill it, and the start only if the host stays away. It is a header because older
 * releases refuse unknown fields.
 */
export const HOSTED_HEADER = "x-roundtable-hosted";

/** In the same response: the sessions of the host's pages, as a JSON array. The host is away while none is a member. */
export const HOST_SESSIONS_HEADER = "x-roundtable-host-sessions";
