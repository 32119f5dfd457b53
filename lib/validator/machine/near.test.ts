/**
 * Tests that the consensus core learns of a peer's low latency, whether the latency is measured before or after the
 * peer's hello (P35).
 */
import { expect, test } from "vitest";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";

test("P35: a peer's low latency is reported to the consensus core only after that peer's handshake", () => {
  const node = createTestNode({ n: 7 });
  const near = () => [...node.node.core.peers.values()].map(({ seat, isNear }) => [seat, isNear]);
  node.link(2);
  node.dispatch({ type: "near", peer: peerOf(2) });
  node.dispatch({ type: "peerUp", peer: peerOf(3), seat: 3 });
  node.dispatch({ type: "near", peer: peerOf(3) });
  expect(near()).toEqual([[2, true]]);
  node.hear(3, { type: "hello", sealed: node.signedGenesis });
  expect(near()).toEqual([
    [2, true],
    [3, true],
  ]);
});
