/**
 * The errors of the signaling API: RFC 9457 problem details with a stable `code`, by which a page chooses its own words
 * and the next action. Inside the program an error is a `Refusal`; `problemOf` converts it for the wire.
 */
import * as z from "zod/mini";

const PROBLEMS = {
  malformed: [400, "The request is invalid", false],
  "bad-parameter": [400, "The table parameters are invalid", false],
  "bad-key": [400, "A key is invalid", false],
  "wrong-version": [400, "The client and the server use different protocol versions", false],
  "clock-off": [400, "The sender's clock is too far off", false],
  "bad-signature": [403, "A signature does not verify", false],
  "bad-record": [403, "The signed genesis is invalid", false],
  "foreign-origin": [403, "The request comes from another site", false],
  "foreign-session": [403, "The session belongs to another stream", false],
  "not-starter": [403, "Only the starter of the room may do this", false],
  "unknown-room": [404, "No such room", false],
  "unknown-moment": [404, "No such moment", false],
  "unknown-session": [404, "This session has not joined the room", true],
  "unknown-recipient": [404, "The addressed session is not in the room", true],
  "unknown-endpoint": [404, "No such endpoint", false],
  "method-not-allowed": [405, "This endpoint does not support this method", false],
  "too-slow": [408, "The request did not arrive in time", true],
  "room-full": [409, "All seats are taken", false],
  "room-sealing": [409, "The table is starting", true],
  "room-sealed": [409, "The table has already started", false],
  "wrong-network": [409, "This room belongs to another network", false],
  "code-lost": [409, "The room code alone no longer identifies a table", false],
  "wrong-attempt": [409, "This draft is not the current one", false],
  "too-few-seats": [409, "Too few seats are taken", true],
  "key-taken": [409, "A key is already in use at this table", false],
  replaced: [409, "A newer session holds this seat", false],
  stale: [409, "A newer presence of this session is known", false],
  "members-full": [409, "The room has reached its session limit", true],
  "records-full": [409, "The room has reached its network limit", false],
  "room-closed": [410, "The room is closed", false],
  "body-too-large": [413, "The body is too large", false],
  "unsupported-encoding": [415, "The body must not be compressed", false],
  "rate-limited": [429, "Too many requests", true],
  "headers-too-large": [431, "The headers are too large", false],
  "gateway-down": [503, "The gateway is not running", true],
  misconfigured: [503, "The server is misconfigured", false],
  "server-full": [503, "The server is full", true],
  "not-stored": [503, "The server could not store the data", true],
  unreachable: [503, "The signaling server cannot be reached", true],
} as const satisfies Record<string, ProblemKind>;

export type ProblemCode = keyof typeof PROBLEMS;

export interface Refusal {
  readonly code: ProblemCode;
  /** One sentence of the form "got X, want Y". */
  readonly detail: string;
  /** The bound that was hit, in the unit that `detail` names. */
  readonly limit?: number;
  /** Milliseconds after which the same request may pass. */
  readonly retryAfterMs?: number;
}

export const refuse = (
  code: ProblemCode,
  detail: string,
  more: Pick<Refusal, "limit" | "retryAfterMs"> = {},
): Refusal => ({
  code,
  detail,
  ...more,
});

const codes = Object.keys(PROBLEMS) as ProblemCode[];

/** The body of an `application/problem+json` response. */
export const problemSchema = z.strictObject({
  type: z.string().check(z.maxLength(100)),
  title: z.string().check(z.maxLength(100)),
  status: z.int().check(z.minimum(400), z.maximum(599)),
  code: z.enum(codes),
  detail: z.string().check(z.maxLength(1_000)),
  retryable: z.boolean(),
  limit: z.optional(z.int()),
  retryAfterMs: z.optional(z.int()),
});
export type Problem = z.output<typeof problemSchema>;

export const problemOf = (refusal: Refusal): Problem => describeProblem(PROBLEMS[refusal.code], refusal);

/** HTTP status, title, and whether the same request may succeed later. */
export type ProblemKind = readonly [status: number, title: string, retryable: boolean];

/** The fields of every problem document of this project, whatever codes its interface has. */
export const describeProblem = <Code extends string>(
  [status, title, retryable]: ProblemKind,
  { code, detail, limit, retryAfterMs }: Omit<Refusal, "code"> & { readonly code: Code },
): Omit<Problem, "code"> & { readonly code: Code } => ({
  type: `urn:roundtable:problem:${code}`,
  title,
  status,
  code,
  detail: detail.slice(0, DETAIL_CHARS_MAX),
  retryable,
  ...(limit === undefined ? {} : { limit }),
  ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
});

/** The headers that belong to a problem's status (RFC 9110 §10.2.3, §12.5.3). */
export function headersOf(problem: Pick<Problem, "status" | "retryable" | "retryAfterMs">): Record<string, string> {
  const { status, retryable } = problem;
  if (status === 415) return { "accept-encoding": "identity" };
  const afterMs = problem.retryAfterMs ?? (retryable && (status === 429 || status === 503) ? 1_000 : undefined);
  return afterMs === undefined ? {} : { "retry-after": String(Math.ceil(afterMs / 1_000)) };
}

/** A detail may quote input, so its length is limited. */
const DETAIL_CHARS_MAX = 300;
