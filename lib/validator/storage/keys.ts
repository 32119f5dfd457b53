/**
 * The keys of database records. Keys are strings, so that every storage engine can use the same keys. `numberKey` pads
 * numbers to a fixed width, so that their keys sort in numeric order.
 *
 * The parts of a key are joined by "/". The next ASCII character after "/" is "0", so the range ["set/", "set0")
 * contains exactly the keys that begin with "set/".
 */
import { type Certificate, certificateKey } from "@/lib/protocol/chain/certificate";
import type { BlockId, Height, Seat } from "@/lib/protocol/chain/ids";
import type { Slot } from "@/lib/protocol/chain/votes";

/** The keys from `from` (inclusive) to `until` (exclusive). */
export interface KeyRange {
  readonly from: string;
  readonly until: string;
}

/** The range of all keys. Every key begins with a character below "~". */
export const EVERYTHING: KeyRange = { from: "", until: "~" };

/** 14 hexadecimal digits hold every safe integer. */
const DIGITS = 14;

export const numberKey = (value: number): string => value.toString(16).padStart(DIGITS, "0");
export const numberOf = (key: string): number => Number.parseInt(key.slice(0, DIGITS), 16);

export const within = (prefix: string): KeyRange => ({ from: `${prefix}/`, until: `${prefix}0` });
export const below = (value: number): KeyRange => ({ from: "", until: numberKey(value) });
export const onwards = (value: number): KeyRange => ({ from: numberKey(value), until: EVERYTHING.until });
export const between = (from: number, until: number): KeyRange => ({ from: numberKey(from), until: numberKey(until) });
export const only = (key: string): KeyRange => ({ from: key, until: `${key}\0` });

export const slotKey = ({ height, round, kind }: Slot): string => `${numberKey(height)}/${numberKey(round)}/${kind}`;

/**
 * The key of a certificate. It includes the block ID, so that two certificates of the same type, height and round are
 * both stored if they are for different blocks. Together they prove a fork.
 */
export const certificateRecordKey = (certificate: Certificate): string =>
  `${numberKey(certificate.height)}/${certificateKey(certificate)}/${certificate.type === "nullify" ? "" : certificate.blockId}`;

export const blockKey = (height: Height, blockId: BlockId): string => `${numberKey(height)}/${blockId}`;
export const tileRecordKey = (tier: number, column: number): string => `${numberKey(tier)}/${numberKey(column)}`;
/** The key of a validator set. `from` is the first height at which the set is in effect. */
export const setKey = (from: Height): string => `${SETS}/${numberKey(from)}`;
export const SETS = "set";
export const evidenceKey = (seat: Seat, height: Height): string => `${numberKey(seat)}/${numberKey(height)}`;
