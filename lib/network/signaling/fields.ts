/**
 * Zod schemas of the fields in signaling messages; every size is bounded. Bytes travel as lower-case hexadecimal.
 * Genesis and signed genesis travel in their canonical encoding, so that the bytes that are read are the bytes that were
 * signed. `parse` validates untrusted input and never throws.
 */
import * as z from "zod/mini";
import type { Brand } from "@/lib/base/brand";
import { type Bytes, fromHex, isHex, toHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { type Codec, mapped, type Part, u8 } from "@/lib/protocol/chain/codec";
import { type Genesis, genesisCodec } from "@/lib/protocol/chain/genesis";
import type { NetworkId, PublicKey } from "@/lib/protocol/chain/ids";
import { ROOM_CODE, tidyName, validateRecordedName } from "@/lib/protocol/chain/names";
import { type SignedGenesis, signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { type Refusal, refuse } from "./problem";

// A strict content security policy forbids the code that zod would otherwise compile at run time.
z.config({ jitless: true });

/** A tab's Ed25519 public key in hexadecimal; every page load makes a new one. */
export type SessionId = Brand<string, "SessionId">;
/** 128 random bits in hexadecimal, known to one browser and the server only: a secret that authorizes its sessions. */
export type StreamId = Brand<string, "StreamId">;
/** A 64-byte Ed25519 signature in hexadecimal. */
export type SignatureHex = Brand<string, "SignatureHex">;
export type RoomCode = string;

/** Seats of a room: as many as a table may have (P1). */
export const ROOM_SEATS_MAX = SEATS_MAX;
/** Sessions without a seat in one room. */
export const ROOM_OBSERVERS_MAX = 48;
/** Sessions in the largest room. One snapshot of all their presences has about 110 KB. */
export const ROOM_SESSIONS_MAX = ROOM_SEATS_MAX + ROOM_OBSERVERS_MAX;
/** Sessions of one browser, that is its tabs and practice validators, at all rooms together. */
export const STREAM_SESSIONS_MAX = 64;

/** A record of 64 seats with the longest names has 26 KB; in hexadecimal it fits the body of a request. */
const RECORD_BYTES_MAX = 28 * 1_024;

const hex = <T extends string>(bytes: number) =>
  z.custom<T>((value) => typeof value === "string" && isHex(value, bytes), {
    error: ({ input }) => `got ${quoted(input)}, want ${bytes} bytes in lower-case hexadecimal`,
  });

export const sessionField = hex<SessionId>(32);
export const streamField = hex<StreamId>(16);
export const connectionField = hex<string>(16);
export const starterField = hex<string>(16);
export const keyField = hex<PublicKey>(32);
export const networkField = hex<NetworkId>(32);
export const signatureField = hex<SignatureHex>(64);

export const countField = z.int().check(z.minimum(0));
export const attemptField = z.int().check(z.minimum(0), z.maximum(0xffff_ffff));
export const seatField = z.int().check(z.minimum(0), z.maximum(ROOM_SEATS_MAX - 1));

export const roomField = z.custom<RoomCode>((value) => typeof value === "string" && ROOM_CODE.test(value), {
  error: ({ input }) => `got ${quoted(input)}, want 8 characters of Crockford base32`,
});

export const nameField = z.custom<string>(
  (value) => typeof value === "string" && validateRecordedName(value) === undefined,
  {
    error: ({ input }) =>
      typeof input === "string" ? (validateRecordedName(input) ?? "") : `got ${quoted(input)}, want a name`,
  },
);

/**
 * A name as somebody typed it, normalized to the form that is signed. One without visible characters counts as absent.
 */
export const givenNameField = z.pipe(
  z.transform((given: unknown) => (typeof given === "string" ? tidyName(given) || undefined : given)),
  z.optional(nameField),
);

/** Well-formed text of at most `max` bytes in UTF-8: half a surrogate pair would have no bytes to sign. */
export const textField = (max: number) =>
  z.string().check(
    z.maxLength(max),
    z.refine(
      (text) => !/\p{Cs}/u.test(text) && utf8Bytes(text) <= max,
      `want at most ${max} bytes of well-formed text`,
    ),
  );

export const genesisField = canonical<Genesis>(genesisCodec);
export const recordField = canonical<SignedGenesis>(signedGenesisCodec);

/** Converts between a value and the hexadecimal of its canonical encoding. */
function canonical<T>(codec: Codec<T>) {
  return z.codec(z.string().check(z.maxLength(2 * RECORD_BYTES_MAX)), z.custom<T>(), {
    encode: (value) => toHex(codec.encode(value)),
    decode(text, context) {
      const decoded = isHex(text, text.length / 2) ? codec.decode(fromHex(text)) : undefined;
      if (decoded?.ok) return decoded.value;
      const message = decoded === undefined ? "want lower-case hexadecimal" : decoded.error.detail;
      context.issues.push({ code: "custom", message, input: text });
      return z.NEVER;
    },
  });
}

/** Validates untrusted input. The refusal names the first fault and its path. */
export function parse<S extends z.core.$ZodType>(schema: S, input: unknown): Result<z.core.output<S>, Refusal> {
  const parsed = z.safeParse(schema, input);
  if (parsed.success) return ok(parsed.data);
  const issue = parsed.error.issues[0];
  const place = ["body", ...(issue?.path ?? [])].map(String).join(".");
  return err(refuse("malformed", `${place}: ${issue === undefined ? "unreadable" : phrase(issue)}`));
}

function phrase(issue: z.core.$ZodIssue): string {
  if (issue.code === "custom") return issue.message;
  if (issue.code === "unrecognized_keys") return `got ${quoted(issue.keys[0])}, want no such field`;
  if (issue.code === "invalid_type") return `want ${issue.expected}`;
  if (issue.code === "invalid_value") return `want one of ${issue.values.map(String).join(", ")}`;
  if (issue.code === "invalid_union") return "want one of the types that this field allows";
  if (issue.code === "too_big") return `want at most ${issue.maximum}`;
  if (issue.code === "too_small") return `want at least ${issue.minimum}`;
  return issue.message;
}

/** The input, shortened to be quoted in a refusal. */
function quoted(input: unknown): string {
  if (typeof input === "string") return JSON.stringify(input.slice(0, 40));
  return input === null ? "null" : Array.isArray(input) ? "a list" : `a ${typeof input}`;
}

const encoder = new TextEncoder();
const utf8Bytes = (text: string): number => encoder.encode(text).length;

/** Encodes one of a few words as one byte, in signed messages. */
export const choicePart = <T extends string>(words: readonly T[]): Part<T> =>
  mapped(
    u8,
    (tag) => {
      const word = words[tag];
      if (word === undefined) throw new RangeError(`got ${tag}, want 0 to ${words.length - 1}`);
      return word;
    },
    (word: T) => words.indexOf(word),
  );

export const bytesOf = (signature: SignatureHex): Bytes => fromHex(signature);
