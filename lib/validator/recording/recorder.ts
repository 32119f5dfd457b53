/**
 * Records a snapshot of the validator's state and the inputs and effects after it, so that replay.ts can repeat and
 * compare them. The cost is one array push per input and an occasional snapshot. Digests are computed only on export.
 */
import type { PeerId } from "@/lib/base/peer";
import type { Instant } from "@/lib/protocol/consensus/input";
import { poolSize } from "@/lib/protocol/mempool/pool";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { handle } from "@/lib/validator/machine/validator";

export interface Step {
  /** The sequence number of the last trace event before this step. */
  readonly seq: number;
  readonly now: Instant;
  readonly input: NodeInput | Unadmitted;
  readonly effects: readonly NodeEffect[];
}

/**
 * A message that admit.ts did not deliver but that changed the state: a hello, or a message buffered for the next
 * height.
 */
export interface Unadmitted {
  readonly type: "door";
  readonly from: PeerId;
  readonly message: WireMessage;
}

export interface Recording {
  /** The state before the first step. */
  readonly state: NodeState;
  readonly steps: readonly Step[];
}

export interface Recorder {
  /** Call before each input, because a snapshot may be due. */
  before(node: NodeState): void;
  after(now: Instant, input: NodeInput, effects: readonly NodeEffect[]): void;
  /** Call after admit.ts has changed the state by a message: see {@link Unadmitted}. */
  unadmitted(from: PeerId, message: WireMessage, now: Instant): void;
  /**
   * Call before the trace reports a halt (P24). If nothing is recorded, as under load or after a restart, the recording becomes
   * the one step that halts, so that a replay still verifies both certificates.
   */
  halted(node: NodeState, now: Instant): void;
  /** Discards the recording. Call after a restart, which creates a new state. */
  renew(): void;
  /** The message behind this trace event; null if the event is not a message, or the message is no longer kept. */
  messageOf(seq: number): WireMessage | null;
  /** The most recent steps, from a few hundred to a few thousand; null if nothing is recorded. */
  recording(): Recording | null;
}

/** The number of steps between two snapshots. A recording covers one to two intervals, which is a few dozen rounds. */
export const STEPS_MAX = 2_000;
/**
 * Recording stops while the mempool is larger than this. Browsers give hidden tabs little CPU time, and under load
 * recording would take a third of it.
 */
const POOL_MAX = 512;
/** Recording stops while more submissions than this wait in the admission queue, because each snapshot would copy them. */
const WAITING_MAX = 2_000;
/**
 * Recording stops while this many block ranges are waiting. The state then holds thousands of blocks, and snapshots
 * would copy them every second.
 */
const RANGES_MIN = 2;
/**
 * Recording resumes once the mempool has been small for this long. Hidden tabs submit in bursts once a second, and a
 * snapshot taken between two bursts would be discarded at the next.
 */
const CALM_MS = 5_000;
/** The memory limit for the messages recorded since a snapshot. When it is reached, a new snapshot is taken. */
const HELD_BYTES_MAX = 8 * 1024 * 1024;

interface Part {
  readonly state: NodeState;
  readonly steps: Step[];
  /** The estimated memory of the messages in this part. */
  heldBytes: number;
}

/**
 * @param seq the number of the trace's last event
 * @param isRacing recording stops meanwhile, because the garbage collector would have to copy every recorded message
 */
export function createRecorder(seq: () => number, isRacing = (): boolean => false): Recorder {
  /** The part being recorded, and the completed part before it. */
  let current: Part | null = null;
  let before: Part | null = null;
  /** When the last input was handled, and when the pool was last too large, on the monotonic clock. */
  let lastMs = 0;
  let busyMs = Number.NEGATIVE_INFINITY;
  const isFull = ({ steps, heldBytes }: Part): boolean => steps.length >= STEPS_MAX || heldBytes >= HELD_BYTES_MAX;
  function keep(now: Instant, input: Step["input"], effects: readonly NodeEffect[]): void {
    lastMs = now.monotonicMs;
    if (current === null) return;
    current.steps.push({ seq: seq(), now, input, effects });
    current.heldBytes += heldBytesOf(input);
  }
  return {
    before(node) {
      const hasOutline = node.catchUp.applying?.skipped != null || node.finalized.writing?.skipped != null;
      const isLoaded = poolSize(node.pool) > POOL_MAX || node.admission.own.txs > WAITING_MAX;
      if (isLoaded || isRacing() || node.sync.ranges.size >= RANGES_MIN || hasOutline) {
        busyMs = lastMs;
        [before, current] = [null, null];
      }
      if ((current !== null && !isFull(current)) || lastMs - busyMs < CALM_MS) return;
      before = current;
      current = { state: structuredClone(node), steps: [], heldBytes: 0 };
    },
    after: keep,
    unadmitted: (from, message, now) => keep(now, { type: "door", from, message }, []),
    halted(node, now) {
      if (current !== null) return;
      const input = { type: "written", purpose: { type: "fork" }, slot: null } as const;
      current = { state: structuredClone(node), steps: [], heldBytes: 0 };
      keep(now, input, handle(node, input, now));
    },
    renew() {
      [before, current] = [null, null];
    },
    messageOf(seq) {
      const steps = [...(before?.steps ?? []), ...(current?.steps ?? [])];
      const step = steps.find((it) => it.seq === seq && it.input.type === "message");
      return step?.input.type === "message" ? step.input.message : null;
    },
    recording() {
      if (current === null) return null;
      const [first, ...rest] = before === null ? [current] : [before, current];
      const steps = [first, ...rest].flatMap((part) => part.steps);
      // If the very first step failed, there is nothing to replay.
      return steps.length === 0 ? null : { state: first.state, steps };
    },
  };
}

/** Estimates the memory of a step by its input. The effects are small, or share memory with the input or the state. */
function heldBytesOf(input: Step["input"]): number {
  if (input.type === "submit") return weightOf(input.txs);
  if (input.type === "history") return weightOf(input.input);
  return input.type === "message" || input.type === "door" ? weightOf(input.message) : 0;
}

/** The estimated overhead of an object: its header and the reference to it. */
const OBJECT_BYTES = 32;
const VIEW_BYTES = 160;

/** Roughly the bytes that a plain value takes in memory. */
function weightOf(value: unknown): number {
  if (typeof value === "string") return OBJECT_BYTES + value.length;
  if (typeof value !== "object" || value === null) return 8;
  if (ArrayBuffer.isView(value)) return VIEW_BYTES + value.byteLength;
  let bytes = OBJECT_BYTES;
  for (const part of Object.values(value)) bytes += weightOf(part);
  return bytes;
}
