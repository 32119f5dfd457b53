/** The error class of the SDK and of `roundtable/browser`, and the SDK's error codes. */
import type { Checkpoint } from "./values";

/** The error codes that the SDK itself produces, each with its value of `retryable`. */
export interface OwnCodes {
  /** The server did not respond, or the response did not come from a gateway. */
  unreachable: true;
  /** A wait ran out of time. The transaction may still become final, or be opened. */
  timeout: true;
  /** The gateway is behind: it lacks a block that is known to be final, or has no recent head or state certificate. */
  stale: true;
  /** A response or a receipt failed verification, or does not match the request. */
  "not-proven": false;
  /** The table or the receipt has a different network ID than expected. */
  "wrong-network": false;
  /** Quorums have signed two conflicting chains. */
  diverged: false;
  /** `submitSealed` was called on a table without the parameter `sealedMax`. */
  "sealing-off": false;
  /** `roundtable-sdk/viem`: the table has no Ethereum chain. */
  "no-ethereum": false;
  /** `roundtable-sdk/viem`: the table's validators sign no state, or the gateway is too old to serve certificates. */
  "no-certificates": false;
  /** `roundtable-sdk/viem`: the method or block has no proof, or the gateway refused to send one. */
  unverifiable: false;
  /** `roundtable-sdk/viem`: the nonce, chain ID, fee or balance did not fit, or an earlier transaction failed. Nothing was sent. */
  "not-sent": false;
  /** `roundtable-sdk/viem`: the envelope is void, so the transaction was not executed. */
  void: false;
  /** `roundtable-sdk/viem`: the transaction was opened, but not executed. It is now public. */
  skipped: false;
  /** The call's `signal` has aborted. `cause` is the signal's reason. A transaction may have been sent, and may become final. */
  aborted: false;
  /** An exception, such as one in `onBlock` or in the checkpoint store, ended a watch. `cause` is that exception. */
  "watch-failed": false;
  /** An argument or the stored checkpoint is invalid. */
  malformed: false;
}

export type OwnCode = keyof OwnCodes;

/** The error that every call of the SDK throws. Its `message` is the code followed by the detail. */
export class RoundtableError extends Error {
  static {
    // Node prints the class of an error that nobody catches; the package is minified.
    Object.defineProperty(RoundtableError, "name", { value: "RoundtableError" });
  }

  /** The SDK and `roundtable/browser` each bring a copy of this class, and `instanceof` holds for both. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    // biome-ignore lint/complexity/noThisInStatic: subclasses inherit this method.
    const { prototype } = this;
    const isCopy =
      prototype === RoundtableError.prototype && value instanceof Error && value.name === "RoundtableError";
    return isCopy || Object.prototype.isPrototypeOf.call(prototype, Object(value));
  }

  override readonly name = "RoundtableError";
  /** A stable error code: one of the SDK's own codes, or a code that the gateway returned. */
  readonly code: OwnCode | (string & {});
  /** A description of the error for humans. The wording may change between releases. */
  readonly detail: string;
  /** True if the same call may succeed later. */
  readonly retryable: boolean;
  /** For `stale` and `diverged`, if the client has both: the previous verified head and the gateway's head. */
  readonly heads?: readonly [Checkpoint, Checkpoint];
  /** For `pruned`, and for a `timeout` if the transaction may be in a pruned block: the first height in the gateway's archive. */
  first?: number;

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
