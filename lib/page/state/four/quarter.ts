/**
 * What the page "Four side by side" (the host) and the table page in one of its frames (a guest) call on each other. They have
 * one origin, so the calls are direct. The host reads the traces to align their steps, and passes no state of a validator
 * between the frames.
 */
import type { BlockText } from "@/lib/page/selectors/blockTexts";
import type { Explained } from "@/lib/page/state/history/explainRound";
import type { Recording } from "@/lib/page/state/history/explainTogether";
import type { RoundPlace } from "@/lib/page/state/history/looks";
import type { PublicKey } from "@/lib/protocol/chain/ids";

export interface Host {
  /** The quarter's place, 0 to 3. */
  readonly index: number;
  /** Null when the guest's page unloads. */
  attach(guest: Guest | null): void;
  emit(report: Report): void;
  close(): void;
  moveToTab(): void;
  enlarge(isEnlarged: boolean): void;
  invite(): void;
  /** Holds all four on that round, at that step. */
  hold(of: RoundPlace, at: number): void;
  live(): void;
  /** The recording from which the held steps come. Undefined if no round is held, or if that quarter is closed. */
  narrator(): Recording | undefined;
  /** Takes the keys of the four quarters' clock (keys.ts). */
  pressKey(event: KeyboardEvent): void;
  /** Whether one of the quarters has that seat. @param query see `ClosedSeat` */
  hasSeat(query: string): boolean;
  reopen(query: string): void;
  setPaying(isPaying: boolean): void;
  /** Whether the sample payment after this height enters at this quarter. True at most once for each height. */
  paysAfter(height: number): boolean;
  /** The person has submitted a transaction. */
  noteSubmission(): void;
}

export interface Guest {
  readonly recording: Recording;
  show(shown: Shown): void;
  /** The round that Freeze would hold; null if there is none yet. */
  newestRound(isJustCut: boolean): RoundPlace | null;
  /**
   * Cuts the links between those seats; null ends every fault.
   * @param isOwnOnly true: only at its own validator. Default: at every validator of this browser.
   */
  split(halves: Halves | null, isOwnOnly?: boolean): Promise<void>;
  /** Whether its validator now has the cut of that split. */
  isCutOff(halves: Halves): boolean;
  /** Submits a sample payment. @param count chooses its text */
  pay(count: number): void;
  /** Its newest blocks, which the quarter goes on showing when it is closed. */
  row(): readonly KeptBlock[];
  /**
   * @param id the scenario of an edge case; null cancels the one that runs
   * @param keepsPauses true: paused validators stay paused
   * @returns why it cannot play, as a sentence; otherwise null
   */
  play(id: string | null, keepsPauses?: boolean): string | null;
}

/** The seats of the upper quarters, and those of the lower quarters. */
export type Halves = readonly [readonly number[], readonly number[]];

export interface KeptBlock {
  readonly height: number;
  readonly id: string;
  readonly txCount: number;
  readonly proposedRound: number;
  readonly texts: readonly BlockText[] | undefined;
}

export interface Shown {
  readonly isEnlarged: boolean;
  readonly isPaying: boolean;
  readonly isSplit: boolean;
  /** The held round with this quarter's own moments, and the index of its displayed step. */
  readonly step: { readonly explained: Explained; readonly at: number } | null;
}

/** A guest reports only when one of these changes, which is about twice for each block. */
export interface Report {
  /** Null if the guest only watches. */
  readonly signingKey: PublicKey | null;
  readonly name: string;
  /** The table's validators in seat order, with the first digits of their keys. */
  readonly validators: readonly { readonly keyStart: string; readonly name: string }[];
  readonly hasLeft: boolean;
  readonly isPaused: boolean;
  readonly height: number;
  /** The height that the guest displays, which follows its validator's height at intervals. */
  readonly shownHeight: number;
  readonly takesTransactions: boolean;
  /** True if it has a round that Freeze can hold. */
  readonly hasRound: boolean;
  /** The cut links of this browser's validators, at the displayed moment. */
  readonly cuts: readonly { readonly seat: number; readonly seats: readonly number[] }[];
  /** Null in the lobby. */
  readonly table: { readonly name: string; readonly identity: string } | null;
  /** Why this guest cannot play an edge case, as a sentence; null if it can. */
  readonly obstacle: string | null;
  /** The edge case that it plays, what that waits for, and whether its round has yet to fail. */
  readonly playing: { readonly id: string; readonly wait: string | null; readonly isPending: boolean } | null;
  /** Why its last edge case has ended before a round failed; otherwise null. */
  readonly whyEnded: string | null;
}

/** The host sets this property on its frames before they load. */
export type QuarterFrame = Element & { quarterHost?: Host };

/** Null unless this page is a quarter. */
export const quarterHost = (): Host | null =>
  (globalThis.frameElement as QuarterFrame | null | undefined)?.quarterHost ?? null;

/** Leaves for another page. A quarter takes the whole window there, because a frame may show only a table. */
export const leaveFor = (href: string): void => (quarterHost() === null ? window : window.parent).location.assign(href);

/** The `target` of a link to a sandbox. In a quarter, the sandbox would replace the validator and the quarter's buttons. */
export const sandboxTarget = (): "_blank" | undefined => (quarterHost() === null ? undefined : "_blank");
