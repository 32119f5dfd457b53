/** The JSON in which peers pass presences, dial messages and greetings to each other. */

import type { Bytes } from "@/lib/base/bytes";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";

export const encodeSignal = (signal: object): Bytes => new TextEncoder().encode(JSON.stringify(signal));

/** An empty object if the bytes are not a JSON object. */
export function jsonObject(bytes: Bytes): { readonly [field in "presence" | "envelope" | "networkId"]?: unknown } {
  try {
    const value = boundedJson(new TextDecoder("utf-8", { fatal: true }).decode(bytes), JSON_LIMITS.request);
    return typeof value === "object" && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}
