/** The oracle's records of what operators have asked for, and of lost stores (motions.ts, revivals.ts). */
import type { Amendment } from "@/lib/protocol/chain/amendment";
import type { Height, Round, TxId } from "@/lib/protocol/chain/ids";
import type { Motion } from "@/lib/protocol/chain/standing";

export interface RequestBook {
  /** By host and by the motion's ID. */
  readonly motions: Map<number, Map<string, AskedMotion>>;
  /** "host<key" → the IDs of the motions in the last standing that the host has received from that key. */
  readonly told: Map<string, readonly string[]>;
  /** The amendments that have taken effect, by their first height. */
  readonly amendments: Map<Height, AmendingChange>;
  /** By host: the amendments that it has signed. */
  readonly signed: Map<number, readonly SignedChange[]>;
  /** "host/first height" of the amended sets that a host has reached without checking its requests against the change. */
  readonly unseen: Set<string>;
  /** What clients have submitted to the answers' namespace before sealing was on. */
  readonly reserved: Set<TxId>;
  /** "key/tip/absent keys" of every revival that an operator has asked for. */
  readonly revivals: Set<string>;
  /** "height/seat/round/kind" of the slots that were filled in a store that is lost. */
  readonly forgotten: Set<string>;
  /** By height: the spans of rounds that an opened revival treats as nullified. */
  readonly skipped: Map<Height, { readonly from: Round; readonly until: Round }[]>;
  /** By height: the round in which the newest opened revival continues. */
  readonly continued: Map<Height, Round>;
  /** `host/height/round`: the rounds that a host has entered by opening a revival. */
  readonly opened: Set<string>;
}

interface AmendingChange {
  readonly id: string;
  readonly amendment: Amendment;
}

interface SignedChange extends AmendingChange {
  /** The first height of its set. */
  readonly from: Height;
  readonly until: Height;
  isStored: boolean;
}

export interface AskedMotion {
  readonly motion: Motion;
  /** The first height of the set that the host had when its operator asked. */
  readonly from: Height;
  /** By the operator, or by a later request on the same subject. */
  readonly isWithdrawn: boolean;
  /** The IDs of the changes on its subject that the host had signed before. */
  readonly corrects: readonly string[];
  /** Whether the validator has reported the request, or its withdrawal, as stored. */
  isStored: boolean;
}

/** The first round from this one on that no revival has skipped. */
export function firstUnskipped(book: RequestBook, height: Height, round: Round): Round {
  const span = book.skipped.get(height)?.find(({ from, until }) => from <= round && round < until);
  return span === undefined ? round : firstUnskipped(book, height, span.until);
}

/** A revival ends with a change of the set, so it skips nothing at the first height of the new set. */
export function endRevivals({ skipped, continued }: RequestBook, from: Height): void {
  skipped.delete(from);
  continued.delete(from);
}

export const createRequestBook = (): RequestBook => ({
  motions: new Map(),
  told: new Map(),
  amendments: new Map(),
  signed: new Map(),
  unseen: new Set(),
  reserved: new Set(),
  revivals: new Set(),
  forgotten: new Set(),
  skipped: new Map(),
  continued: new Map(),
  opened: new Set(),
});
