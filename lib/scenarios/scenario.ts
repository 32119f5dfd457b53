/**
 * The type of a scenario: an edge case in steps. Each step waits for a condition, says what it means, acts, and expects
 * an outcome within a number of rounds. The lab plays scenarios on live tabs and in the sandbox; tests play the same
 * files on four real tabs and in the sandbox. Only those with twins, or with a pool, are limited to the sandbox.
 */

import { countOf } from "@/lib/base/format";
import type { Fault } from "@/lib/trace/fault";
import type { Swap } from "@/lib/trace/market";
import type { TableView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { PoolLog } from "@/lib/validator/port/pool";
import type { BuyCommand, DoubleSpendCommand, SplitCommand } from "@/lib/validator/port/sandbox";
import type { Reading } from "./swaps";

export interface Scenario {
  readonly id: string;
  readonly title: string;
  /** What there is to see, in a sentence or two. */
  readonly sees: string;
  readonly needs: Needs;
  /** For the scenario of an extension: the ID of the scenario after which the lab lists it. */
  readonly follows?: string;
  /** A further reason why it cannot be played now, as a sentence; null if there is none. */
  readonly obstacle?: (sight: Pick<Scene, "view" | "cast" | "liars" | "extra">) => string | null;
  /** The chains of a split table. Called at each look, with its last result. */
  readonly chains?: (scene: Scene, drawn: Chains | null) => Chains | null;
  /** One height by a weaker rule and by ours. Called at each look, with its last result. */
  readonly compare?: (scene: Scene, drawn: Comparison | null) => Comparison | null;
  readonly steps: readonly Step[];
}

export interface Needs {
  /** Seats at the table, at least and at most. */
  readonly seats: readonly [number, number];
  /** How many seats must accept faults: those that this browser runs, in the sandbox all. */
  readonly cast: number | ((table: TableView) => number);
  /** How many of those must have keys that may sign twice. */
  readonly liars?: number;
  readonly delegation?: "fair" | "whitepaper";
  /** Somebody without a seat who waits for one. */
  readonly newcomer?: boolean;
  /** A table with the parameter `sealedMax`. */
  readonly sealing?: boolean;
  /** A sandbox with the setting `ethereum`. Live tabs cannot play such a scenario. */
  readonly pool?: boolean;
  /** Any sandbox. No real or practice validator can be given the fault. */
  readonly sandbox?: boolean;
}

export interface Step {
  /** The step begins when this holds. */
  readonly when: (scene: Scene) => boolean;
  readonly say: (scene: Scene) => string;
  /** The height of the block that the sentence names. */
  readonly block?: (scene: Scene) => number | null | undefined;
  /** The seat to look at. */
  readonly focus?: (scene: Scene) => number | null;
  readonly act?: (scene: Scene) => readonly Act[];
  /** The seats of other people, who must press a button in their own tabs. The step then waits for minutes. */
  readonly asks?: (scene: Scene) => readonly number[];
  /** What the step waits for and about how long, as a sentence. */
  readonly waits?: (scene: Scene) => string;
  /** The round that the step has made fail. The page holds its view there. */
  readonly failed?: (scene: Scene) => { readonly height: number; readonly round: number } | undefined;
  /** A result that stays on the page until the play is closed. */
  readonly show?: (scene: Scene) => Exhibit | null;
  /** The acts of each look at which the expectation does not hold yet. */
  readonly meanwhile?: (scene: Scene) => readonly Act[];
  /** What must hold after the act. */
  readonly expect?: Expectation;
  /** Rounds within which `when` must hold, and then the expectation; otherwise the scenario has failed. */
  readonly within: number;
  /** Further time, for waits that do not depend on the rounds. */
  readonly plusMs?: number;
}

export interface Expectation {
  readonly text: string;
  readonly holds: (scene: Scene) => boolean;
}

export interface Exhibit {
  readonly title: string;
  readonly note: string;
  readonly figures: readonly {
    readonly label: string;
    readonly value: string;
    readonly tone: "plain" | "good" | "bad";
  }[];
  /** Transactions in log order. `index` is the position in the log. */
  readonly entries: readonly { readonly index: number; readonly text: string; readonly isOwn: boolean }[];
}

/** The two chains of a split table. */
export interface Chains {
  /** The seats that sign in both halves. */
  readonly liars: readonly number[];
  /** The last block that both halves have. */
  readonly shared: ChainBlock;
  readonly quorum: number;
  readonly halves: readonly [Half, Half];
}

export interface Half {
  /** The honest validator whose chain this is comes first. */
  readonly signers: readonly { readonly name: string; readonly isLiar: boolean }[];
  /** The first blocks after the shared one, and the number of all of them. */
  readonly blocks: readonly ChainBlock[];
  readonly count: number;
  readonly isHalted: boolean;
}

export interface ChainBlock {
  readonly height: number;
  readonly id: string;
  /** The text of the scenario's transaction, if the block has one. */
  readonly text: string | null;
}

/** The chains of the honest validators at one height, read twice from the same votes. */
export interface Comparison {
  /** The name of the weaker rule, what it asks for, and what ours asks for. */
  readonly rule: string;
  readonly needs: string;
  readonly ours: string;
  /** The block before, which all have. */
  readonly shared: ChainBlock;
  /** A block is null while the validator has none by that rule. */
  readonly rows: readonly {
    readonly name: string;
    readonly weak: ChainBlock | null;
    readonly ours: ChainBlock | null;
  }[];
  /** What a fork by the weaker rule costs, as a sentence. */
  readonly loss: string;
}

export type MarketAct =
  | { readonly type: "swap"; readonly seat: number; readonly swap: Swap; readonly sealed: boolean }
  /** Reads the swaps of the heights `from` to `to`, both inclusive, after opening the envelope with this ID. */
  | {
      readonly type: "readSwaps";
      readonly seat: number;
      readonly from: number;
      readonly to: number;
      readonly envelope: string | null;
    };

export type Act =
  | MarketAct
  | BuyCommand
  | SplitCommand
  | DoubleSpendCommand
  /** An order for an extension of the stage. That extension's scenarios define its type. */
  | { readonly type: "extra"; readonly order: unknown }
  | { readonly type: "inject"; readonly seat: number; readonly fault: Fault }
  | { readonly type: "heal" }
  /** Equal texts are one transaction, wherever they are submitted (P19). */
  | { readonly type: "submit"; readonly seat: number; readonly text: string }
  /** A restart from the store, as a reload does (P17). */
  | { readonly type: "restart"; readonly seat: number }
  /** Gives this person's word for whoever waits first and, with `given`, that seat to them (P31). */
  | { readonly type: "vouch"; readonly seat: number; readonly given: number | null }
  /** Gives the seat up for good. */
  | { readonly type: "handOver"; readonly seat: number };

/** What a play sees: the views of the validators it has access to, and its own acts. */
export interface Scene {
  /** Wall clock of the observer, milliseconds. */
  readonly nowMs: number;
  /** The view of the observer: the validator that the page shows. */
  readonly view: View;
  /** The seats that accept faults, in seat order; the observer's own comes first only if there is no other. */
  readonly cast: readonly number[];
  /** Those of the cast that may sign twice. */
  readonly liars: readonly number[];
  /** By seat, of the cast and the observer. */
  readonly views: ReadonlyMap<number, View>;
  /** The pool on the Ethereum chain of a sandbox, as the observer sees it. */
  readonly pool?: PoolLog | null;
  /**
   * What an extension of the stage sees: now, when the present step began, and when the play began. Only that
   * extension's scenarios read it, and they define its type.
   */
  readonly extra?: unknown;
  readonly extraBefore?: unknown;
  readonly extraFirst?: unknown;
  /** The observer's view when the present step began, and when the play began. */
  readonly before: View;
  readonly first: View;
  /** The `views` when the first step began. */
  readonly firstViews: ReadonlyMap<number, View>;
  /** The acts so far; the cast may have changed since. */
  readonly told: readonly Act[];
  readonly sent: readonly Sent[];
  /** The result of the latest `readSwaps`. */
  readonly read: Reading | null;
  /** Places in the log by transaction id, as far as any look has shown them (play.ts). */
  readonly places: ReadonlyMap<string, readonly Place[]>;
}

/** The place of a final transaction. */
export interface Place {
  readonly height: number;
  /** In the whole log, from 0. */
  readonly index: number;
}

export interface Sent {
  readonly seat: number;
  readonly id: string;
  readonly duplicate: boolean;
}

/** Why a scenario cannot be played here, as a sentence; null if it can. */
export function unmet(
  { needs }: Scenario,
  { table, standIns }: Pick<View, "table" | "standIns">,
  cast: readonly number[],
  liars: readonly number[],
  pool: PoolLog | null = null,
): string | null {
  const [min, max] = needs.seats;
  if (table === null) return "The table has not started yet.";
  if (needs.pool === true && pool === null) return "It needs a simulated table with an Ethereum chain.";
  if (table.n < min || table.n > max)
    return min === max
      ? `It needs a table of ${countOf(min, "seat")}; this one has ${table.n}.`
      : `It needs a table of ${min} to ${countOf(max, "seat")}; this one has ${table.n}.`;
  if (needs.delegation !== undefined && table.params.delegation !== needs.delegation)
    return `It needs a table in ${needs.delegation} mode.`;
  if (needs.sealing === true && !table.params.sealedMax)
    return "It needs a table that allows sealed transactions: create one of 4 to 16 seats on the start page.";
  if (needs.newcomer === true && standIns.length === 0)
    return "It needs a candidate waiting for a seat: open this table's link in another tab and choose “Stand in”.";
  if (liars.length < (needs.liars ?? 0))
    return "It needs a practice validator in this page: only practice validators can be made to lie.";
  const wanted = typeof needs.cast === "number" ? needs.cast : needs.cast(table);
  if (cast.length < wanted)
    return `It needs ${countOf(wanted, "running validator")} in this browser; this browser has ${cast.length}.`;
  return null;
}
