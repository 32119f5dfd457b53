/**
 * Why a message or value was refused. There are two actions:
 * - `ignore`: an honest peer could have sent the message too. For example, it is late, a duplicate or not meant for
 *   this node.
 * - `reject`: the sender or signer is provably at fault, so the node closes its link to the peer (lib/network/links).
 */
export interface Rejection {
  readonly code: RejectionCode;
  readonly action: "ignore" | "reject";
  /** One sentence of the form "got X, want Y". */
  readonly detail: string;
}

export type RejectionCode =
  | "malformed"
  | "oversize"
  | "unknown-kind"
  | "unknown-seat"
  | "wrong-network"
  | "bad-signature"
  | "bad-vrf"
  | "bad-certificate"
  | "bad-evidence"
  | "wrong-committer"
  | "wrong-proposer"
  | "wrong-parent"
  | "wrong-seed"
  | "wrong-round"
  | "bad-timestamp"
  | "bad-count"
  | "bad-body"
  | "bad-log"
  | "bad-namespaces"
  | "wrong-set"
  | "wrong-chain"
  | "log-full"
  | "duplicate-transaction"
  | "block-too-large"
  | "bad-parameter"
  | "bad-genesis"
  | "bad-name"
  | "stale"
  | "future"
  | "duplicate"
  | "unwanted"
  | "pool-full"
  | "expired"
  | "not-submitter"
  | "not-started"
  | "storage-full"
  | "paused"
  | "rate-limited";

export const reject = (code: RejectionCode, detail: string): Rejection => ({ code, action: "reject", detail });
export const ignore = (code: RejectionCode, detail: string): Rejection => ({ code, action: "ignore", detail });
