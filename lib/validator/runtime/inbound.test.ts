import { describe, expect, test } from "vitest";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import {
  attestation,
  carrying,
  commitment,
  finalized,
  nullified,
  nullifyVote,
  peerOf,
  status,
} from "@/lib/protocol/consensus/testing/testMessages";
import { wireOf } from "@/lib/protocol/wire/codec";
import { MESSAGE_BYTES_MAX } from "@/lib/protocol/wire/limits";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { chainOf, type TestBlock } from "@/lib/validator/machine/testing/testChain";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";
import { dropInbox, receive, reconsider } from "./inbound";
import { pause, resume } from "./runner";
import { createTestInbound, settled } from "./testing/testInbound";
import { end } from "./validatorRuntime";

const wire = wireOf(createTestNode().table);
const A = hashOf<BlockId>("a");
const of = (what: Parameters<typeof carrying>[0]) => carrying(what) as WireMessage;

test("messages that are still unverified when the validator stops are dropped, but acknowledged so that the peer can send more", async () => {
  const inbound = createTestInbound();
  const vote = of(attestation(2, A, { round: 0 }));
  for (let sent = 0; sent < 2; sent++) inbound.send(2, vote);
  await settled();
  end(inbound.runtime);
  await inbound.response(false);
  const bytes = 2 * wire.encode(vote).length;
  expect([inbound.observed, inbound.delivered, inbound.blamed, inbound.consumed()]).toEqual([[], [], [], bytes]);
});

describe("P23: messages from one peer", () => {
  test("are verified one at a time, and delivered in order", async () => {
    const inbound = createTestInbound();
    const votes = [0, 1, 2].map((round) => of(attestation(2, A, { round })));
    for (const vote of votes) inbound.send(2, vote);
    await settled();
    expect([inbound.asked(), inbound.delivered.length]).toEqual([1, 0]);
    for (let i = 0; i < 3; i++) await inbound.response();
    expect(inbound.delivered.map(({ message }) => message)).toEqual(votes);
  });

  test("are processed in order of arrival, whatever their priority, while the peer is within its CPU budget", async () => {
    const inbound = createTestInbound();
    const [first, late, bodies] = [0, 1, 2].map((round) =>
      wire.encode(of(attestation(2, A, { round }))),
    ) as Uint8Array[];
    receive(inbound.runtime, peerOf(2), "votes", first as Uint8Array);
    receive(inbound.runtime, peerOf(2), "blocks", bodies as Uint8Array);
    receive(inbound.runtime, peerOf(2), "votes", late as Uint8Array);
    for (let i = 0; i < 3; i++) await inbound.response();
    expect(inbound.delivered.map(({ message }) => (message.type === "vote" ? message.vote.round : null))).toEqual([
      0, 1, 2,
    ]);
  });

  test("are reordered so that votes overtake block data while the peer is over its CPU budget", async () => {
    const inbound = createTestInbound();
    const [bodies, late] = [1, 2].map((round) => wire.encode(of(attestation(2, A, { round })))) as Uint8Array[];
    const steps: (() => void)[] = [];
    inbound.owe(...[0, 1].map(() => new Promise<void>((resolve) => void steps.push(resolve))));
    receive(inbound.runtime, peerOf(2), "blocks", bodies as Uint8Array);
    await settled();
    receive(inbound.runtime, peerOf(2), "votes", late as Uint8Array);
    const rounds: (number | null)[][] = [];
    for (const rest of steps) {
      rest();
      await inbound.response();
      rounds.push(inbound.delivered.map(({ message }) => (message.type === "vote" ? message.vote.round : null)));
    }
    expect(rounds).toEqual([[2], [2, 1]]);
  });

  test("do not delay the messages of another peer", async () => {
    const inbound = createTestInbound();
    inbound.send(2, of(attestation(2, A, { round: 0 })));
    inbound.send(3, of(attestation(3, A, { round: 0 })));
    await settled();
    expect(inbound.asked()).toBe(2);
  });

  test("are acknowledged after verification, valid or not, so that the peer can send more", async () => {
    const inbound = createTestInbound();
    const late = wire.encode(of(attestation(2, A, { round: 0, height: 0 })));
    const vote = wire.encode(of(attestation(2, A, { round: 0 })));
    for (const bytes of [late, vote, new Uint8Array(9)]) receive(inbound.runtime, peerOf(2), "votes", bytes);
    await settled();
    expect(inbound.consumed()).toBe(late.length);
    await inbound.response();
    expect(inbound.consumed()).toBe(late.length + vote.length + 9);
  });

  test("are dropped from the queue when the peer disconnects, except for the message that is being verified", async () => {
    const inbound = createTestInbound();
    for (const round of [0, 1, 2]) inbound.send(2, of(attestation(2, A, { round })));
    await settled();
    dropInbox(inbound.runtime, peerOf(2));
    await inbound.response();
    expect([inbound.asked(), inbound.delivered.length]).toEqual([0, 1]);
    inbound.send(2, of(attestation(2, A, { round: 5 })));
    await settled();
    expect(inbound.asked()).toBe(1);
  });

  test("wait unacknowledged if they exceed the rate limit, and do not delay other peers", async () => {
    const inbound = createTestInbound();
    let open = () => {};
    inbound.limit(new Promise((resolve) => (open = resolve)));
    inbound.send(2, of(attestation(2, A, { round: 0 })));
    await settled();
    inbound.limit(null);
    inbound.send(3, of(attestation(3, A, { round: 0 })));
    await inbound.response();
    expect(inbound.delivered.map(({ from }) => from)).toEqual([peerOf(3)]);
    const consumed = inbound.consumed();
    open();
    await inbound.response();
    expect(inbound.delivered.map(({ from }) => from)).toEqual([peerOf(3), peerOf(2)]);
    expect(inbound.consumed()).toBeGreaterThan(consumed);
  });

  test("P14: wait while the validator is paused", async () => {
    const inbound = createTestInbound();
    pause(inbound.runtime);
    inbound.send(2, of(attestation(2, A, { round: 0 })));
    await settled();
    expect(inbound.asked()).toBe(0);
    resume(inbound.runtime);
    await settled();
    expect(inbound.asked()).toBe(1);
  });
});

describe("P26: a peer", () => {
  test.each<readonly [string, Uint8Array, string]>([
    ["bytes that cannot be decoded", new Uint8Array(9), "malformed"],
    ["a message of another version", Uint8Array.of(9, 5), "malformed"],
    ["a message over the size limit", new Uint8Array(MESSAGE_BYTES_MAX + 1), "oversize"],
    ["a vote of an unknown validator", wire.encode(of(attestation(9, A, { round: 0 }))), "unknown-seat"],
    ["a certificate below quorum", wire.encode(of(nullified([0, 2], { round: 0 }))), "bad-certificate"],
    [
      "a VRF commitment out of turn (P4)",
      wire.encode(of({ ...commitment(createTestNode().table, 3, { round: 0 }), seat: 3 })),
      "wrong-committer",
    ],
  ])("is blamed for %s", async (_, bytes, code) => {
    const inbound = createTestInbound();
    receive(inbound.runtime, peerOf(2), "votes", bytes);
    await settled();
    expect(inbound.blamed).toEqual([`${peerOf(2)} ${code}`]);
    expect(inbound.delivered).toEqual([]);
  });

  test("is blamed for an invalid signature, and its message is not delivered", async () => {
    const inbound = createTestInbound();
    inbound.send(2, of(attestation(3, A, { round: 0 })));
    await inbound.response(false);
    expect(inbound.blamed).toEqual([`${peerOf(2)} bad-signature`]);
    expect([inbound.delivered.length, inbound.observed, inbound.handled]).toEqual([0, ["vote false"], [1]]);
  });

  test("P5: is blamed for an invalid VRF commitment, except in round 0, whose commitment is made in advance", async () => {
    const inbound = createTestInbound();
    for (const round of [0, 2]) {
      inbound.send(2, of(commitment(inbound.node.table, 3, { round })));
      await inbound.response(false);
    }
    expect([inbound.blamed, inbound.delivered]).toEqual([[`${peerOf(2)} bad-signature`], []]);
  });

  test("is not blamed for a late, early or duplicate vote, or for a handshake message without a genesis", async () => {
    const inbound = createTestInbound();
    const vote = of(attestation(2, A, { round: 0 }));
    inbound.send(2, vote);
    await inbound.response();
    inbound.node.hear(2, vote);
    for (const message of [
      vote,
      of(nullifyVote(2, { round: 0, height: 0 })),
      of(nullifyVote(2, { round: 0, height: 7 })),
      { type: "hello", sealed: null } as const,
    ])
      inbound.send(2, message);
    await settled();
    expect([inbound.blamed, inbound.asked()]).toEqual([[], 0]);
    expect(inbound.handled).toEqual(inbound.observed.map((_, i) => i + 1));
  });

  test("is not blamed for a vote that became stale during verification, and the vote has no effect", async () => {
    const inbound = createTestInbound();
    inbound.send(2, of(attestation(2, A, { round: 0 })));
    await settled();
    const chain = chainOf(inbound.node.table, [[], []]);
    inbound.node.hear(3, of((chain[1] as TestBlock).certificate));
    const range = {
      type: "range",
      from: 1,
      blocks: chain.map(({ header, body, certificate }) => ({ header, body, certificate })),
      prunedBelow: 0,
    } as const;
    inbound.node.settle(inbound.node.hear(3, range));
    await inbound.response();
    expect(inbound.blamed).toEqual([]);
    expect(inbound.node.hear(2, inbound.delivered[0]?.message as WireMessage)).toEqual([]);
  });
});

describe("P24: an old finality certificate", () => {
  const chain = chainOf(createTestNode().table, [[], [], []]);
  const other = finalized(hashOf("another"), [0, 2, 3], { height: 1, round: 0 });

  test("for a conflicting block is verified and passed to fork detection, not to consensus", async () => {
    const inbound = createTestInbound({ chain });
    inbound.send(2, of(other));
    await inbound.response();
    expect([inbound.compared, inbound.delivered.length]).toEqual([[other], 0]);
  });

  test("in the status of a lagging peer is passed to fork detection, and the status is still delivered", async () => {
    const inbound = createTestInbound({ chain });
    inbound.send(2, of(status({ height: 2, tipId: other.blockId, tipCertificate: other })));
    await inbound.response();
    expect([inbound.compared, inbound.delivered.length]).toEqual([[other], 1]);
  });

  test("with an invalid signature gets its sender blamed, and is not passed to fork detection", async () => {
    const inbound = createTestInbound({ chain });
    inbound.send(2, of(other));
    await inbound.response(false);
    expect([inbound.compared, inbound.blamed]).toEqual([[], [`${peerOf(2)} bad-signature`]]);
  });
});

test("an internal error while processing a message stops the validator instead of silently blocking the peer's queue", async () => {
  const inbound = createTestInbound();
  inbound.send(2, { type: "wantBlock", blockId: A });
  await settled();
  expect(inbound.failed).toMatchObject([{ message: "a watcher that fails" }]);
  inbound.runtime.alive = true; // Were it still running, its other neighbours would be heard.
  inbound.send(3, of(attestation(3, A, { round: 0 })));
  await settled();
  expect(inbound.asked()).toBe(1);
});

test("a message that arrived too early is processed again later, without being acknowledged a second time", async () => {
  const inbound = createTestInbound();
  reconsider(inbound.runtime, peerOf(2), of(attestation(2, A, { round: 0 })));
  await inbound.response();
  expect([inbound.delivered.length, inbound.consumed()]).toEqual([1, 0]);
});
