/** A site's uplink: limits the rate at which all its connections together send. It queues packets, and never drops one. */

/** Queues bytes of one connection. `null` ends the connection after the bytes before it. */
export type Send = (bytes: Uint8Array | null) => void;

/** Opens a connection, whose packets go to `deliver` in order. */
export type Uplink = (deliver: Send) => Send;

const PACKET_BYTES = 1_400;
const TICK_MS = 2;
/** The uplink makes up for a timer that is late by this much, so that a busy machine does not lower its rate. */
const BURST_MS = 20;

/** The connections take turns, one packet each, as competing TCP connections roughly do. */
export function createUplink(megabitsPerSecond: number): Uplink {
  const bytesPerMs = 125 * megabitsPerSecond;
  const waiting = new Set<{ readonly packets: (Uint8Array | null)[]; readonly deliver: Send }>();
  let freeAtMs = Number.NEGATIVE_INFINITY;
  function drain(): void {
    for (const flow of waiting) {
      const nowMs = performance.now();
      if (freeAtMs > nowMs) return void setTimeout(drain, TICK_MS).unref();
      const packet = flow.packets.shift() ?? null;
      freeAtMs = Math.max(freeAtMs, nowMs - BURST_MS) + (packet?.length ?? 0) / bytesPerMs;
      flow.deliver(packet);
      waiting.delete(flow);
      if (flow.packets.length > 0) waiting.add(flow);
    }
  }
  return (deliver) => {
    const packets: (Uint8Array | null)[] = [];
    const flow = { packets, deliver };
    return (bytes) => {
      if (bytes === null) packets.push(null);
      else for (let at = 0; at < bytes.length; at += PACKET_BYTES) packets.push(bytes.subarray(at, at + PACKET_BYTES));
      const wasIdle = waiting.size === 0;
      if (packets.length > 0) waiting.add(flow);
      if (wasIdle) drain();
    };
  };
}
