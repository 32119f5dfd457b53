/** P42: what a node sends after a validator has turned it away. */
import { expect, test } from "vitest";
import type { PeerId } from "@/lib/base/peer";
import type { Seat } from "@/lib/protocol/chain/ids";
import { createTestNode, sentTo } from "@/lib/validator/machine/testing/testNode";

const GUEST = "9/0" as PeerId;

test.each<[string, Seat | null, number | undefined, boolean]>([
  ["an observer that is turned away sends its chain only to validators", null, undefined, false],
  ["an observer ignores a refusal that is older than its last block", null, -1, true],
  ["a validator ignores a refusal", 1, undefined, true],
])("%s", (_, seat, afterTipMs, isGuestServed) => {
  const peer = createTestNode({ seat });
  const atMs = afterTipMs === undefined ? undefined : peer.node.core.tip.timestampMs + afterTipMs;
  peer.dispatch({ type: "turnedAway", atMs });
  peer.dispatch({ type: "peerUp", peer: GUEST, seat: null });
  const effects = [...peer.hear(GUEST, { type: "hello", sealed: peer.signedGenesis }), ...peer.link(0)];
  const getsStatus = (to: Seat | PeerId) => sentTo(effects, to).some(({ type }) => type === "status");
  expect([getsStatus(0), getsStatus(GUEST)]).toEqual([true, isGuestServed]);
});
