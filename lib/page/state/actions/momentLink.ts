/**
 * Links to a shared moment. The page compresses and encrypts the moment, and the server stores only the ciphertext. The
 * key is in the URL fragment, which browsers do not send to the server.
 */
import { boundedBytes, boundedText } from "@/lib/base/boundedBody";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { messageOf } from "@/lib/base/messageOf";
import { momentKeyIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import { parse } from "@/lib/network/signaling/fields";
import { MOMENT_BYTES_MAX, type SharedMoment, sharedMomentSchema } from "@/lib/network/signaling/moment";
import { problemSchema } from "@/lib/network/signaling/problem";
import { AES_KEY_BYTES, decryptOnce, encryptOnce } from "@/lib/protocol/crypto/aesGcm";
import { MOMENT_MS } from "@/lib/trace/moment";
import type { Moment } from "./moment";

export interface MomentLink {
  /** Without the origin. */
  readonly path: string;
  /** When the server deletes the moment, in milliseconds since the Unix epoch. */
  readonly untilMs: number;
}

/** If a moment is too large, shorter time spans are tried, down to one second. */
const SPANS_MS = [MOMENT_MS, MOMENT_MS / 2, MOMENT_MS / 5, 1_000];
const REQUEST_MS = 30_000;

/** The browser APIs that are needed to create and open links. */
export const momentPlatform = (page: Window & typeof globalThis): MomentPlatform => ({
  fetch: (...asked) => page.fetch(...asked),
  subtle: page.isSecureContext ? page.crypto.subtle : undefined,
});

export interface MomentPlatform {
  readonly fetch: typeof globalThis.fetch;
  /** Undefined over plain http. */
  readonly subtle: SubtleCrypto | undefined;
}

/** Encrypts the moment and uploads it to the server. */
export async function shareMoment(
  platform: MomentPlatform,
  moment: Pick<Moment, "read">,
): Promise<Result<MomentLink, MomentError>> {
  const key = crypto.getRandomValues(new Uint8Array(AES_KEY_BYTES));
  for (const spanMs of SPANS_MS) {
    const text = await moment.read(spanMs);
    if (text === null) return err(momentError("gone", "got an event that is no longer in the history"));
    const packed = await compress(text);
    // Encryption adds 16 bytes.
    if (packed.length > MOMENT_BYTES_MAX - 16) continue;
    const stored = await store(platform.fetch, await encryptOnce(platform.subtle, key, packed));
    if (!stored.ok) return stored;
    const { id, untilMs } = stored.value;
    return ok({ path: `/m/${id}#${toHex(key)}`, untilMs });
  }
  return err(momentError("too-large", "got no excerpt that fits into a link"));
}

async function store(fetch: typeof globalThis.fetch, body: Bytes): Promise<Result<SharedMoment, MomentError>> {
  try {
    const response = await fetch("/api/moments", {
      method: "POST",
      headers: { "content-type": "application/octet-stream" },
      body,
      signal: AbortSignal.timeout(REQUEST_MS),
    });
    const reply: unknown = await response.json();
    if (response.ok) {
      const shared = parse(sharedMomentSchema, reply);
      return shared.ok ? ok(shared.value) : err(unreachable(shared.error.detail));
    }
    const problem = parse(problemSchema, reply);
    return err(
      problem.ok ? momentError(problem.value.code, problem.value.detail) : unreachable(`got status ${response.status}`),
    );
  } catch (cause) {
    return err(unreachable(messageOf(cause)));
  }
}

/** @param hash the part of the link from `#` on @returns the text of a trace file */
export async function openMoment(
  { fetch, subtle }: MomentPlatform,
  id: string,
  hash: string,
): Promise<Result<string, MomentError>> {
  const key = momentKeyIn(hash);
  if (key === null) return err(momentError("wrong-key", `got ${hash.length} characters that are not a valid key`));
  try {
    const response = await fetch(`/api/moments/${encodeURIComponent(id)}`, { signal: AbortSignal.timeout(REQUEST_MS) });
    if (!response.ok) {
      const problem = parse(problemSchema, await response.json());
      return err(
        problem.ok
          ? momentError(problem.value.code, problem.value.detail)
          : unreachable(`got status ${response.status}`),
      );
    }
    const packed = await decryptOnce(subtle, fromHex(key), new Uint8Array(await response.arrayBuffer()));
    if (packed === null) return err(momentError("wrong-key", "got another moment's key"));
    return ok(await decompress(packed));
  } catch (cause) {
    return err(unreachable(messageOf(cause)));
  }
}

const unreachable = (detail: string): MomentError => momentError("unreachable", detail);

/** Why a moment could not be stored or opened, with the text that the page shows. */
export interface MomentError {
  readonly code: string;
  readonly detail: string;
  readonly title: string;
  readonly text: string;
}

const AS_FILE = "Save it as a file instead, which opens the same way.";
const WORDS: Readonly<Record<string, readonly [title: string, text: string]>> = {
  "too-large": ["This moment is too large for a link", AS_FILE],
  gone: ["This browser no longer has the moment", "The browser keeps only the newest events."],
  "server-full": ["The server has no space for more moments", AS_FILE],
  "not-stored": ["The server could not store this moment", AS_FILE],
  "rate-limited": ["Too many moments were shared from this address", `Try again later. ${AS_FILE}`],
  unreachable: ["The server cannot be reached", "Try again in a moment, or save it as a file, which needs no server."],
  "unknown-moment": [
    "This moment is no longer available",
    "The server keeps a moment for 30 days, or less if it runs out of space. The sender may still have it as a file.",
  ],
  "wrong-key": [
    "This link is not complete",
    "The part after the # is the key to the moment, and it is missing or damaged. Copy the whole link.",
  ],
};

function momentError(code: string, detail: string): MomentError {
  const [title, text] = WORDS[code] ?? ["The server refused it", AS_FILE];
  return { code, detail, title, text };
}

const FORMAT = "gzip";
/** Limit on the decompressed size of a moment. Compressed data can expand a thousandfold. */
const TEXT_BYTES_MAX = 64 * 1024 * 1024;

const compress = (text: string): Promise<Bytes> =>
  boundedBytes(new Blob([text]).stream().pipeThrough(new CompressionStream(FORMAT)), Number.POSITIVE_INFINITY);

const decompress = (packed: Bytes): Promise<string> =>
  boundedText(new Blob([packed]).stream().pipeThrough(new DecompressionStream(FORMAT)), TEXT_BYTES_MAX);
