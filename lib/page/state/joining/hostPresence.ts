/**
 * Whether a lobby's host is still there. The host's pages tell the server their sessions, and a guest's page looks for those
 * sessions among the members. While the host is there, neither page repeats its request.
 */
import { HOST_SESSIONS_HEADER } from "@/lib/network/signaling/starter";
import type { Timers } from "@/lib/page/state/browser/timers";

/** `gone`: away for a minute, which is long enough to reopen a page that was closed by mistake. */
export type HostPresence = "here" | "away" | "gone";

export interface Browser extends Timers {
  fetch(url: string, init?: RequestInit): Promise<Response>;
}

/** A class of 64 behind one address then uses a fifth of the server's rate limit. */
const CHECK_MS = 5_000;
const GONE_MS = 60_000;

/** Tells the server that a session is the host's. Returns a function that stops the retries. */
export function announceHost(
  { fetch, after }: Browser,
  roomCode: string,
  starter: string,
  session: string,
): () => void {
  // The secret authorizes the message, so the stream does not matter.
  const body = JSON.stringify({ stream: "0".repeat(32), messages: [{ type: "host", starter, session }] });
  const init = { method: "POST", headers: { "content-type": "application/json" }, body };
  return repeat(after, 0, async () => {
    const { status } = await fetch(`/api/rooms/${roomCode}/signal`, init);
    return status === 429 || status >= 500;
  });
}

/** Reports the host's presence every few seconds. Returns a function that stops. */
export function watchHost(
  { fetch, after }: Browser,
  roomCode: string,
  isMember: (session: string) => boolean,
  report: (presence: HostPresence) => void,
): () => void {
  let sessions: readonly string[] = [];
  let awayMs: number | null = null;
  return repeat(after, CHECK_MS, async () => {
    if (!sessions.some(isMember)) {
      const listed = (await fetch(`/api/rooms/${roomCode}`)).headers.get(HOST_SESSIONS_HEADER);
      // A refusal says nothing about the host.
      if (listed === null) return true;
      sessions = JSON.parse(listed);
    }
    if (sessions.some(isMember)) awayMs = null;
    else awayMs = awayMs === null ? 0 : awayMs + CHECK_MS;
    report(awayMs === null ? "here" : awayMs < GONE_MS ? "away" : "gone");
    return true;
  });
}

/** Runs a step again for as long as it fails or resolves to true. */
function repeat(after: Timers["after"], firstMs: number, step: () => Promise<boolean>): () => void {
  let isStopped = false;
  async function run(): Promise<void> {
    if (!isStopped && (await step().catch(() => true))) after(CHECK_MS, run);
  }
  after(firstMs, run);
  return () => {
    isStopped = true;
  };
}
