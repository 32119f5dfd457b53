import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { Header } from "@/lib/protocol/chain/header";
import type { TxId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { genesisTip } from "@/lib/protocol/chain/validity";
import {
  attested,
  betaOf,
  carrying,
  commitment,
  nullified,
  peerOf,
  proposal,
} from "@/lib/protocol/consensus/testing/testMessages";
import { FETCH_RETRY_MS } from "@/lib/protocol/gossip/fetcher";
import { admit } from "@/lib/validator/machine/admit";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { EMPTY_LOG } from "@/lib/validator/machine/state/log";
import { chainOf, idIn, nextBlock, PROPOSER, type TestBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNode,
  effectsOf,
  linked,
  notesOf,
  sentTo,
  type TestNode,
  type TestNodeOptions,
  transactionsOf,
} from "@/lib/validator/machine/testing/testNode";

const { table } = createTestNode();
const AT_GENESIS = { tip: genesisTip(table), log: EMPTY_LOG };
const BODY = [txOf("first"), txOf("second"), txOf("third")];
const BLOCK = nextBlock(table, AT_GENESIS, BODY);

const propose = (node: TestNode, block: TestBlock, from = PROPOSER, ids = block.txIds): NodeEffect[] =>
  node.hear(
    from,
    carrying({ ...proposal(table, block.header.proposer, block, { round: block.header.round }), txIds: ids }),
  );
/** Simulates the store's and the verifier's responses to `effects`. Returns `effects` and all resulting effects. */
const all = (node: TestNode, effects: NodeEffect[]): NodeEffect[] => [...effects, ...node.settle(effects)];
const votes = (effects: readonly NodeEffect[]): string[] =>
  effectsOf(effects, "write").flatMap(({ vote }) => (vote === null ? [] : [vote.type]));
const refusals = (effects: readonly NodeEffect[]) => notesOf(effects, "refused") as { readonly code: string }[];

describe("P8: a proposed block", () => {
  test("is fetched from its proposer, validated, stored with its transactions (P16) and attested", () => {
    const node = linked();
    const proposed = all(node, propose(node, BLOCK));
    expect(sentTo(proposed, PROPOSER)).toContainEqual({ type: "want", ids: BLOCK.txIds });
    expect(votes(proposed)).toEqual([]);
    const heard = node.hear(PROPOSER, transactionsOf(BODY));
    const settled = all(node, heard);
    expect(votes(settled)).toEqual(["attest"]);
    const candidates = effectsOf(settled, "write").flatMap(({ batch }) => batch.candidates ?? []);
    expect(candidates).toEqual([{ blockId: BLOCK.blockId, header: BLOCK.header, txIds: BLOCK.txIds, body: BODY }]);
  });

  test("whose transactions are all in the mempool is attested without a download", () => {
    const node = linked();
    all(node, node.hear(1, transactionsOf(BODY)));
    const proposed = all(node, propose(node, BLOCK));
    expect(sentTo(proposed, PROPOSER).filter(({ type }) => type === "want")).toEqual([]);
    expect(votes(proposed)).toEqual(["attest"]);
  });

  test("whose transactions are still being checked for duplicates is attested without receiving them again", () => {
    const node = linked();
    const heard = node.hear(1, transactionsOf(BODY));
    all(node, propose(node, BLOCK));
    expect(votes(all(node, heard))).toEqual(["attest"]);
  });

  test("is fetched from another peer when its proposer does not respond", () => {
    const node = linked();
    all(node, propose(node, BLOCK));
    node.wait(FETCH_RETRY_MS);
    const retried = node.dispatch({ type: "timer", timer: { type: "retry" }, lateMs: 0 });
    expect([0, 1].flatMap((other) => sentTo(retried, other))).toEqual([{ type: "want", ids: BLOCK.txIds }]);
  });

  test("that is empty is attested at once, without a store lookup", () => {
    const node = linked();
    const empty = nextBlock(table, AT_GENESIS, []);
    const proposed = propose(node, empty);
    expect(effectsOf(proposed, "lookUp")).toEqual([]);
    expect(votes(proposed)).toEqual(["attest"]);
  });

  const wrong = (change: Partial<Header>) => nextBlock(table, AT_GENESIS, BODY, change);
  test.each<readonly [string, TestBlock, string]>([
    ["a wrong parent", wrong({ parentId: hashOf("elsewhere") }), "wrong-parent"],
    ["a timestamp that is not after its parent's", wrong({ timestampMs: AT_GENESIS.tip.timestampMs }), "bad-timestamp"],
    ["a wrong transaction log size", wrong({ logSize: 7 }), "bad-log"],
    ["a wrong randomness seed", wrong({ seedAfter: hashOf("chosen") }), "wrong-seed"],
  ])("with %s is refused", (_, block, code) => {
    const node = linked();
    all(node, node.hear(1, transactionsOf(BODY)));
    const proposed = all(node, propose(node, block));
    expect(refusals(proposed)).toMatchObject([{ code }]);
    expect(votes(proposed)).toEqual([]);
  });

  test("with more bytes than a block may have is refused", () => {
    const node = linked({ params: { maxBlockBytes: 2048, maxTxBytes: 1024 } });
    const body = ["a", "b", "c"].map((text) => txOf(text, 1000));
    all(node, node.hear(1, transactionsOf(body)));
    const block = nextBlock(node.table, { tip: genesisTip(node.table), log: EMPTY_LOG }, body);
    const proposed = all(node, node.hear(PROPOSER, carrying(proposal(node.table, PROPOSER, block, { round: 0 }))));
    expect(refusals(proposed)).toMatchObject([{ code: "block-too-large" }]);
  });

  test("with a transaction that is final already is refused", () => {
    const chain = chainOf(table, [["first"]]);
    const node = linked({ chain });
    const [tip] = chain as [TestBlock];
    const again = nextBlock(table, { tip: tip.tip, log: tip.grown.log }, BODY);
    const message = carrying(proposal(table, PROPOSER, again, { round: 0, height: 2 }));
    const proposed = all(node, node.hear(PROPOSER, message));
    const settled = all(node, node.hear(PROPOSER, transactionsOf(BODY)));
    expect(refusals([...proposed, ...settled])).toMatchObject([{ code: "duplicate-transaction" }]);
  });

  test("is not rejected as a duplicate when sync finalizes the same block", () => {
    const node = linked();
    all(node, node.hear(1, transactionsOf(BODY)));
    const proposed = propose(node, BLOCK);
    const purpose = present(
      effectsOf(proposed, "lookUp").find((effect) => effect.purpose.type === "block"),
      "a look-up",
    ).purpose;
    // Simulate a race: while the validator was looking up the block's transaction IDs in the store, catch-up sync
    // stored the same block. The state machine has not yet learned that the block is stored.
    const places = BLOCK.txIds.map((_, index) => ({ height: 1, index }));
    const answered = node.dispatch({ type: "lookedUp", purpose, ids: BLOCK.txIds, places });
    expect(refusals(answered)).toEqual([]);
  });
});

describe("P7: a proposal's signature does not cover the transaction IDs", () => {
  /**
   * In these tests, a peer other than the proposer relays the proposer's genuine header, but attaches the wrong
   * transaction IDs.
   */
  const others = [txOf("other"), txOf("sort"), txOf("of thing")];
  const foreign = others.map((tx) => idIn(table, tx));

  test.each<readonly [string, readonly TxId[]]>([
    ["of other transactions", foreign],
    ["of unknown transactions", ["x", "y", "z"].map((name) => hashOf<TxId>(name))],
    ["in another order", BLOCK.txIds.toReversed()],
  ])("so if a relaying peer attaches IDs %s, the validator fetches the right IDs and attests", (_, ids) => {
    const node = linked();
    all(node, node.hear(1, transactionsOf([...BODY, ...others])));
    const relayed = all(node, propose(node, BLOCK, 1, ids));
    expect(refusals(relayed)).toEqual([]);
    // The validator requests the correct transaction IDs, and asks the proposer first.
    expect(sentTo(relayed, PROPOSER)).toContainEqual({ type: "wantBlock", blockId: BLOCK.blockId });
    const { header, txIds } = BLOCK;
    expect(votes(all(node, node.hear(PROPOSER, { type: "block", header, txIds })))).toEqual(["attest"]);
  });

  test("so a peer that sends wrong IDs for a certified block cannot stall the validator", () => {
    const node = linked();
    all(node, node.hear(1, transactionsOf(BODY)));
    node.hear(0, carrying(commitment(table, PROPOSER, { round: 0 })));
    const certified = all(node, node.hear(1, carrying(attested(BLOCK.blockId, [0, 1, 3], { round: 0 }))));
    expect(sentTo(certified, 0)).toContainEqual({ type: "wantBlock", blockId: BLOCK.blockId });
    const { header, txIds } = BLOCK;
    all(node, node.hear(0, { type: "block", header, txIds: foreign }));
    node.wait(FETCH_RETRY_MS);
    const retried = node.dispatch({ type: "timer", timer: { type: "retry" }, lateMs: 0 });
    expect(sentTo(retried, 1)).toContainEqual({ type: "wantBlock", blockId: BLOCK.blockId });
    expect(votes(all(node, node.hear(1, { type: "block", header, txIds })))).toEqual(["finality"]);
  });

  test("and an unrequested block, or a block with the wrong number of IDs, is not accepted", () => {
    const node = linked();
    const { header, txIds } = BLOCK;
    expect(node.hear(1, { type: "block", header, txIds })).toEqual([]);
    node.hear(1, carrying(attested(BLOCK.blockId, [0, 1, 3], { round: 0 })));
    node.hear(1, { type: "block", header, txIds: txIds.slice(1) });
    expect(node.node.blocks.assembly.blocks.get(BLOCK.blockId)?.header).toBeNull();
  });
});

describe("P20: the VRF proof of a re-proposed block whose round this validator never saw", () => {
  const certificate = attested(BLOCK.blockId, [0, 1, 3], { round: 0 });
  /** Creates a validator in round 1, and sends it a proposal that repeats the block of round 0. */
  function carried(): { readonly node: TestNode; readonly effects: NodeEffect[] } {
    const node = linked();
    all(node, node.hear(1, transactionsOf(BODY)));
    all(node, node.hear(1, carrying(nullified([0, 1, 3], { round: 0 }))));
    const bundle = proposal(table, 1, BLOCK, { round: 1 }, { carriedFrom: 0, attestation: certificate });
    return { node, effects: all(node, node.hear(1, carrying(bundle))) };
  }

  test("is verified with the committer's key before the block is validated", () => {
    const { node, effects } = carried();
    expect(votes(effects)).toEqual([]);
    expect(effectsOf(effects, "verifyDraw")).toMatchObject([
      { blockId: BLOCK.blockId, check: { proof: BLOCK.header.commitmentProof } },
    ]);
    const verified = node.dispatch({ type: "drawVerified", blockId: BLOCK.blockId, beta: betaOf(PROPOSER) });
    expect(votes(verified)).toEqual(["attest"]);
  });

  test.each([
    ["a proof that does not verify", null, "bad-vrf"],
    ["a proof that selects another proposer", betaOf(0), "wrong-proposer"],
  ])("gets the block refused if it is %s", (_, beta, code) => {
    const { node } = carried();
    expect(refusals(node.dispatch({ type: "drawVerified", blockId: BLOCK.blockId, beta }))).toMatchObject([{ code }]);
  });
});

describe("P20: a new block whose VRF proof differs from the proof in the round's commitment", () => {
  /**
   * Creates a validator and sends it a round's VRF commitment (the message that selects the proposer) and then the
   * proposed block. The two messages carry different proofs of the same VRF output, which a faulty validator can
   * produce.
   */
  function proposed() {
    const node = linked();
    all(
      node,
      node.hear(0, carrying({ ...commitment(table, PROPOSER, { round: 0 }), proof: new Uint8Array(80).fill(77) })),
    );
    const effects = all(node, propose(node, BLOCK));
    const bodies = all(node, node.hear(PROPOSER, transactionsOf(BODY)));
    return { node, effects: [...effects, ...bodies] };
  }

  test.each<readonly [string, ReturnType<typeof betaOf> | null, readonly string[]]>([
    ["is attested when its own proof selects the proposer", betaOf(PROPOSER), ["attest"]],
    ["is refused when its proof does not verify", null, []],
    ["is refused when its proof selects another proposer", betaOf(0), []],
  ])("%s", (_, beta, expected) => {
    const { node, effects } = proposed();
    expect(votes(effects)).toEqual([]);
    expect(effectsOf(effects, "verifyDraw")).toMatchObject([{ check: { proof: BLOCK.header.commitmentProof } }]);
    expect(votes(node.dispatch({ type: "drawVerified", blockId: BLOCK.blockId, beta }))).toEqual(expected);
  });
});

describe("P7: a block that this validator builds", () => {
  /** Creates the validator of seat 0, fills its mempool, makes it the proposer of round 0, and returns its proposal. */
  function proposed(options: TestNodeOptions, fill: (node: TestNode) => void) {
    const node = createTestNode({ seat: 0, ...options });
    const waiting = [...node.began, ...[1, 2, 3].flatMap((other) => node.link(other))];
    fill(node);
    const effects = node.settle(waiting);
    const [message] = sentTo(effects, 2).filter(({ type }) => type === "proposal");
    if (message?.type !== "proposal") throw new Error("there is a proposal");
    return { message, effects, ...message.bundle };
  }
  const fill = (node: TestNode): void => {
    all(node, node.hear(2, transactionsOf(BODY.slice(0, 2))));
    all(node, node.hear(3, transactionsOf(BODY.slice(2))));
  };

  test("takes transactions from each peer's mempool queue in turn, extends the tip, and is attested by a peer", () => {
    const { message, effects, header, txIds } = proposed({}, fill);
    expect(votes(effects)).toEqual(["propose", "attest"]);
    const ids = BODY.map((tx) => idIn(table, tx));
    expect(txIds).toEqual([ids[2], ids[0], ids[1]]);
    expect(header).toMatchObject({ height: 1, round: 0, proposer: 0, parentId: table.networkId });
    expect(header.timestampMs).toBe(table.genesis.genesisTimeMs + 1_000); // P15
    const other = linked();
    all(other, other.hear(1, transactionsOf(BODY)));
    expect(votes(all(other, other.hear(0, message)))).toEqual(["attest"]);
  });

  test("P15: has a later timestamp than its parent, even if the local clock is behind", () => {
    const { header } = proposed({}, (node) => {
      node.wait(-50_000);
      fill(node);
    });
    expect(header.timestampMs).toBe(table.genesis.genesisTimeMs + 1);
  });

  test("leaves the last of the chain's transaction capacity (`maxLogSize`) free for validator set changes", () => {
    expect(proposed({ params: { maxLogSize: 3 } }, fill).header).toMatchObject({ txCount: 2, logSize: 2 });
  });
});

describe("P13: a validator that is still downloading a proposed block", () => {
  test("serves its header and transaction IDs on request, and ignores a request for an unknown block", () => {
    const node = linked();
    all(node, propose(node, BLOCK));
    const { header, txIds, blockId } = BLOCK;
    expect(sentTo(node.hear(1, { type: "wantBlock", blockId }), 1)).toEqual([{ type: "block", header, txIds }]);
    expect(sentTo(node.hear(1, { type: "wantBlock", blockId: hashOf("other") }), 1)).toEqual([]);
  });

  test("P23: sends nothing to a peer that has not completed the handshake", () => {
    const node = linked();
    node.dispatch({ type: "peerUp", peer: peerOf(9), seat: null });
    const receivers = effectsOf(all(node, propose(node, BLOCK)), "send").flatMap(({ to }) => to);
    expect(receivers).toContain(peerOf(PROPOSER));
    expect(receivers).not.toContain(peerOf(9));
    const request = { type: "wantBlock", blockId: BLOCK.blockId } as const;
    expect(admit(node.node, peerOf(9), request, 0)).toMatchObject({ action: "ignore", code: "wrong-network" });
  });
});
