/** Reads a body from an untrusted sender. `arrayBuffer()` and `text()` would read any number of bytes. */
import type { Bytes } from "./bytes";

/** Every runtime has it, but this folder is compiled without their types. */
declare const TextDecoder: new () => { decode(bytes: Uint8Array): string };

interface Stream {
  getReader(): {
    read(): Promise<{ readonly done: true } | { readonly done: false; readonly value: Uint8Array }>;
    cancel(): Promise<void>;
  };
}

export class BodyOverLimit extends RangeError {}

/**
 * @param bytesMax counts the bytes after decompression
 * @throws BodyOverLimit as soon as the body exceeds the limit, and the errors of the stream
 */
export async function boundedBytes(body: Stream | null, bytesMax: number): Promise<Bytes> {
  // One growing buffer, because a list of tiny chunks would take many times the limit.
  let [bytes, length] = [new Uint8Array(), 0];
  if (body === null) return bytes;
  const reader = body.getReader();
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const end = length + part.value.length;
    if (end > bytesMax) {
      // Cancelling a cloned response waits for its clone.
      void reader.cancel().catch(() => undefined);
      throw new BodyOverLimit(`the body exceeds ${bytesMax} bytes`);
    }
    if (end > bytes.length) {
      const larger = new Uint8Array(Math.min(bytesMax, Math.max(end, 2 * bytes.length)));
      larger.set(bytes);
      bytes = larger;
    }
    bytes.set(part.value, length);
    length = end;
  }
  return length === bytes.length ? bytes : bytes.slice(0, length);
}

export const boundedText = async (body: Stream | null, bytesMax: number): Promise<string> =>
  new TextDecoder().decode(await boundedBytes(body, bytesMax));
