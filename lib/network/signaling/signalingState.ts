/** The state of a visit (one session in one room), changed by signalingVisit.ts and signalingVisit.ts. */
import type { Result } from "@/lib/base/result";
import type { SignalChecks } from "./checks";
import type { StreamId } from "./fields";
import type { Join } from "./messages";
import type { Presence } from "./presence";
import type { Problem } from "./problem";
import type { Backoff, BackoffDeps } from "./signalingBackoff";
import type { SignalingCalls } from "./signalingCalls";
import type { Joined, SignalingEvent } from "./signalingEvents";
import type { Inbox } from "./signalingInbox";
import type { Reporter } from "./signalingLinks";
import type { Outbox } from "./signalingOutbox";
import type { OpenStream, StreamPort } from "./signalingStream";

export interface VisitDeps extends BackoffDeps {
  /** P36: the genesis file of this session, sent with every join until there is a signed genesis. */
  readonly pinned?: Join["pinned"];
  /** The server's origin, without a slash at the end; empty for the page's own. */
  readonly origin: string;
  readonly fetch: typeof globalThis.fetch;
  readonly openStream: OpenStream;
  readonly checks: SignalChecks;
  /** Milliseconds; only differences count. */
  now(): number;
}

export interface State {
  readonly deps: VisitDeps;
  readonly emit: (event: SignalingEvent) => void;
  readonly calls: SignalingCalls;
  readonly backoff: Backoff;
  readonly inbox: Inbox;
  readonly outbox: Outbox;
  readonly reporter: Reporter;
  readonly port: StreamPort;
  presence: Presence;
  /** The record of the session's network, sent with every join. */
  record: Join["record"];
  /** Whether the session has no link with a network ID. */
  readonly isByCode: boolean;
  /** The record last announced, encoded. */
  announced: string | null;
  stream: StreamId | null;
  /** Callbacks that wait for the stream's id. */
  readonly awaiting: ((stream: StreamId) => void)[];
  /** The attempt under way. */
  joining: Promise<Result<Joined, Problem>> | null;
  isJoined: boolean;
  joinedMs: number;
  isStreaming: boolean | null;
  isReached: boolean;
  /** The last event of the two, `online` or `offline`; null before the first. */
  isOnline: boolean | null;
  isOver: boolean;
}

/** Updates what is known of the server's reachability; emits `online` or `offline` when it changes. */
export function show(state: State, seen: { readonly isStreaming?: boolean; readonly isReached?: boolean }): void {
  Object.assign(state, seen);
  const isOnline = state.isStreaming === true && state.isReached;
  // Not known before the stream has connected or failed.
  if (isOnline === state.isOnline || (state.isStreaming === null && state.isReached)) return;
  state.isOnline = isOnline;
  state.emit({ type: isOnline ? "online" : "offline" });
}
