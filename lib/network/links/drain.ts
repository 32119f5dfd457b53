/** Knows how full a channel's send buffer is, and reports when it has drained. */
import type { DataChannel } from "@/lib/network/meshPort";
import { BUFFER_LOW_BYTES } from "./frames";

/** @roamhq/wrtc has no `bufferedamountlow` event: there a full buffer is polled at this interval. */
const BUFFER_POLL_MS = 5;

/** Runs later, once. */
export type After = (delayMs: number, run: () => void) => void;

export interface SendBuffer {
  /**
   * At least as much as waits in the channel, and exactly that above BUFFER_LOW_BYTES. In @roamhq/wrtc it takes a sixth
   * of a `send` to ask the channel, which a table of many seats would do for each small message.
   */
  readonly bytes: number;
  /** To be called after every `send`. */
  sent(bytes: number): void;
}

/** Calls `drained` each time the buffer falls to BUFFER_LOW_BYTES, until `isEnded`. */
export function watchBuffer(
  channel: DataChannel,
  after: After,
  isEnded: () => boolean,
  drained: () => void,
): SendBuffer {
  const hasEvent = typeof channel.bufferedAmountLowThreshold === "number";
  let bytesMax = 0;
  let isPolling = false;

  function bytesNow(): number {
    if (bytesMax > BUFFER_LOW_BYTES) bytesMax = channel.bufferedAmount;
    return bytesMax;
  }

  function poll(): void {
    if (isPolling || isEnded() || bytesNow() <= BUFFER_LOW_BYTES) return;
    isPolling = true;
    after(BUFFER_POLL_MS, () => {
      isPolling = false;
      if (isEnded()) return;
      if (bytesNow() <= BUFFER_LOW_BYTES) drained();
      else poll();
    });
  }

  if (hasEvent) {
    channel.bufferedAmountLowThreshold = BUFFER_LOW_BYTES;
    channel.addEventListener("bufferedamountlow", () => {
      if (!isEnded()) drained();
    });
  }
  return {
    get bytes() {
      return bytesNow();
    },
    sent(bytes) {
      bytesMax += bytes;
      if (!hasEvent) poll();
    },
  };
}
