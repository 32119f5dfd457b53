/**
 * The packets that have been read from one sender, and wait for its turn. One read can contain thousands of tiny packets, whose
 * objects would take many times their size. So all packets after the first are copied into pages, each behind its length.
 */
import { OVERHEAD_BYTES } from "./outbox";

/** A larger packet gets a page of its own. */
const PAGE_BYTES = 4 * 1024;
const LENGTH_BYTES = 2;

export interface Inbox {
  readonly first: Buffer | undefined;
  /** The memory of all packets. */
  readonly bytes: number;
  push(packet: Buffer): void;
  /** Removes the first packet. */
  shift(): void;
  clear(): void;
}

/** @param onGrowth is told of every change of `bytes` */
export function createInbox(onGrowth: (bytes: number) => void): Inbox {
  const pages: { readonly buffer: Buffer; start: number; end: number }[] = [];

  function grow(bytes: number): void {
    inbox.bytes += bytes;
    onGrowth(bytes);
  }

  function setFirst(packet: Buffer | undefined): void {
    grow(memoryOf(packet) - memoryOf(inbox.first));
    inbox.first = packet;
  }

  const inbox = {
    first: undefined as Buffer | undefined,
    bytes: 0,
    push(packet: Buffer): void {
      if (inbox.first === undefined) return setFirst(packet);
      const bytes = LENGTH_BYTES + packet.length;
      let page = pages.at(-1);
      if (page === undefined || page.end + bytes > page.buffer.length) {
        page = { buffer: Buffer.allocUnsafeSlow(Math.max(PAGE_BYTES, bytes)), start: 0, end: 0 };
        pages.push(page);
        grow(memoryOf(page.buffer));
      }
      page.buffer.set(packet, page.buffer.writeUInt16BE(packet.length, page.end));
      page.end += bytes;
    },
    shift(): void {
      const [page] = pages;
      if (page === undefined) return setFirst(undefined);
      const start = page.start + LENGTH_BYTES;
      page.start = start + page.buffer.readUInt16BE(page.start);
      setFirst(page.buffer.subarray(start, page.start));
      if (page.start === page.end) grow(-memoryOf(pages.shift()?.buffer));
    },
    clear(): void {
      pages.length = 0;
      inbox.first = undefined;
      grow(-inbox.bytes);
    },
  };
  return inbox;
}

const memoryOf = (buffer: Buffer | undefined): number => (buffer === undefined ? 0 : buffer.length + OVERHEAD_BYTES);
