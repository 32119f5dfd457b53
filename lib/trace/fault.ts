/**
 * Faults that can be injected into a validator of this page, as plain data: the page asks for one, the worker injects
 * it (lib/validator/faults), the trace records it. A tab injects faults only into its own validators, and every fault
 * expires.
 */
import { isEvmAddress } from "@/lib/protocol/chain/evmParams";
import type { Height, Round, Seat, TxId } from "@/lib/protocol/chain/ids";

export type Fault =
  /** Neither reads nor votes; its links stay, and the others see silence. */
  | { readonly type: "pause" }
  /**
   * Withholds one of its messages: in the next `rounds` rounds in which its turn comes, or in all of them; from a
   * height on.
   */
  | { readonly type: "withhold"; readonly what: Withheld; readonly rounds: number | null; readonly from?: Height }
  /** Everything it sends is delayed. */
  | { readonly type: "delay"; readonly delayMs: number }
  /** This share of the messages it sends is lost. */
  | { readonly type: "loss"; readonly percent: number }
  /**
   * Exchanges nothing with these seats: one seat is a cut link, several are the other side of a partition. With
   * `observers` also nothing with observers, which would otherwise relay between the sides.
   */
  | { readonly type: "cut"; readonly seats: readonly Seat[]; readonly observers?: boolean }
  /**
   * When every seat has this fault, only the seat `to` learns that a block with one of its own transactions is attested. That seat
   * spreads neither its transactions nor the votes of others. The others attest such a block to that seat alone.
   */
  | { readonly type: "funnel"; readonly to: Seat }
  /**
   * Dishonest behaviour, which only practice validators and those of a devnet may have. Some lies need a false signature, or a second one in a
   * slot. With `namespace`, `censor` omits that namespace instead of the transactions of other validators. With
   * `address` too, it omits only the Ethereum transactions there that name this address.
   */
  | { readonly type: "lie"; readonly how: Lie; readonly namespace?: number; readonly address?: string };

export const WITHHELD = ["commitment", "proposal", "attestation", "finality"] as const;
export type Withheld = (typeof WITHHELD)[number];

export const LIES = [
  "equivocate proposal",
  "equivocate attestation",
  "forged VRF",
  "timestamps",
  "front-run",
  "censor",
  "propose late",
] as const;
export type Lie = (typeof LIES)[number];

export interface ActiveFault {
  /** Ascending from 1 while its worker runs. */
  readonly id: number;
  /** The seat that has the fault. */
  readonly seat: Seat;
  readonly fault: Fault;
  /** Milliseconds since the Unix epoch. */
  readonly sinceMs: number;
  readonly untilMs: number;
}

export type FaultFact =
  | ({ readonly type: "fault" } & ActiveFault)
  | { readonly type: "healed"; readonly id: number; readonly seat: Seat; readonly why: HealedWhy };

/** Healed by somebody, expired, or its rounds are over. */
export type HealedWhy = "asked" | "expired" | "done";

/** The last round in which a fault with a limited number of rounds took effect. */
export interface Struck {
  readonly height: Height;
  readonly round: Round;
}

/** Holds back the messages that send or announce transactions. Only a devnet's gateway has one. */
export interface Delay {
  isActive(): boolean;
  /** @param route the message's type and its recipients */
  hold(route: string, ids: readonly TxId[], send: () => void): void;
}

/** A fault that nobody heals expires after this time. */
export const FAULT_MS_MAX = 300_000;
/** Active faults at once. */
export const FAULTS_MAX = 32;
/** A longer delay looks like silence, for which there is another fault. */
const DELAY_MS_MAX = 30_000;

/** What is wrong with a fault that somebody asks for, of the form "got X, want Y"; undefined if nothing is. */
export function validateFault(fault: Fault, seat: Seat, n: number): string | undefined {
  switch (fault.type) {
    case "pause":
      return undefined;
    case "withhold":
      if (!WITHHELD.includes(fault.what)) return `got ${fault.what}, want one of ${WITHHELD.join(", ")}`;
      return fault.rounds === null || isWithin(fault.rounds, 1, 1_000)
        ? undefined
        : `got ${fault.rounds} rounds, want 1 to 1000`;
    case "delay":
      return isWithin(fault.delayMs, 1, DELAY_MS_MAX)
        ? undefined
        : `got a delay of ${fault.delayMs} ms, want 1 to ${DELAY_MS_MAX}`;
    case "loss":
      return isWithin(fault.percent, 1, 100) ? undefined : `got ${fault.percent} % loss, want 1 to 100`;
    case "cut":
      return fault.seats.length > 0 && fault.seats.every((other) => isWithin(other, 0, n - 1) && other !== seat)
        ? undefined
        : `got seats ${fault.seats.join(", ")}, want others from 0 to ${n - 1}`;
    case "funnel":
      return isWithin(fault.to, 0, n - 1) ? undefined : `got seat ${fault.to}, want one from 0 to ${n - 1}`;
    case "lie":
      if (!LIES.includes(fault.how)) return `got ${fault.how}, want one of ${LIES.join(", ")}`;
      if (fault.address !== undefined && (fault.namespace === undefined || !isEvmAddress(fault.address)))
        return "got an address to censor, want a namespace with it, and 0x and 40 lower-case hex digits";
      return fault.namespace === undefined || (fault.how === "censor" && isWithin(fault.namespace, 0, 2 ** 32 - 1))
        ? undefined
        : `got ${fault.how} with namespace ${fault.namespace}, want censor with 0 to ${2 ** 32 - 1}`;
    default:
      return "got an unknown fault, want pause, withhold, delay, loss, cut, funnel or lie";
  }
}

const isWithin = (value: number, min: number, max: number): boolean =>
  Number.isInteger(value) && value >= min && value <= max;
