/** Decodes the WebAssembly modules that the sources embed. It does not validate its input. */
import { nodeBuffer } from "./builtins";
import type { Bytes } from "./bytes";

declare function atob(text: string): string;

export function fromBase64(base64: string): Bytes {
  if (nodeBuffer !== undefined) return new Uint8Array(nodeBuffer.Buffer.from(base64, "base64"));
  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}
