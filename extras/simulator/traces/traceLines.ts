/** The lines of a trace file, one JSON value each: the run, then its events in order. */

import type { SimConfig } from "@/extras/simulator/world/config";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { TraceEvent } from "@/lib/trace/trace";

/** The version of the format; a reader refuses any other. */
export const TRACE_VERSION = 2;

/** Everything needed to repeat the run. */
export interface TraceHeader {
  readonly type: "run";
  readonly version: typeof TRACE_VERSION;
  readonly seed: number;
  readonly dials: SimConfig;
  /** The IDs of the faults that were disabled in the run. */
  readonly spared: readonly string[];
  /** The digest of the whole run (digest.ts). A replay with the same code gives the same digest on any machine. */
  readonly digest: string;
  /** Version of the validators' rules (lib/trace/rules.ts). */
  readonly rules: number;
}

export type TraceLine =
  | TraceHeader
  | { readonly type: "host"; readonly atMs: number; readonly host: number; readonly event: TraceEvent }
  | { readonly type: "fault"; readonly atMs: number; readonly id: string }
  | { readonly type: "violation"; readonly atMs: number; readonly invariant: string; readonly detail: string };

export interface Recording {
  readonly lines: TraceLine[];
  /** For each host: the sequence number of its last event, and the message that it is handling. */
  readonly hosts: Map<number, Recorded>;
  /** Messages are most of the events, so they can be recorded for just this host. Null records them for all hosts. */
  messagesOf: number | null;
}

export interface Recorded {
  seq: number;
  cause: number | null;
  /** The host's own submissions that are not final yet. */
  readonly followed: Set<TxId>;
}

export const createRecording = (): Recording => ({ lines: [], hosts: new Map(), messagesOf: null });
