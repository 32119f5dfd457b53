/**
 * The protocol between a page and a sandbox's worker, which simulates a table of validators on a virtual clock. The
 * events of the observed seat come in the same form as those of a live validator, and the same questions are answered.
 */

import { ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";
import type { Seat, TxId } from "@/lib/protocol/chain/ids";
import { PRESET_NAMES, type Preset } from "@/lib/protocol/chain/params";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import type { CheckStep } from "@/lib/protocol/lightClient/steps";
import type { Fault } from "@/lib/trace/fault";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { EnvelopeStatus } from "./envelopes";
import type { PoolLog, PoolOrder } from "./pool";
import type { NodeResponse, Question } from "./port";

export const SANDBOX_PRESETS = PRESET_NAMES;

/** All that determines a simulated table; part of its link (sandboxLink.ts). */
export interface Settings {
  readonly seats: number;
  readonly seed: number;
  readonly preset: Preset;
  readonly delegation: "fair" | "whitepaper";
  /** Mean network delay of a message. */
  readonly delayMs: number;
  readonly delayKind: DelayKind;
  /** Of messages. */
  readonly lossPercent: number;
  /** People who wait for a seat. Without any the validators of the table cannot change. */
  readonly newcomers: number;
  /** The table allows sealed transactions if it has 4 to 16 seats. Absent in links from before this setting existed. */
  readonly sealing?: true;
  /** If the table allows sealed transactions, it also has an Ethereum chain with the pool of examples/dapp. */
  readonly ethereum?: true;
  /** The seats have people's names. The names are in the genesis, so they change every draw. */
  readonly named?: true;
  /** The table starts with sample payments. */
  readonly payments?: true;
}

export const DELAY_KINDS = ["uniform", "exponential", "log-normal", "pareto"] as const;
export type DelayKind = (typeof DELAY_KINDS)[number];

export const SETTINGS: Settings = {
  seats: 4,
  seed: 1,
  preset: "live",
  delegation: "fair",
  delayMs: 30,
  delayKind: "uniform",
  lossPercent: 0,
  newcomers: 0,
};

export type Command =
  | { readonly type: "inject"; readonly seat: Seat; readonly fault: Fault }
  /** `seat` null: of all seats, and the end of a split. `fault` null: all faults. */
  | { readonly type: "heal"; readonly seat: Seat | null; readonly fault: number | null }
  | SubmitCommand
  | BuyCommand
  | SplitCommand
  | DoubleSpendCommand
  | { readonly type: "restart"; readonly seat: Seat }
  /** The word of a seat's owner for whoever waits first and, with `given`, that seat for them (P31). */
  | { readonly type: "vouch"; readonly seat: Seat; readonly given: Seat | null }
  | { readonly type: "handOver"; readonly seat: Seat }
  /** Leaves idle mode for a while (P14). */
  /** Leaves idle mode. Saved sandbox links contain this name. */
  | { readonly type: "rouse" }
  | { readonly type: "payments"; readonly isOn: boolean }
  /** Changes delay and loss of all links. */
  | ({ readonly type: "network" } & Network);

export interface SubmitCommand {
  readonly type: "submit";
  readonly seat: Seat;
  readonly text: string;
  /** Default: 0. */
  readonly namespace?: number;
  /** Hexadecimal. Default: empty. */
  readonly salt?: string;
  /** The text is submitted in an envelope (P37). */
  readonly sealed?: true;
}

export interface BuyCommand extends PoolOrder {
  readonly type: "buy";
  readonly seat: Seat;
}

/** Cuts one validator off from the others. The liars sign in both halves, until all faults are healed. */
export interface SplitCommand {
  readonly type: "split";
  readonly apart: Seat;
  readonly liars: readonly Seat[];
}

/**
 * Waits until the liar is drawn to propose, and then cuts `apart` off from the other validators. The liar signs in both halves,
 * and proposes one of the texts in each: the second one to `apart`.
 */
export interface DoubleSpendCommand {
  readonly type: "doubleSpend";
  readonly liar: Seat;
  readonly apart: readonly Seat[];
  readonly texts: readonly [string, string];
}

export const isSealable = ({ text, namespace = 0 }: Pick<SubmitCommand, "text" | "namespace">): boolean =>
  text !== "" && namespace < ANSWERS_NAMESPACE;

export type EnvelopeLook = EnvelopeStatus | { readonly type: "not-sealed" };

export type Network = Pick<Settings, "delayMs" | "lossPercent">;

/** A command with its place in the run: after so many events, at that virtual time. Replays apply it there. */
export interface DatedCommand {
  readonly afterEvents: number;
  readonly atMs: number;
  readonly command: Command;
}

/** A reproducible state of a sandbox: run with `settings` and `commands` up to this many events. */
export interface Instant {
  readonly settings: Settings;
  readonly commands: readonly DatedCommand[];
  readonly events: number;
}

/** Whether sample payments are on after these commands. */
export const isPaying = ({ settings, commands }: Pick<Instant, "settings" | "commands">): boolean =>
  commands.reduce(
    (isOn, { command }) => (command.type === "payments" ? command.isOn : isOn),
    settings.payments === true,
  );

export type ToSandbox =
  /** With `heldHeight`, the page also gets the events from shortly before that height, so that it can show its rounds. */
  | { readonly type: "open"; readonly instant: Instant; readonly seat: Seat; readonly heldHeight?: number | undefined }
  /** Gives a fork the seat and the time of its original, which may be between two events. */
  | { readonly type: "align"; readonly seat: Seat; readonly wallMs: number }
  /** Virtual seconds per second; 0 pauses, and gives up the `goal`. */
  | { readonly type: "run"; readonly speed: number }
  | { readonly type: "step"; readonly until: "event" | "round" }
  /** Jumps to the state after this many events, back or ahead. */
  | { readonly type: "seek"; readonly events: number }
  | { readonly type: "command"; readonly id: number; readonly command: Command }
  /** Chooses the seat whose events and view are reported. */
  | { readonly type: "observe"; readonly seat: Seat }
  /** Whether the views of all seats are needed; in a large table copying them costs more than all else together. */
  /** The clock waits while the page does not show the table. */
  | { readonly type: "see"; readonly isSeen: boolean }
  | { readonly type: "survey"; readonly all: boolean }
  /** The page has rendered this many batches, in `tookMs` milliseconds. */
  | { readonly type: "drawn"; readonly batches: number; readonly tookMs: number }
  | { readonly type: "look"; readonly id: number; readonly txId: TxId }
  /** Verifies a block, which the page may have changed. */
  | { readonly type: "check"; readonly id: number; readonly block: BlockDetail }
  | { readonly type: "ask"; readonly id: number; readonly question: Question };

export type FromSandbox =
  /** `snapshot` null: the events go on from the last batch. */
  | {
      readonly type: "batch";
      readonly status: SandboxStatus;
      readonly snapshot: View | null;
      readonly events: readonly TraceEvent[];
    }
  | { readonly type: "response"; readonly id: number; readonly response: NodeResponse }
  /** `submitted`: the result of a `submit` or a `buy`; null for other commands, and if the seat takes no transactions now. */
  | { readonly type: "done"; readonly id: number; readonly submitted: Submitted | null }
  | { readonly type: "looked"; readonly id: number; readonly look: EnvelopeLook }
  | { readonly type: "checked"; readonly id: number; readonly checked: Checked }
  | { readonly type: "failed"; readonly detail: string };

/** The verification of a block, with simulated signatures. */
export interface Checked {
  readonly holds: boolean;
  readonly steps: readonly CheckStep[];
  /** The output of the block's VRF proof, hexadecimal; null unless that step held. */
  readonly beta: string | null;
}

export interface Submitted {
  readonly txId: TxId;
  /** Whether the transaction had been submitted before. */
  readonly duplicate: boolean;
}

export interface SandboxStatus {
  readonly instant: Instant;
  readonly seat: Seat;
  /** The table's wall clock, milliseconds since the Unix epoch. */
  readonly wallMs: number;
  readonly speed: number;
  /** The distant event that the sandbox is computing its way to; null if there is none. */
  readonly goal: number | null;
  /** Virtual seconds per second, as measured; `speed` is what was asked for. */
  readonly pace: number;
  readonly digest: string;
  readonly network: Network;
  /** The view of the observed seat. */
  readonly view: View;
  /** The views of all seats, if asked for by `survey`. */
  readonly views: readonly View[] | null;
  /** As the observed seat sees it; null unless the table has an Ethereum chain. */
  readonly pool: PoolLog | null;
}

/** Greatest mean delay and loss: beyond these no round of any preset succeeds. */
export const DELAY_MS_MAX = 10_000;
export const LOSS_PERCENT_MAX = 90;
/** What one machine can simulate and a page can show. */
export const SANDBOX_SEATS_MAX = 64;
export const NEWCOMERS_MAX = 3;
export const SPEED_MAX = 1_000;
export const SPEED_MIN = 0.001;
