/** The arguments that the SDK and `roundtable/browser` have in common. */
import type { RoundtableError } from "./error";
import type { Block } from "./values";

/** The content of a transaction. A string is encoded as UTF-8. */
export type Payload = string | Uint8Array;

/** One transaction for `submitBatch`. */
export interface Submission {
  /** The content, at least 1 byte. A string is encoded as UTF-8. */
  readonly payload: Payload;
  /** An integer from 0 to 2^32 - 3. Default: 0. */
  readonly namespace?: number;
  /** Up to 16 bytes. Use different salts to submit the same payload more than once. Default: empty. */
  readonly salt?: Uint8Array;
}

/** The options that every asynchronous method of a client takes. */
export interface CallOptions {
  /** When it aborts, the call throws `aborted`. See [Aborting a call](#aborting-a-call). */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `watchBlocks` and `watchNamespace`. */
export interface WatchOptions {
  /** The first height. Default: 1. */
  readonly from?: number;
  /**
   * Called once for each block, in height order. If it returns a promise, the watch waits for that promise before it
   * delivers the next block. An exception ends the watch, with the code `watch-failed` unless it is
   * a `RoundtableError` that is not retryable.
   */
  readonly onBlock: (block: Block) => void | Promise<void>;
  /**
   * Called with every error of the watch. If `error.retryable` is true, the watch goes on. Otherwise the watch has ended,
   * and the error becomes an unhandled promise rejection, unless `onError` [stops the watch](#when-a-watch-ends).
   */
  readonly onError?: (error: RoundtableError) => unknown;
  /** Aborting it stops the watch, as the returned function does. `onError` is not called. */
  readonly signal?: AbortSignal | undefined;
}
