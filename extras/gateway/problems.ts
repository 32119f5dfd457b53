/** Why the gateway refuses a request: a code that programs may rely on, and what it means over HTTP (RFC 9457). */
import { describeProblem, type ProblemKind, type Refusal } from "@/lib/network/signaling/problem";

const PROBLEMS = {
  malformed: [400, "The request is invalid", false],
  unauthorized: [401, "A valid API key is required", false],
  "foreign-origin": [403, "The request comes from another site", false],
  "not-submitter": [403, "The gateway may not submit to this table", false],
  "unknown-table": [404, "No such table", false],
  "unknown-height": [404, "No block has this height", false],
  "unknown-transaction": [404, "No such transaction", false],
  "unknown-endpoint": [404, "No such endpoint", false],
  "method-not-allowed": [405, "This endpoint does not support this method", false],
  "not-started": [409, "The table has not started", true],
  "not-final": [409, "Not final yet", true],
  "log-full": [409, "The table's log is full", false],
  "chain-ended": [409, "The table's Ethereum chain has ended", false],
  pruned: [410, "The block is older than the gateway's archive", false],
  oversize: [413, "The transaction is too large", false],
  "body-too-large": [413, "The body is too large", false],
  "unsupported-encoding": [415, "The body must not be compressed", false],
  "rate-limited": [429, "Too many requests", true],
  "pool-full": [503, "The mempool is full", true],
  "storage-full": [503, "The disk is full", true],
  busy: [503, "The gateway is busy", true],
  "not-ready": [503, "The gateway is not ready", true],
  "not-certified": [503, "No certificate is known yet", true],
  "server-full": [503, "The gateway is full", true],
  "table-down": [503, "The gateway cannot follow this table right now", true],
  halted: [503, "The table has halted because two blocks are final at the same height", false],
} as const satisfies Record<string, ProblemKind>;

export type ApiCode = keyof typeof PROBLEMS;

export interface ApiRefusal extends Omit<Refusal, "code"> {
  readonly code: ApiCode;
  /** Of `/ready` alone: no validator of the table is present, and the archive has every block that the gateway knows of. */
  readonly deserted?: true;
  /** Of `/ready` alone: the gateway follows the table and has archived its newest block, but another job fails. */
  readonly archived?: true;
  /** Of `/ready` alone: the last height that the archive has. */
  readonly height?: number;
  /** Of `pruned` alone: the first height that the archive has. */
  readonly first?: number;
}

/** @param detail one sentence of the form "got X, want Y" */
export const refuse = (
  code: ApiCode,
  detail: string,
  more: Pick<ApiRefusal, "limit" | "retryAfterMs" | "first"> = {},
): ApiRefusal => ({ code, detail, ...more });

export const isApiCode = (code: string): code is ApiCode => Object.hasOwn(PROBLEMS, code);

export const codesWith = (status: number): readonly string[] =>
  Object.entries(PROBLEMS).flatMap(([code, [own]]) => (own === status ? [code] : []));

/** The body of an `application/problem+json` response. */
export const problemOf = (refusal: ApiRefusal) => ({
  ...describeProblem(PROBLEMS[refusal.code], refusal),
  ...(refusal.deserted && { deserted: true }),
  ...(refusal.archived && { archived: true }),
  ...(refusal.height !== undefined && { height: refusal.height }),
  ...(refusal.first !== undefined && { first: refusal.first }),
});
