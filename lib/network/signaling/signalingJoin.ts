/**
 * Joins a room, and joins it again after every interruption: a restart of the server, a broken stream, a suspended
 * laptop. Each attempt sends the latest presence and, if there is one, the signed genesis, so that a restarted server
 * gets it back (P25).
 */
import { err, ok, type Result } from "@/lib/base/result";
import type { StreamId } from "./fields";
import { type Problem, problemOf, refuse } from "./problem";
import type { Joined } from "./signalingEvents";
import { type State, show } from "./signalingState";

/** One attempt at a time; a retryable failure is tried again later. */
export function attempt(state: State): Promise<Result<Joined, Problem>> {
  state.joining ??= enter(state).finally(() => {
    state.joining = null;
  });
  return state.joining;
}

async function enter(state: State): Promise<Result<Joined, Problem>> {
  const stream = await streamOf(state);
  const { presence, record } = state;
  const askedMs = state.deps.now();
  const { pinned } = state.deps;
  const body = { presence, ...(record === undefined ? pinned && { pinned } : { record }) };
  const response =
    stream === null
      ? err(NO_STREAM)
      : await state.calls.join(presence.room, { stream, ...body }, state.reporter.links !== null);
  if (state.isOver) return err(GONE);
  show(state, { isReached: response.ok || response.error.code !== "unreachable" });
  if (!response.ok) {
    if (response.error.retryable) state.backoff.again(() => void joinAgain(state), response.error.retryAfterMs);
    // A newer presence, or the record of a room that the server has forgotten, has come meanwhile and may be accepted.
    else if (presence !== state.presence || record !== state.record) return enter(state);
    return response;
  }
  const { room, ...rest } = response.value;
  // Emitted in order, before every event that came after the response.
  const joined = await state.inbox.adopt(room, (view) => ({
    type: "joined",
    joined: { room: view, ...rest, tookMs: state.deps.now() - askedMs },
  }));
  if (state.isOver) return err(GONE);
  state.isJoined = true;
  state.joinedMs = state.deps.now();
  state.backoff.reset();
  state.outbox.resume();
  if (state.presence !== presence) state.outbox.push({ type: "presence", presence: state.presence });
  return ok(joined.joined);
}

/** Joins in the background; the result is emitted as an event. */
export async function joinAgain(state: State): Promise<void> {
  if (state.isOver || state.isJoined || state.joining !== null) return;
  const joined = await attempt(state);
  if (joined.ok || joined.error.retryable) return;
  state.emit({ type: "problem", about: "join", problem: joined.error });
  // Another member may restore the room with its record, and the newer session may end or release the seat.
  const mayPass = joined.error.code === "unknown-room" || joined.error.code === "replaced";
  if (mayPass && state.joinedMs > 0) state.backoff.again(() => void joinAgain(state));
}

/** The server does not know the session, or events were lost: joins again, after a pause if the last join is recent. */
export function loseTrack(state: State): void {
  if (state.isOver || !state.isJoined) return;
  state.isJoined = false;
  state.inbox.hold();
  state.outbox.pause();
  if (isRecent(state)) state.backoff.again(() => void joinAgain(state));
  else void joinAgain(state);
}

/** The stream is connected. @param isKnown whether the server has this session bound to it */
export function hear(state: State, isKnown: boolean): void {
  show(state, { isStreaming: true, isReached: true });
  // A `hello` from before the join may arrive after its response. If the session is unknown indeed, the keep-alive finds
  // out.
  if (state.isJoined && (isKnown || isRecent(state))) state.outbox.resume();
  else if (state.isJoined) loseTrack(state);
  else void joinAgain(state);
}

const isRecent = ({ deps, joinedMs }: State): boolean => deps.now() - joinedMs < REJOIN_MS;

/** The stream's id, from the worker's first message; null if that does not come within STREAM_MS. */
export function streamOf(state: State): Promise<StreamId | null> {
  if (state.stream !== null) return Promise.resolve(state.stream);
  return new Promise((resolve) => {
    const giveUp = state.deps.schedule(() => resolve(null), STREAM_MS);
    state.awaiting.push((stream) => {
      giveUp();
      resolve(stream);
    });
  });
}

/** Enough for a second worker, which is tried after 3 s (signalingStream.ts). */
const STREAM_MS = 10_000;
/** For this long after a join, a report that the session is unknown may be outdated. */
const REJOIN_MS = 5_000;

export const NO_STREAM = problemOf(refuse("unreachable", "the event stream is not connected"));
const GONE = problemOf(refuse("unreachable", "the session left before the server responded"));
