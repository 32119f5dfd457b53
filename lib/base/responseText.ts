/** The body of a response from an untrusted server. `Response.text()` would read any number of bytes. */

/** Every runtime has it, but this folder is compiled without their types. */
declare const TextDecoder: new () => { decode(bytes?: Uint8Array, options?: { stream: true }): string };

interface Reader {
  read(): Promise<{ readonly done: true } | { readonly done: false; readonly value: Uint8Array }>;
  cancel(): Promise<void>;
}

/**
 * @param bytesMax counts the bytes after decompression
 * @throws RangeError as soon as the body exceeds the limit, and the errors of the connection
 */
export async function responseText(
  { body }: { readonly body: { getReader(): Reader } | null },
  bytesMax: number,
): Promise<string> {
  if (body === null) return "";
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let [text, bytes] = ["", 0];
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    bytes += part.value.length;
    if (bytes > bytesMax) {
      await reader.cancel();
      throw new RangeError(`the answer exceeds ${bytesMax} bytes`);
    }
    text += decoder.decode(part.value, { stream: true });
  }
  return text + decoder.decode();
}
