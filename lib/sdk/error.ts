/** What every call throws. */
import type { Checkpoint } from "./api";

/** Codes that this package gives; the server has more, which docs/api.md lists. */
export type OwnCode =
  /** The server does not answer. */
  | "unreachable"
  /** The time for the call is over. */
  | "timeout"
  /** The answer does not prove what it says. */
  | "not-proven"
  /** The table is another network than the one wanted. */
  | "wrong-network"
  /** The server is behind the last verified head. */
  | "stale"
  /** There are two final blocks of one height: where the client has both certificates, they are in `heads`. */
  | "diverged"
  /** An argument is not what the call takes. */
  | "malformed";

export class RoundtableError extends Error {
  static {
    // Node prints the class of an error that nobody catches; the package is minified.
    Object.defineProperty(RoundtableError, "name", { value: "RoundtableError" });
  }

  override readonly name = "RoundtableError";
  readonly code: OwnCode | (string & {});
  /** One sentence, mostly of the form "got X, want Y". */
  readonly detail: string;
  /** Whether the same call may succeed later. */
  readonly retryable: boolean;
  /** Of `stale` and `diverged`: the last verified head, and the server's. */
  readonly heads?: readonly [Checkpoint, Checkpoint];

  constructor(
    code: OwnCode | (string & {}),
    detail: string,
    retryable = false,
    heads?: readonly [Checkpoint, Checkpoint],
  ) {
    super(`${code}: ${detail}`);
    this.code = code;
    this.detail = detail;
    this.retryable = retryable;
    if (heads !== undefined) this.heads = heads;
  }
}
