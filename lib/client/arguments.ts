/** Validates the arguments of calls. Every function throws a RoundtableError with the code `malformed`. */
import { withoutPassword } from "@/lib/base/address";
import { isBytes } from "@/lib/base/bytes";
import { hexIn } from "@/lib/base/pasted";
import { HALF_CHARACTER, hasHalfCharacter } from "@/lib/base/text";
import { SALT_BYTES_MAX, TRANSACTION_VERSION, type Transaction } from "@/lib/protocol/chain/transaction";
import type { CallOptions, Payload, Submission, WatchOptions } from "./options";
import { malformed } from "./refusals";

export const ID_DIGITS = 64;

export const shown = (given: unknown): string => withoutPassword(String(given)).slice(0, 80);

/** Milliseconds; `Infinity` means no limit. */
export function durationOf(given: number, name = "timeoutMs"): number {
  if (typeof given === "number" && !Number.isNaN(given)) return given;
  throw malformed(`got ${name} ${shown(given)} of type ${typeof given}, want a number of milliseconds`);
}

/** An id in any of the spellings in which people copy one. */
export function idOf(given: string): string {
  const digits = typeof given === "string" ? hexIn(given) : null;
  if (digits?.length !== ID_DIGITS) throw malformed(`got id ${shown(given)}, want ${ID_DIGITS} hexadecimal digits`);
  return digits;
}

export const heightOf = (given: number): number => wholeNumber("height", given, 1);

export const namespaceOf = (given: number): number => wholeNumber("namespace", given, 0, 2 ** 32 - 1);

export function watchOf<T extends WatchOptions>(options: T): T & { readonly from: number } {
  if (typeof options.onBlock !== "function")
    throw malformed(`got onBlock of type ${typeof options.onBlock}, want a function`);
  if (options.onError != null && typeof options.onError !== "function")
    throw malformed(`got onError of type ${typeof options.onError}, want a function`);
  signalOf(options);
  return { ...options, from: wholeNumber("from", options.from ?? 1, 1) };
}

/** The signal among a call's options. */
export function signalOf(options: CallOptions | undefined): AbortSignal | undefined {
  if (options instanceof AbortSignal) throw malformed("got an AbortSignal as the options, want { signal }");
  const signal = options?.signal ?? undefined;
  if (signal === undefined || typeof signal.aborted === "boolean") return signal;
  throw malformed(`got signal ${shown(signal)}, want an AbortSignal`);
}

export function wholeNumber(name: string, given: number, min: number, max = Number.MAX_SAFE_INTEGER): number {
  if (Number.isSafeInteger(given) && given >= min && given <= max) return given;
  const written = typeof given === "string" ? JSON.stringify(given) : String(given);
  throw malformed(`got ${name} ${written.slice(0, 40)}, want an integer from ${min} to ${max}`);
}

const encoder = new TextEncoder();

/** @throws RoundtableError `malformed` */
export function transactionOf({ payload, namespace = 0, salt = new Uint8Array(0) }: Submission): Transaction {
  if (typeof payload !== "string" && !isBytes(payload))
    throw malformed(`got a payload of type ${typeof payload}, want a string or a Uint8Array`);
  if (typeof payload === "string" && hasHalfCharacter(payload)) throw malformed(HALF_CHARACTER);
  namespaceOf(namespace);
  if (!isBytes(salt) || salt.length > SALT_BYTES_MAX)
    throw malformed(`got an invalid salt, want a Uint8Array of at most ${SALT_BYTES_MAX} bytes`);
  const bytes = typeof payload === "string" ? encoder.encode(payload) : new Uint8Array(payload);
  return { version: TRANSACTION_VERSION, namespace, salt: new Uint8Array(salt), payload: bytes };
}

export function singleOf(payload: Payload, namespace: number, salt: Uint8Array = new Uint8Array(0)) {
  const tx = transactionOf({ payload, namespace, salt });
  if (tx.payload.length === 0) throw malformed("got an empty payload, want at least 1 byte");
  return tx;
}
