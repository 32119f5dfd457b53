/** Turns the refusals of a validator and of a server into errors for an app's developer, with a code from a closed set. */
import { messageOf } from "@/lib/base/messageOf";
import { RoundtableError } from "@/lib/client/error";
import { NodeError } from "@/lib/client/nodeError";
import type { BrowserCodes } from "./api";

type Code = keyof BrowserCodes;

/** For each code: whether it is retryable, the inner codes that it also stands for, and what to do. */
const CODES: { readonly [C in Code]: readonly [retryable: BrowserCodes[C], inner?: string, advice?: string] } = {
  malformed: [false, "bad-parameter empty"],
  unreachable: [
    true,
    "misconfigured",
    "check that the server runs release 3.0.0 or later, and that connect-src allows it",
  ],
  "foreign-origin": [false],
  "unknown-table": [false, "unknown-room room-closed code-lost"],
  "wrong-network": [false],
  "wrong-version": [false],
  "clock-off": [true],
  busy: [true, "rate-limited server-full members-full store-busy paused"],
  "not-loaded": [false],
  "no-worker": [false, "", "serve the library's files from the page's own origin, and allow worker-src 'self'"],
  storage: [
    false,
    "seat-lost storage-failed store-unreadable",
    "the browser forbids storage, or has cleared it, as it may on a full disk",
  ],
  "storage-full": [true, "disk-full", "the disk is full"],
  "no-peer": [true, "no-route no-webrtc"],
  "no-seat": [false, "replaced"],
  "not-started": [true],
  "not-starter": [false],
  left: [false],
  "in-use": [true],
  halted: [false, "lost-branch"],
  pruned: [false],
  "move-refused": [false],
  oversize: [false],
  "pool-full": [true],
  refused: [false, "log-full not-submitter expired too-few-seats"],
  "sealing-off": [false],
  stale: [true],
  void: [false],
  timeout: [true],
  aborted: [false],
  "watch-failed": [false],
  failed: [false],
};

export function errorWith(inner: string, detail: string): RoundtableError {
  const codes = Object.keys(CODES) as Code[];
  const code = codes.find((each) => each === inner || CODES[each][1]?.split(" ").includes(inner));
  if (code === undefined) return new RoundtableError("failed", `${detail} (${inner})`);
  const [retryable, , advice] = CODES[code];
  return new RoundtableError(code, advice === undefined ? detail : `${detail}; ${advice}`, retryable);
}

export function errorOf(thrown: unknown): RoundtableError {
  if (thrown instanceof RoundtableError) return thrown;
  if (!(thrown instanceof NodeError)) return Object.assign(errorWith("failed", messageOf(thrown)), { cause: thrown });
  return Object.assign(errorWith(thrown.code, thrown.message), thrown.first !== undefined && { first: thrown.first });
}
