/**
 * Stores shared moments across server restarts. Moments are encrypted, so the server knows only their size and age.
 * `POST /api/moments` stores a moment, and `GET /api/moments/:id` returns it.
 */
import { err, ok, type Result } from "@/lib/base/result";
import { MOMENT_KEPT_MS, type SharedMoment } from "@/lib/network/signaling/moment";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { MOMENT_BUCKET } from "@/lib/server/costs";
import { createBuckets } from "@/lib/server/http/buckets";

export interface Moments {
  /**
   * Refuses with `rate-limited` if the address has stored too much, with `server-full` if the store is full and no
   * moment is old enough to evict, and with `not-stored` if the write fails.
   */
  put(bytes: Uint8Array, address: string): Promise<Result<SharedMoment, Refusal>>;
  /** Refuses with `unknown-moment`. */
  get(id: string): Promise<Result<Uint8Array<ArrayBuffer>, Refusal>>;
  /** Deletes expired moments. */
  sweep(): Promise<void>;
}

export interface MomentsDeps {
  /** Monotonic milliseconds, for rate limits. */
  now(): number;
  /** Milliseconds since the Unix epoch, as in the times of files. */
  dateMs(): number;
  random(bytes: number): Uint8Array;
}

/** Maximum total size of all moments. */
const MOMENTS_BYTES_MAX = 1024 * 1024 * 1024;
/** A smaller moment is counted as this size, which bounds the number of files. */
const COUNTED_BYTES_MIN = 64 * 1024;
/** When the store is full, the oldest moments are evicted first, but never one younger than this. */
export const MOMENT_SAFE_MS = 24 * 3_600_000;
const ID = /^[0-9a-z]{16}$/;

const countedBytes = (bytes: number): number => Math.max(COUNTED_BYTES_MIN, bytes);

interface KeptMoment {
  readonly id: string;
  readonly bytes: number;
  readonly storedMs: number;
}

/** Where moments are stored: in a local folder (momentFiles.ts), or in a database that several servers share. */
export interface MomentStore {
  list(): Promise<readonly KeptMoment[]>;
  /** @throws if the moment cannot be stored */
  write(id: string, bytes: Uint8Array, nowMs: number): Promise<void>;
  read(id: string): Promise<{ readonly bytes: Uint8Array<ArrayBuffer>; readonly storedMs: number } | null>;
  remove(id: string): Promise<void>;
}

/** @param bytesMax maximum total size of all moments */
export function createMoments(
  store: MomentStore,
  { now, dateMs, random }: MomentsDeps,
  bytesMax = MOMENTS_BYTES_MAX,
): Moments {
  const addresses = createBuckets(MOMENT_BUCKET);

  /** Free bytes when the store was last listed, minus what was stored since. Null before the first listing. */
  let spaceBytes: number | null = null;

  /**
   * Deletes expired moments, and evicts the oldest until `bytes` fit. Other servers may share the store, so it is
   * listed again whenever space runs short, and on every sweep.
   * @returns whether there is enough space
   */
  async function makeSpace(bytes: number): Promise<boolean> {
    const listed = (await store.list()).map((one) => ({ ...one, bytes: countedBytes(one.bytes) }));
    const kept = listed.toSorted((a, b) => a.storedMs - b.storedMs);
    let left = bytesMax - bytes;
    for (const one of kept) left -= one.bytes;
    for (const { id, bytes: size, storedMs } of kept) {
      const ageMs = dateMs() - storedMs;
      if (ageMs < MOMENT_KEPT_MS && (left >= 0 || ageMs < MOMENT_SAFE_MS)) break;
      await store.remove(id);
      left += size;
    }
    spaceBytes = left + bytes;
    return left >= 0;
  }

  return {
    async put(bytes, address) {
      const counted = countedBytes(bytes.length);
      const waitMs = addresses.take(address, Math.ceil(counted / 1_024), now());
      if (waitMs > 0)
        return err(
          refuse("rate-limited", "this address has reached its hourly limit for storing moments", {
            retryAfterMs: waitMs,
          }),
        );
      if ((spaceBytes ?? 0) < counted && !(await makeSpace(counted)))
        return err(refuse("server-full", "the server has no space for another moment", { limit: bytesMax }));
      const id = Array.from(random(16), (byte) => DIGITS[byte % DIGITS.length]).join("");
      spaceBytes = (spaceBytes ?? 0) - counted;
      try {
        await store.write(id, bytes, dateMs());
      } catch (error) {
        return err(
          refuse("not-stored", `storing the moment failed with ${error instanceof Error ? nameOf(error) : "an error"}`),
        );
      }
      return ok({ id, untilMs: dateMs() + MOMENT_KEPT_MS });
    },
    async get(id) {
      const unknown = err(refuse("unknown-moment", "this moment does not exist or has been deleted"));
      const kept = ID.test(id) ? await store.read(id) : null;
      return kept === null || dateMs() - kept.storedMs >= MOMENT_KEPT_MS ? unknown : ok(kept.bytes);
    },
    async sweep() {
      await makeSpace(0);
    },
  };
}

/** There are 32 digits, so a random byte maps to each with equal probability. */
const DIGITS = "0123456789abcdefghjkmnpqrstvwxyz";

/** The code of a file system error, such as ENOSPC. The message is not used because it would reveal the path. */
const nameOf = (error: Error & { code?: unknown }): string =>
  typeof error.code === "string" ? error.code : error.name;
