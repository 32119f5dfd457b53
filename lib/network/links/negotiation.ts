/**
 * Offer, answer and candidates of one connection, until its channel is open. A busy machine may take seconds for each
 * step, and signals may be lost, so an offer without an answer is said again: that costs both sides nothing, while a new
 * connection takes a good part of a second of processor time. Whoever refuses a connection does not answer either. There
 * are no timers: timeouts are checked in `tick`.
 */

import { TICK_MS } from "@/lib/network/meshPort";
import { RESPONSE_MS } from "@/lib/network/signaling/signalingOutbox";
import type { LinkDownCode } from "@/lib/trace/linkFacts";
import type { Role } from "./handshake";
import type { Link } from "./ports";
import { type LinkSignalKind, offersRarePings, parseSignal } from "./sdp";

/**
 * Timeout of an answer that is sure to come, and from there of an open channel; ICE over bad networks takes several
 * seconds.
 */
export const CONNECT_MS = 15_000;
/** From the answer until the next way is tried too. A path that exists is mostly found within a few round trips. */
const PATH_MS = 2_000;
/** Of the time between two ticks so much counts. */
const TICK_MS_MAX = 2 * TICK_MS;
/** Remote candidates beyond this are ignored; a machine with many networks has about 20. */
const CANDIDATES_MAX = 64;

export interface NegotiationDeps {
  readonly role: Role;
  /** The other side wants this connection too: without an answer the offer is lost or late, not refused. */
  readonly isMutual: boolean;
  readonly link: () => Pick<Link, "signal">;
  readonly nowMs: () => number;
  /** To be delivered to the other side's {@link Negotiation.hear}. */
  readonly signal: (kind: LinkSignalKind, body: string) => void;
  readonly failed: (code: LinkDownCode, detail: string) => void;
}

export interface Negotiation {
  /** A signal of this side's browser. */
  say(kind: LinkSignalKind, body: string): void;
  /** A signal from the other side, its sender verified. */
  hear(kind: LinkSignalKind, body: string): void;
  /** Says this side's offer or answer again, unless the other side is known to have it. */
  repeat(): void;
  /** To be called until the channel is open. */
  tick(): void;
  /** Whether the answer came so long ago that there is probably no path, so that another way should be offered meanwhile. */
  isOverdue(): boolean;
  /** SHA-256 of the certificates, as the descriptions gave them. */
  readonly fingerprints: { readonly self: string | null; readonly remote: string | null };
  /** The other side has said that it accepts rare pings while ICE reaches this side. */
  allowsRarePings(): boolean;
}

export function createNegotiation({ role, isMutual, link, nowMs, signal, failed }: NegotiationDeps): Negotiation {
  const fingerprints: { self: string | null; remote: string | null } = { self: null, remote: null };
  let said: { readonly kind: LinkSignalKind; readonly body: string; atMs: number } | null = null;
  /** Since the beginning, and again since the answer. */
  let waitedMs = 0;
  let tickedAtMs = nowMs();
  let candidates = 0;
  let allowsRarePings = false;

  function repeat(): void {
    if (said === null || (role === "offerer" && fingerprints.remote !== null)) return;
    said.atMs = nowMs();
    signal(said.kind, said.body);
  }

  return {
    say(kind, body) {
      const parsed = parseSignal(kind, body);
      // Other tabs would refuse this SDP too.
      if (!parsed.ok) return failed("unreachable", `this browser: ${parsed.error}`);
      if (parsed.value.type !== "candidate") {
        fingerprints.self = parsed.value.fingerprint;
        said = { kind, body, atMs: nowMs() };
      }
      signal(kind, body);
    },
    hear(kind, body) {
      const parsed = parseSignal(kind, body);
      if (!parsed.ok) return failed("fault", parsed.error);
      const { value: heard } = parsed;
      if (heard.type === "candidate") {
        if (candidates++ < CANDIDATES_MAX) link().signal(heard);
        return;
      }
      const isExpected = heard.type === (role === "offerer" ? "answer" : "offer");
      if (!isExpected || fingerprints.remote !== null) return;
      fingerprints.remote = heard.fingerprint;
      allowsRarePings = offersRarePings(body);
      waitedMs = 0;
      link().signal(heard);
    },
    repeat,
    tick() {
      const isAnswered = fingerprints.remote !== null;
      const limitMs = isAnswered || isMutual ? CONNECT_MS : RESPONSE_MS;
      // What this tab could not do while it was kept from running is no fault of the other side.
      waitedMs += Math.min(nowMs() - tickedAtMs, TICK_MS_MAX);
      tickedAtMs = nowMs();
      if (waitedMs >= limitMs) failed("unreachable", `no ${isAnswered ? "connection" : "answer"} within ${limitMs} ms`);
      else if (!isAnswered && said !== null && nowMs() - said.atMs >= RESPONSE_MS) repeat();
    },
    isOverdue: () => role === "offerer" && fingerprints.remote !== null && waitedMs >= PATH_MS,
    fingerprints,
    allowsRarePings: () => allowsRarePings,
  };
}
