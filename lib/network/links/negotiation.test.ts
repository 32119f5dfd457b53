import { expect, test } from "vitest";
import { TICK_MS } from "@/lib/network/meshPort";
import { RESPONSE_MS } from "@/lib/network/signaling/signalingOutbox";
import { CONNECT_MS, createNegotiation } from "./negotiation";
import { encryptedBody } from "./sdp";

const OFFER = encryptedBody("ab".repeat(32));
const ANSWER = encryptedBody("cd".repeat(32));

function offerer(isMutual = true) {
  const state = { nowMs: 0, said: [] as string[], failures: [] as string[] };
  const negotiation = createNegotiation({
    role: "offerer",
    isMutual,
    link: () => ({ signal: () => undefined }),
    nowMs: () => state.nowMs,
    signal: (kind) => state.said.push(kind),
    failed: (_, detail) => state.failures.push(detail),
  });
  function wait(ms: number): void {
    for (const endMs = state.nowMs + ms; state.nowMs < endMs; ) {
      state.nowMs += TICK_MS;
      negotiation.tick();
    }
  }
  negotiation.say("offer", OFFER);
  return { state, negotiation, wait };
}

test("an offer is repeated until it is answered", () => {
  const { state, negotiation, wait } = offerer();
  wait(2 * RESPONSE_MS);
  expect(state.said).toEqual(["offer", "offer", "offer"]);
  negotiation.hear("answer", ANSWER);
  negotiation.repeat();
  wait(RESPONSE_MS);
  expect(state.said).toHaveLength(3);
  expect(negotiation.fingerprints).toEqual({ self: "ab".repeat(32), remote: "cd".repeat(32) });
});

test("dialing a peer that is not obliged to accept fails after 5 s without an SDP answer", () => {
  const { state, wait } = offerer(false);
  wait(RESPONSE_MS);
  expect(state.failures).toEqual(["no answer within 5000 ms"]);
});

test("time in which the tab was suspended does not count towards the connection timeout", () => {
  const { state, negotiation, wait } = offerer();
  negotiation.hear("answer", ANSWER);
  state.nowMs += 2 * CONNECT_MS;
  negotiation.tick();
  expect(state.failures).toEqual([]);
  wait(CONNECT_MS);
  expect(state.failures[0]).toBe("no connection within 15000 ms");
});
