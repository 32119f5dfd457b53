import { describe, expect, test } from "vitest";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { genesisTip } from "@/lib/protocol/chain/validity";
import { FUTURE_ROUNDS_MAX } from "@/lib/protocol/consensus/state";
import {
  attestation,
  attested,
  block,
  carrying,
  commitment,
  finalityVote,
  finalized,
  nullified,
  nullifyVote,
  peerOf,
  proposal,
  status,
} from "@/lib/protocol/consensus/testing/testMessages";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { AHEAD_PER_PEER_MAX } from "@/lib/validator/machine/state/state";
import { chainOf, type TestBlock } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, effectsOf, type TestNode } from "@/lib/validator/machine/testing/testNode";
import { admit, checkContextOf } from "./admit";

const { table } = createTestNode();
const CHAIN = chainOf(table, [[], [], []]);
const TIP = CHAIN.at(-1) as TestBlock;
const QUORUM = [0, 2, 3];
/** The height that the validator is deciding in these tests. */
const H = 4;
const A = block(table, 3, { height: H, round: 0 }, { parent: TIP.tip });

function linked(): TestNode {
  const node = createTestNode({ chain: CHAIN });
  node.link(2);
  return node;
}
const at = (round: number, height = H) => ({ round, height });
const of = (what: Parameters<typeof carrying>[0]) => carrying(what) as WireMessage;
const verdict = (node: TestNode, message: WireMessage, from = peerOf(2)): string => {
  const admission = admit(node.node, from, message, 0);
  return typeof admission === "object" ? `${admission.action} ${admission.code}` : admission;
};

describe("P23: when a validator screens incoming messages,", () => {
  const bundle = proposal(table, 3, A, at(0));
  test.each<readonly [string, WireMessage, string]>([
    ["a vote for the current height is verified", of(attestation(2, A.blockId, at(0))), "verify"],
    ["a vote for a round far ahead at the current height is verified", of(nullifyVote(2, at(9_999))), "verify"],
    ["a vote for a finalized height is ignored as stale", of(attestation(2, A.blockId, at(0, H - 1))), "ignore stale"],
    ["a vote for the next height is not verified yet", of(attestation(2, A.blockId, at(0, H + 1))), "ignore future"],
    ["a vote two heights ahead is ignored", of(attestation(2, A.blockId, at(0, H + 2))), "ignore future"],
    [
      "P17: its own vote for a height far ahead is verified, because it would prove that stored data was lost",
      of(attestation(1, A.blockId, at(0, 99))),
      "verify",
    ],
    [
      "P17: its own proposal for a height far ahead is verified",
      of(proposal(table, 1, block(table, 1, at(0, 99)), at(0, 99))),
      "verify",
    ],
    ["a VRF commitment for the current round is verified", of(commitment(table, 3, at(0))), "verify"],
    [
      "a VRF commitment for a round too far ahead is ignored",
      of(commitment(table, 3, at(FUTURE_ROUNDS_MAX + 1))),
      "ignore future",
    ],
    ["a proposal for the current round is verified", of(bundle), "verify"],
    [
      "a proposal for a round too far ahead is ignored",
      of(proposal(table, 3, A, at(FUTURE_ROUNDS_MAX + 1))),
      "ignore future",
    ],
    ["a certificate for any round of the current height is verified", of(nullified(QUORUM, at(9_999))), "verify"],
    [
      "a certificate for a failed round of a finalized height is ignored as stale",
      of(nullified(QUORUM, at(0, H - 1))),
      "ignore stale",
    ],
    [
      "an attestation certificate for the next height is not verified yet",
      of(attested(A.blockId, QUORUM, at(0, H + 1))),
      "ignore future",
    ],
    [
      "P22: a finality certificate for a height far ahead is verified",
      of(finalized(A.blockId, QUORUM, at(0, 99))),
      "verify",
    ],
    ["a second copy of the tip's finality certificate is ignored", of(TIP.certificate), "ignore duplicate"],
    [
      "a finality certificate for the tip with another round and other signers is ignored as a duplicate",
      of(finalized(TIP.blockId, [1, 2, 3], at(5, H - 1))),
      "ignore duplicate",
    ],
    [
      "P24: a finality certificate for a different block at the tip's height is verified",
      of(finalized(hashOf("x"), QUORUM, at(0, H - 1))),
      "verify",
    ],
    [
      "P24: a finality certificate for an unknown block at an earlier height is compared with the stored chain",
      of(finalized(hashOf("x"), QUORUM, at(0, 1))),
      "compare",
    ],
    ["a peer's status message is verified", of(status({ height: H })), "verify"],
    [
      "evidence of double signing is verified",
      { type: "evidence", evidence: { first: nullifyVote(2, at(0)), second: finalityVote(2, A.blockId, at(0)) } },
      "verify",
    ],
    ["an announcement of transaction IDs is delivered without verification", { type: "announce", ids: [] }, "deliver"],
    [
      "an unrequested range of blocks is ignored",
      { type: "range", from: 5, blocks: [], prunedBelow: 0 },
      "ignore unwanted",
    ],
    ["an unrequested block is ignored", { type: "block", header: A.header, txIds: [] }, "ignore unwanted"],
  ])("%s", (_, message, expected) => {
    expect(verdict(linked(), message)).toBe(expected);
  });

  test("blocks are admitted once, and only from the peer that was asked for them", () => {
    const node = linked();
    const tip = finalized(hashOf("x"), QUORUM, at(0, 9));
    node.hear(2, of(tip));
    const range: WireMessage = { type: "range", from: H, blocks: [], prunedBelow: 0 };
    expect([verdict(node, range, peerOf(3)), verdict(node, range)]).toEqual(["ignore wrong-network", "deliver"]);
    // After a response without blocks, the validator asks the same peer for an outline (the blocks' transaction IDs).
    for (let responses = 0; responses < 2; responses++) node.hear(2, range);
    expect(verdict(node, range)).toBe("ignore unwanted");
    node.hear(2, of(attested(A.blockId, QUORUM, at(0))));
    expect(verdict(node, { type: "block", header: A.header, txIds: [] })).toBe("deliver");
  });

  test("a known message is not verified again", () => {
    const node = linked();
    const messages: WireMessage[] = [
      of(commitment(table, 3, at(0))),
      of(bundle),
      of(attestation(2, A.blockId, at(0))),
      of(nullifyVote(3, at(1))),
      of(nullified(QUORUM, at(5))),
      of(attested(A.blockId, QUORUM, at(4))),
    ];
    for (const message of messages) node.hear(2, message);
    expect(messages.map((message) => verdict(node, message))).toEqual(messages.map(() => "ignore duplicate"));
    const other = { ...bundle, nullifications: [nullified(QUORUM, at(2))] };
    // The proposal is known, but it now carries an unknown certificate, so it must be verified.
    expect(verdict(node, of(other))).toBe("verify");
    expect(verdict(node, of(nullifyVote(2, at(0))))).toBe("verify");
    // P18: a second attestation by seat 2, for another block, is verified because it could prove double signing.
    expect(verdict(node, of(attestation(2, hashOf<BlockId>("b"), at(0))))).toBe("verify");
  });

  test("evidence of double signing is ignored if that validator already has evidence against it at that height", () => {
    const node = linked();
    const [first, second] = [nullifyVote(2, at(0)), finalityVote(2, A.blockId, at(0))];
    const message: WireMessage = { type: "evidence", evidence: { first, second } };
    node.hear(3, message);
    expect(verdict(node, message)).toBe("ignore duplicate");
  });
});

describe("P23: messages of the next height", () => {
  test(`are buffered, up to ${AHEAD_PER_PEER_MAX} per peer, and checked when that height begins`, () => {
    const node = linked();
    for (let i = 0; i < 200; i++) verdict(node, of(attestation(2, hashOf<BlockId>(`${i}`), at(0, H + 1))));
    expect(node.node.peers.get(peerOf(2))?.ahead).toHaveLength(AHEAD_PER_PEER_MAX);
    const next = chainOf(table, [[], [], [], [], []]);
    node.hear(2, of((next[4] as TestBlock).certificate));
    const range = {
      type: "range",
      from: H,
      blocks: next.slice(3).map(({ header, body, certificate }) => ({ header, body, certificate })),
      prunedBelow: 0,
    } as const;
    const settled = node.settle(node.hear(2, range));
    expect(effectsOf(settled, "reconsider")).toHaveLength(AHEAD_PER_PEER_MAX);
    expect(node.node.peers.get(peerOf(2))?.ahead).toEqual([]);
  });
});

test("P23: only one unverified proposal for the next height is buffered per peer", () => {
  const node = linked();
  for (let round = 0; round < 9; round++) {
    verdict(node, of(proposal(table, 3, A, at(round, H + 1))));
    verdict(node, of(nullifyVote(2, at(round, H + 1))));
  }
  const kinds = node.node.peers.get(peerOf(2))?.ahead.map(({ type }) => type);
  expect([kinds?.length, kinds?.filter((kind) => kind === "proposal").length]).toEqual([10, 1]);
});

test("P5: an early VRF commitment is buffered if it is at most two heights ahead", () => {
  const node = linked();
  const [soon, late] = [commitment(table, 3, at(0, H + 2)), commitment(table, 3, at(0, H + 3))];
  for (const message of [of(soon), of(late), of(attestation(2, A.blockId, at(0, H + 2)))]) verdict(node, message);
  expect(node.node.peers.get(peerOf(2))?.ahead).toEqual([of(soon)]);
});

describe("P25: the first message on a link", () => {
  const foreign = { genesis: { ...table.genesis, name: "another table" }, attempt: 0, acknowledgements: [] };

  test("must be a handshake with this network's genesis, or later messages are ignored", () => {
    const node = createTestNode();
    node.dispatch({ type: "peerUp", peer: peerOf(2), seat: 2 });
    expect(verdict(node, of(status()))).toBe("ignore wrong-network");
    // P19: a peer sends a `hello` with `sealed: null` to announce that it supports transaction predecessors (which
    // transaction must precede which). This `hello` carries no genesis to check, so the validator delivers it.
    expect(verdict(node, { type: "hello", sealed: null })).toBe("deliver");
    expect(verdict(node, { type: "hello", sealed: foreign })).toBe("ignore wrong-network");
    expect(verdict(node, of(status()))).toBe("ignore wrong-network");
    expect(verdict(node, { type: "hello", sealed: node.signedGenesis })).toBe("deliver");
    node.hear(2, { type: "hello", sealed: node.signedGenesis });
    expect(verdict(node, of(status()))).toBe("verify");
  });

  test("is ignored if the link does not exist", () => {
    expect(verdict(linked(), of(status()), peerOf(7))).toBe("ignore wrong-network");
    expect(verdict(linked(), { type: "hello", sealed: null }, peerOf(7))).toBe("ignore wrong-network");
  });
});

test("P23: a validator skips a certificate's signature checks only if it already holds an equivalent certificate", () => {
  const node = linked();
  const certificate = nullified(QUORUM, at(3));
  node.hear(2, of(certificate));
  node.hear(2, of(attested(A.blockId, QUORUM, at(4))));
  const { holds, height, seed } = checkContextOf(node.node);
  expect([height, seed]).toEqual([H, TIP.tip.seed]);
  expect(holds(nullified([0, 1, 2], at(3)))).toBe(true);
  expect(holds(attested(A.blockId, [0, 1, 2], at(4)))).toBe(true);
  expect(holds(attested(hashOf("other"), QUORUM, at(4)))).toBe(false);
  expect(holds(nullified(QUORUM, at(2)))).toBe(false);
  expect(holds(TIP.certificate)).toBe(true);
  expect(holds(finalized(hashOf("other"), QUORUM, at(0, H - 1)))).toBe(false);
  expect(holds(finalized(genesisTip(table).id, QUORUM, at(0, 0)))).toBe(false);
});
