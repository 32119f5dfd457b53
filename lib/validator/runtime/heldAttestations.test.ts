import { describe, expect, test } from "vitest";
import type { PeerId } from "@/lib/base/peer";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import type { State } from "@/lib/protocol/consensus/state";
import {
  attestation,
  attested,
  carrying,
  commitment,
  finalityVote,
  finalized,
  nullified,
  nullifyVote,
  peerOf,
  status,
} from "@/lib/protocol/consensus/testing/testMessages";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { isAccused } from "@/lib/validator/machine/evidence";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";
import { createHeldAttestations } from "./heldAttestations";
import { createTestInbound, settled } from "./testing/testInbound";

const [A, B] = [hashOf<BlockId>("a"), hashOf<BlockId>("b")];
const FIRST = { round: 0 };
const of = (what: Parameters<typeof carrying>[0]) => carrying(what) as WireMessage;
const VOTE = of(attestation(2, A, FIRST));

const observer = createTestNode({ seat: null });
observer.link(2);
const { core } = observer.node;

function open(isAllowed = () => true) {
  const released: WireMessage[] = [];
  const { hold } = createHeldAttestations(isAllowed, (_peer, message) => released.push(message));
  return { released, hold: (message: WireMessage, state: State = core) => hold(state, peerOf(2), message) };
}

test("an observer holds the attestations of an ordinary height, and forgets them at the next height", () => {
  const { hold, released } = open();
  expect([hold(of(status())), hold(VOTE), hold(of(attested(A, [0, 2, 3], FIRST)))]).toEqual([false, true, true]);
  const others = [commitment(observer.table, 0, FIRST), finalityVote(2, A, FIRST), finalized(A, [0, 2, 3], FIRST)];
  expect([...others, status({ height: 2 })].filter((other) => hold(of(other)))).toEqual([]);
  const next = { ...core, current: { ...core.current, height: 2 } };
  const later = of(attestation(2, B, { height: 2, round: 0 }));
  expect([hold(later, next), hold(of(nullifyVote(2, { height: 2, round: 0 })), next)]).toEqual([true, false]);
  expect(released).toEqual([later]);
});

test.each([
  ["an attestation for another block", attestation(2, B, FIRST)],
  ["a certificate for another block", attested(B, [0, 2, 3], FIRST)],
  ["P23: a second vote from the same peer", attestation(3, A, FIRST)],
  ["an attestation of a later round", attested(A, [0, 2, 3], { round: 1 })],
  ["a nullify vote", nullifyVote(2, FIRST)],
  ["a nullification certificate", nullified([0, 2, 3], FIRST)],
  ["a Status of the same height", status()],
])("%s releases the held attestations, and none is held again at that height", (_, other) => {
  const { hold, released } = open();
  expect([hold(VOTE), hold(of(other)), hold(VOTE)]).toEqual([true, false, false]);
  expect(released).toEqual([VOTE]);
});

test("a watcher that subscribes during a height gets that height's earlier attestations too", () => {
  let isWatched = false;
  const { hold, released } = open(() => !isWatched);
  hold(VOTE);
  isWatched = true;
  expect([hold(of(attested(A, [0, 2, 3], FIRST))), released]).toEqual([false, [VOTE]]);
});

test.each<[string, Partial<State>]>([
  ["it has a seat", { seat: 1 }],
  ["a seat is silent", { bySeat: { ...core.bySeat, silent: [{ seat: 3 } as State["bySeat"]["silent"][number]] } }],
  [
    "another observer is linked",
    { peers: new Map([...core.peers].map(([, peer]) => ["tab" as PeerId, { ...peer, seat: null }])) },
  ],
])("a node holds nothing while %s", (_, change) => {
  expect(open().hold(VOTE, { ...core, ...change })).toBe(false);
});

describe("a runtime that may hold attestations", () => {
  const start = () => createTestInbound({ seat: null }, { mayHoldAttestations: () => true });

  test("acknowledges them without a signature check", async () => {
    const inbound = start();
    inbound.send(2, VOTE);
    await settled();
    const bytes = inbound.runtime.wire.encode(VOTE).length;
    expect([inbound.asked(), inbound.delivered, inbound.consumed()]).toEqual([0, [], bytes]);
  });

  test("P18: verifies and delivers both attestations of an equivocation", async () => {
    const inbound = start();
    const second = of(attestation(2, B, FIRST));
    inbound.send(2, VOTE);
    inbound.send(2, second);
    await inbound.response();
    await inbound.response();
    expect(inbound.delivered.map(({ message }) => message)).toEqual([second, VOTE]);
    expect(isAccused(inbound.node.node, inbound.node.table.validators[2]?.signingKey, 1)).toBe(true);
  });
});
