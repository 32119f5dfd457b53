/**
 * Sends and receives messages over one channel; drives outbox.ts and inbox.ts. It fills the channel's buffer up to
 * BUFFER_HIGH_BYTES only, so that an urgent message overtakes those still queued here, and it detects a neighbour that
 * stopped reading. Timeouts are checked in `tick`.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { LinkDownReason } from "@/lib/network/meshPort";
import { BUFFER_HIGH_BYTES, borrowFrame, type Frame } from "./frames";
import { accept, consume, createInbox, heldBytes, isAbandoned } from "./inbox";
import { LANES, type Lane } from "./lanes";
import { createOutbox, credit, nextFrame, push, stalledLane } from "./outbox";
import type { Link, World } from "./ports";

/**
 * The link is closed when messages wait and the neighbour has read nothing for this long. This is no fault (no ban).
 */
export const STALLED_MS = 10_000;

export interface Mux {
  /** Returns false if the lane's queue is full. `bytes` must not change afterwards. */
  send(lane: Lane, bytes: Uint8Array): boolean;
  receive(frame: Extract<Frame, { type: "start" | "next" | "credit" }>, nowMs?: number): void;
  /** This side has processed `bytes` of received messages: the sender may send as many more. */
  consumed(lane: Lane, bytes: number): void;
  /** Sends queued frames until the channel's buffer is full. */
  pump(): void;
  tick(): void;
  readonly queuedBytes: number;
  readonly heldBytes: number;
  readonly dropped: number;
}

export interface MuxEvents {
  message(lane: Lane, bytes: Bytes): void;
  /** The link must be closed; nothing may be sent or received afterwards. */
  broken(reason: LinkDownReason): void;
}

export function createMux(
  link: Pick<Link, "send" | "bufferedBytes">,
  world: Pick<World, "nowMs">,
  events: MuxEvents,
): Mux {
  const outbox = createOutbox();
  const inbox = createInbox();
  let sentAtMs = world.nowMs();
  let dropped = 0;
  const error = (detail: string): void => events.broken({ code: "fault", detail });

  function pump(nowMs = world.nowMs()): void {
    while (outbox.waitingBytes > 0 && link.bufferedBytes < BUFFER_HIGH_BYTES) {
      const frame = nextFrame(outbox, nowMs);
      if (frame === undefined) return;
      sentAtMs = nowMs;
      link.send(borrowFrame(frame));
    }
  }

  return {
    send(lane, bytes) {
      const nowMs = world.nowMs();
      const hasRoom = push(outbox, lane, bytes, nowMs);
      if (hasRoom) pump(nowMs);
      else if (LANES[lane].whenFull === "disconnect") events.broken(overflow(lane));
      else dropped++;
      return hasRoom;
    },
    receive(frame, nowMs = world.nowMs()) {
      if (frame.type === "credit") {
        if (credit(outbox, frame.lane, frame.bytes, nowMs)) pump(nowMs);
        else
          error(
            `got credit for ${frame.bytes} bytes of ${frame.lane}, which is more than was sent or below the minimum`,
          );
        return;
      }
      const accepted = accept(inbox, frame, nowMs);
      if (!accepted.ok) error(accepted.error);
      else if (accepted.value !== null) events.message(accepted.value.lane, accepted.value.bytes);
    },
    consumed(lane, bytes) {
      const frame = consume(inbox, lane, bytes);
      if (frame !== undefined) link.send(borrowFrame(frame));
    },
    pump: () => pump(),
    tick() {
      pump();
      const nowMs = world.nowMs();
      const lane = stalledLane(outbox, nowMs, STALLED_MS);
      const isFull = link.bufferedBytes >= BUFFER_HIGH_BYTES && outbox.waitingBytes > 0;
      if (isFull && nowMs - sentAtMs >= STALLED_MS) events.broken(slow("the data channel stopped accepting data"));
      else if (lane !== undefined) events.broken(slow(`the peer granted no flow-control credit for ${lane}`));
      else if (isAbandoned(inbox, nowMs)) events.broken(slow("the peer started a message and did not continue it"));
    },
    get queuedBytes() {
      return outbox.waitingBytes;
    },
    get heldBytes() {
      return heldBytes(inbox);
    },
    get dropped() {
      return dropped;
    },
  };
}

const slow = (detail: string): LinkDownReason => ({ code: "slow", detail });

const overflow = (lane: Lane): LinkDownReason => ({
  code: "overflow",
  detail: `the send queue of ${lane} is full (${LANES[lane].queueBytesMax} bytes or ${LANES[lane].queueMessagesMax} messages)`,
});
