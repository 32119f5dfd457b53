/** Where the seat of each quarter runs, and what its frame last reported. */
import type { KeptBlock, Report } from "@/lib/page/state/four/quarter";

export interface Quarter {
  /** Null until its frame has made a key. */
  readonly keyStart: string | null;
  /** The quarter has a frame only while this is "here". "blocked": the browser did not load the frame. */
  readonly place: "here" | "tab" | "closed" | "blocked";
  /** The place before the present frame was loaded. */
  readonly before: Quarter["place"];
  /** The newest report of the present frame. */
  readonly report: Report | null;
  /** The newest report of the seat's validator, which outlasts the frame. */
  readonly last: Report | null;
  /** The blocks that the validator had when its frame was closed. Null if it has run elsewhere since. */
  readonly row: readonly KeptBlock[] | null;
}

export interface FourState {
  readonly quarters: readonly Quarter[];
  readonly enlarged: number | null;
  readonly isInviting: boolean;
  /** Why the last edge case has made no round fail, as a sentence; null if it has, still runs, or was cancelled. */
  readonly edgeError: string | null;
}
