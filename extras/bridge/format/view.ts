/** What the two chains tell about a bridge. Addresses and hashes are in lower case. This file imports no code, so every folder may use it. */

import type { BridgeView, Output } from "@/extras/ethereum/settlement/view";
import type { Deposit } from "./deposit";

export type { BridgeView, CertifiedView, SeatView } from "@/extras/ethereum/settlement/view";

/** The portal at one block of the L1. */
export interface PortalReading extends Pick<Output, "l2BlockNumber"> {
  /** Of the newest output; 0 if there is none. */
  readonly outputNumber: number;
  readonly isFrozen: boolean;
  /** The index of the first of `deposits`, which are consecutive. */
  readonly first: number;
  readonly deposits: readonly Deposit[];
}

/** The portal's newest output, at the L1's newest block. */
export interface NewestOutput extends Pick<Output, "number" | "l2BlockNumber" | "outputRoot"> {
  /** Whether the seat's chain has the block that the output describes. Null if the seat lacks the state of that block number. */
  readonly hasBlock: boolean | null;
  /** Set if `hasBlock` is false only because the chain had not reached that block number at the reading. */
  readonly wasAhead?: true;
  /** From the endpoint's last answer, which may be older than this output. */
  readonly status?: { readonly outputNumber: number; readonly executed: number };
}

/** The portal has no output, or is not deployed. */
export const NO_OUTPUT: NewestOutput = { number: 0, l2BlockNumber: 0, outputRoot: "0x00", hasBlock: true };

/** B4: says that the portal has an output that this chain has not made; null if it has none, as far as the seat can tell. */
export function portalConflict({ open, certified }: BridgeView, newest: NewestOutput): string | null {
  const { number, l2BlockNumber, outputRoot, hasBlock } = newest;
  const kept = [...certified, ...(open === null ? [] : [open])].map(({ output }) => output);
  const own = kept.find((output) => output.number === number);
  const isMade = own ? own.outputRoot === outputRoot : number <= (kept.at(-1)?.number ?? 0) && hasBlock !== false;
  return isMade
    ? null
    : `the portal has output ${number}, of Ethereum block ${l2BlockNumber}, which this chain has not made`;
}

/** Where a seat reads the L1. */
export interface L1Endpoint {
  readonly url: string;
  /** How many blocks before the newest one the seat reads; null for the finalized block. */
  readonly depth: number | null;
}

/** The L1 that a web server runs for tables that have no other. */
export const PRACTICE_L1 = { chainId: 900, path: "/api/v1/l1" } as const;

/** A deposit or an output that waits longer than this is stalled. A public L1 finalizes a block within 20 minutes. */
export const stallSeconds = ({ deadlineSeconds }: Pick<BridgeView, "deadlineSeconds">): number =>
  Math.min(1_800, deadlineSeconds / 2);

/** Arbitrum One, Nova and their test networks. The relayer also recognizes other chains with their software. */
export const ARBITRUM_CHAIN_IDS: readonly number[] = [42_161, 42_170, 421_613, 421_614];
export const NOT_ON_ARBITRUM =
  "the bridge cannot run on Arbitrum: its contracts see other block numbers than its JSON-RPC, so no deposit would arrive";
