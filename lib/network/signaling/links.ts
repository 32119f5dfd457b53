/**
 * Link reports before the table starts. A table whose tabs cannot reach each other would never make a block, so each seat
 * reports its links, and the table starts only when a quorum of seats is linked (P25). Sessions that send no
 * reports, as in the first releases, are not waited for.
 */
import * as z from "zod/mini";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { quorum } from "@/lib/protocol/chain/quorum";
import { keyField, ROOM_SEATS_MAX, seatField, sessionField } from "./fields";

/** Header of a join: this session will report its links. Servers that do not use reports ignore it. */
export const REPORTS_LINKS_HEADER = "x-roundtable-reports-links";

const seatKeys = z.array(keyField).check(z.maxLength(ROOM_SEATS_MAX));

/** A session's report: the signing keys of the other seats that it has links with. 63 of them are 4 KiB. */
export const linksSchema = z.strictObject({ type: z.literal("links"), session: sessionField, seats: seatKeys });

/** The response to a report: which seats lack a link. */
export const linkageSchema = z.strictObject({
  /** Signing keys in seat order. */
  seats: seatKeys,
  /** Pairs of indices into `seats`, the smaller first. */
  unlinked: z.array(z.tuple([seatField, seatField])).check(z.maxLength((ROOM_SEATS_MAX * (ROOM_SEATS_MAX - 1)) / 2)),
  /** Somebody has asked to start with the seats taken so far. */
  starting: z.boolean(),
});
export type Linkage = z.output<typeof linkageSchema>;

/** The links that one seat reports; null if it sends no reports. */
export interface SeatLinks {
  readonly seatKey: PublicKey;
  readonly links: readonly PublicKey[] | null;
}

/** Two seats count as linked unless one of them reports otherwise. */
const areLinked = (a: SeatLinks, b: SeatLinks): boolean => knows(a, b) && knows(b, a);

const knows = ({ links }: SeatLinks, { seatKey }: SeatLinks): boolean => links === null || links.includes(seatKey);

/** Pairs of indices of seats without a link, the smaller first. */
export const unlinkedPairs = (seats: readonly SeatLinks[]): [number, number][] =>
  seats.flatMap((a, i) => seats.flatMap((b, j): [number, number][] => (i < j && !areLinked(a, b) ? [[i, j]] : [])));

/**
 * Whether a quorum of the seats is linked: as many as a certificate needs, each linked with that many of them, itself
 * included. Votes that other seats have to relay come too late for their round (P13).
 */
export function isQuorumLinked(seats: readonly SeatLinks[]): boolean {
  const needed = quorum(seats.length);
  for (let core = seats; ; ) {
    const rest = core.filter((a) => core.filter((b) => a === b || areLinked(a, b)).length >= needed);
    if (rest.length === core.length) return core.length >= needed;
    core = rest;
  }
}
