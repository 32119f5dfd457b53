/** The JSON in which peers pass presences, dial messages and greetings to each other. */
import type { Bytes } from "@/lib/base/bytes";

export const encodeSignal = (signal: object): Bytes => new TextEncoder().encode(JSON.stringify(signal));

/** An empty object if the bytes are not a JSON object. */
export function jsonObject(bytes: Bytes): { readonly [field in "presence" | "envelope" | "networkId"]?: unknown } {
  try {
    const value: unknown = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
    return typeof value === "object" && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}
