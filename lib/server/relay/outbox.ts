/**
 * The packets that wait for one receiver. Each sender has a queue of its own, and the queues take turns, so a flood from one
 * sender does not delay the packets of the others.
 */

/** About what the objects of a waiting packet take. */
export const OVERHEAD_BYTES = 256;
/** Bytes that are handed to the socket at a time. They can no longer be overtaken. */
const WRITING_BYTES_MAX = 8 * 1024;

export interface Outbox<Sender> {
  /** The memory of all packets that have not been written yet. */
  readonly bytes: number;
  /** How many packets have been written. */
  readonly written: number;
  readonly queues: ReadonlyMap<Sender, { readonly bytes: number }>;
  push(sender: Sender, packet: Uint8Array): void;
  /** Discards a sender's queue, and returns its packets. */
  drop(sender: Sender): readonly Uint8Array[];
}

/**
 * @param write calls `done` when the operating system has taken the packet, or when the socket has closed
 * @param onGrowth is told of every change of `bytes`
 */
export function createOutbox<Sender>(
  write: (packet: Uint8Array, done: () => void) => void,
  onGrowth: (bytes: number) => void,
): Outbox<Sender> {
  const queues = new Map<Sender, { bytes: number; packets: Uint8Array[] }>();
  let writingBytes = 0;

  function grow(bytes: number): void {
    outbox.bytes += bytes;
    onGrowth(bytes);
  }

  function flush(): void {
    // A queue that is set again moves to the end of the map, and this loop reaches it again.
    for (const [sender, queue] of queues) {
      if (writingBytes >= WRITING_BYTES_MAX) return;
      const packet = queue.packets.shift() as Uint8Array;
      const bytes = packet.length + OVERHEAD_BYTES;
      queue.bytes -= bytes;
      queues.delete(sender);
      if (queue.packets.length > 0) queues.set(sender, queue);
      writingBytes += bytes;
      write(packet, () => {
        writingBytes -= bytes;
        outbox.written++;
        grow(-bytes);
        flush();
      });
    }
  }

  const outbox = {
    bytes: 0,
    written: 0,
    queues,
    push(sender: Sender, packet: Uint8Array) {
      const queue = queues.get(sender) ?? { bytes: 0, packets: [] };
      queues.set(sender, queue);
      queue.packets.push(packet);
      queue.bytes += packet.length + OVERHEAD_BYTES;
      grow(packet.length + OVERHEAD_BYTES);
      flush();
    },
    drop(sender: Sender) {
      const { bytes = 0, packets = [] } = queues.get(sender) ?? {};
      queues.delete(sender);
      grow(-bytes);
      return packets;
    },
  };
  return outbox;
}
