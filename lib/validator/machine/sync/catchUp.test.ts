import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { genesisTip } from "@/lib/protocol/chain/validity";
import { carrying, finalized, peerOf, proposal, status } from "@/lib/protocol/consensus/testing/testMessages";
import { noteHead } from "@/lib/protocol/sync/sync";
import type { Range, RangeBlock, WireMessage } from "@/lib/protocol/wire/message";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { EMPTY_LOG } from "@/lib/validator/machine/state/log";
import {
  chainOf,
  nextBlock,
  PROPOSER,
  rangeBlock,
  rangeOf,
  type TestBlock,
  txOf,
} from "@/lib/validator/machine/testing/testChain";
import {
  answerTo,
  createTestNode,
  effectsOf,
  firstOf,
  notesOf,
  sentTo,
  type TestNode,
  transactionsOf,
} from "@/lib/validator/machine/testing/testNode";
import { pumpSync } from "./catchUp";

const { table } = createTestNode();
const CHAIN = chainOf(table, [["a"], ["b", "c"], [], ["d"], ["e"]]);
const TIP = CHAIN.at(-1) as TestBlock;
const at = (height: number): TestBlock => CHAIN[height - 1] as TestBlock;

const RANGE = rangeOf(1, CHAIN.map(rangeBlock));

/** Creates a validator in seat 1 whose peers have told it that the chain is five blocks long. */
function behind(...neighbours: readonly number[]): TestNode {
  const node = createTestNode();
  for (const other of neighbours) {
    node.link(other);
    const { blockId: tipId, certificate: tipCertificate } = TIP;
    node.hear(other, carrying(status({ height: 6, tipId, tipCertificate })));
  }
  return node;
}

const all = (node: TestNode, effects: NodeEffect[]): NodeEffect[] => [...effects, ...node.settle(effects)];
const blamed = (effects: readonly NodeEffect[]) =>
  effectsOf(effects, "blame").map(({ peer, rejection }) => [peer, rejection.code]);
const heightOf = (node: TestNode): number => node.node.core.tip.height;

describe("P22: a validator that is behind", () => {
  test("repeats its request when it returns from a fault, and still accepts the first response", () => {
    const node = behind(2);
    expect(sentTo(node.dispatch({ type: "woke" }), 2)).toContainEqual({ type: "wantRange", from: 1, count: 5 });
    node.settle(node.hear(2, RANGE));
    expect(heightOf(node)).toBe(5);
  });

  test("asks another peer at once if the peer that it has asked restarts, however often that peer restarts", () => {
    const node = behind(2, 3);
    const requests = () => {
      const effects = node.hear(2, { type: "hello", sealed: node.node.signedGenesis });
      return [2, 3].map((seat) => sentTo(effects, seat).filter(({ type }) => type === "wantRange").length);
    };
    expect([requests(), requests()]).toEqual([
      [0, 1],
      [0, 0],
    ]);
  });

  test("asks for the blocks between its tip and the peer's", () => {
    const node = createTestNode();
    node.link(2);
    const { blockId: tipId, certificate: tipCertificate } = TIP;
    const heard = node.hear(2, carrying(status({ height: 6, tipId, tipCertificate })));
    expect(sentTo(heard, 2)).toEqual([{ type: "wantRange", from: 1, count: 5 }]);
    expect(notesOf(heard, "behind")).toEqual([{ type: "behind", by: 5 }]);
    const again = node.hear(2, carrying(status({ height: 6, tipId, tipCertificate })));
    expect(notesOf(again, "behind")).toEqual([]);
  });

  test("reports once that no peer can serve the missing blocks", () => {
    const node = behind(2);
    const nothing: WireMessage = { type: "range", from: 1, blocks: [], prunedBelow: 9 };
    // The peer has pruned the blocks but may still have their transaction IDs, so the validator requests those IDs.
    expect(sentTo(node.hear(2, nothing), 2)).toEqual([{ type: "wantRange", from: 1, count: 257 }]);
    const effects = node.hear(2, nothing);
    expect(notesOf(effects, "unserved")).toEqual([{ type: "unserved", by: 5 }]);
    expect(sentTo(effects, 2)).toEqual([]);
    expect(notesOf(node.hear(2, nothing), "unserved")).toEqual([]);
  });

  test("stores a downloaded range of blocks and its new minimum voting height in one write, and enters the next height", () => {
    const node = behind(2);
    const effects = all(node, node.hear(2, RANGE));
    const [write] = effectsOf(effects, "write").filter(({ purpose }) => purpose.type === "final");
    expect(write?.batch.final?.blocks.map(({ blockId }) => blockId)).toEqual(CHAIN.map(({ blockId }) => blockId));
    expect(write?.batch.voteFloor).toBe(6);
    expect(heightOf(node)).toBe(5);
    expect(node.node.core.current.height).toBe(6);
    expect(node.node.log.range.size).toBe(5);
    expect(notesOf(effects, "final")).toHaveLength(5);
  });

  test("stores all certificates, but marks only the last one as verified", () => {
    const node = behind(2);
    all(node, node.hear(2, RANGE));
    expect(node.tables.blocks.map(({ certificate, certified }) => [certificate !== null, certified])).toEqual([
      [true, false],
      [true, false],
      [true, false],
      [true, false],
      [true, true],
    ]);
  });

  test("discards a certificate that belongs to another block", () => {
    const node = behind(2);
    const foreign = finalized(hashOf("another block"), [0, 1, 2], { height: 2, round: 0 });
    all(
      node,
      node.hear(
        2,
        rangeOf(
          1,
          RANGE.blocks.map((block, i) => (i === 1 ? { ...block, certificate: foreign } : block)),
        ),
      ),
    );
    expect(heightOf(node)).toBe(5);
    expect(node.tables.blocks[1]?.certificate).toBeNull();
  });

  test("verifies the last certificate, which proves the earlier blocks through their parent IDs", () => {
    const node = behind(2);
    const [verify] = effectsOf(node.hear(2, RANGE), "verifyRange");
    expect(verify?.checks.map(({ signature }) => signature)).toEqual(TIP.certificate.signatures);
  });

  test("stores a downloaded range only after both the signature check and the duplicate check have finished", () => {
    const node = behind(2);
    const heard = node.hear(2, RANGE);
    const responses = heard.flatMap((effect) => answerTo(effect, table, node.tables) ?? []);
    expect(responses).toHaveLength(2);
    const written = responses.map((response) => effectsOf(node.dispatch(response), "write").length);
    expect(written).toEqual([0, 1]);
  });

  test("requests the following range, not the same range, while a range is checked and stored", () => {
    const node = behind(2, 3);
    const heard = node.hear(2, rangeOf(1, RANGE.blocks.slice(0, 3)));
    const checked = heard.flatMap((effect) =>
      effectsOf(node.dispatch(answerTo(effect, table, node.tables) ?? { type: "exitIdle" }), "send"),
    );
    const requests = [...heard, ...checked].flatMap((effect) =>
      effect.type === "send" && effect.message.type === "wantRange" ? [effect.message] : [],
    );
    expect(requests).toEqual([{ type: "wantRange", from: 4, count: 2 }]);
  });

  test("applies ranges in height order, even if they arrive out of order", () => {
    const node = behind(2);
    node.node.sync.requests.clear();
    node.node.sync.requests.set(peerOf(2), { from: 1, count: 2, askedAtMs: 0 });
    node.node.sync.requests.set(peerOf(3), { from: 3, count: 3, askedAtMs: 0 });
    node.link(3);
    all(node, node.hear(3, rangeOf(3, RANGE.blocks.slice(2))));
    expect(heightOf(node)).toBe(0);
    all(node, node.hear(2, rangeOf(1, RANGE.blocks.slice(0, 2))));
    expect(heightOf(node)).toBe(5);
  });

  test("removes finalized transactions from its mempool", () => {
    const node = behind(2);
    all(node, node.hear(2, transactionsOf([txOf("c"), txOf("waits")])));
    all(node, node.hear(2, RANGE));
    expect([...node.node.pool.laneOf]).toHaveLength(1);
  });
});

describe("P22: a downloaded range of blocks", () => {
  const change = (height: number, changed: Partial<RangeBlock>): Range =>
    rangeOf(
      1,
      RANGE.blocks.map((block, i) => (i === height - 1 ? { ...block, ...changed } : block)),
    );
  const other = finalized(hashOf("another block"), [0, 1, 2], { height: 5, round: 0 });

  test.each<readonly [string, Range, string]>([
    ["no certificate at its end", change(5, { certificate: null }), "bad-certificate"],
    ["the certificate of another block", change(5, { certificate: other }), "bad-certificate"],
    ["the certificate of an earlier block", change(5, { certificate: at(4).certificate }), "bad-certificate"],
    [
      "a certificate of its block at another height",
      change(5, { certificate: finalized(TIP.blockId, [0, 1, 2], { height: 4, round: 0 }) }),
      "bad-certificate",
    ],
    [
      "a certificate below quorum",
      change(5, { certificate: finalized(TIP.blockId, [0, 1], { height: 5, round: 0 }) }),
      "bad-certificate",
    ],
    ["a block missing in the middle", rangeOf(1, RANGE.blocks.with(2, rangeBlock(at(4)))), "wrong-parent"],
    ["an altered header in the middle", change(2, { header: { ...at(2).header, timestampMs: 7 } }), "bad-timestamp"],
    ["a wrong parent", change(1, { header: { ...at(1).header, parentId: hashOf("else") } }), "wrong-parent"],
    ["a transaction missing", change(2, { body: at(2).body.slice(1) }), "bad-body"],
    ["a substituted transaction", change(2, { body: [txOf("b"), txOf("x")] }), "bad-log"],
    ["transactions in another order", change(2, { body: at(2).body.toReversed() }), "bad-log"],
    ["a duplicate transaction", change(4, { body: [txOf("a")] }), "duplicate-transaction"],
  ])("with %s is rejected, and its sender is blamed and not asked again", (_, range, code) => {
    const node = behind(2, 3);
    const effects = all(node, node.hear(2, range));
    expect(blamed(effects)).toEqual([[peerOf(2), code]]);
    expect([heightOf(node), node.tables.blocks.length]).toEqual([0, 0]);
    expect([node.node.sync.banned.has(peerOf(2)), node.node.sync.requests.has(peerOf(2))]).toEqual([true, false]);
    expect(sentTo(effects, 3)).toEqual([{ type: "wantRange", from: 1, count: 5 }]);
    all(node, node.hear(3, RANGE));
    expect(heightOf(node)).toBe(5);
  });

  test("with invalid signatures is rejected", () => {
    const node = behind(2, 3);
    const { peer } = firstOf(node.hear(2, RANGE), "verifyRange");
    const answered = node.dispatch({ type: "rangeVerified", peer, from: 1, valid: false });
    expect(blamed(answered)).toEqual([[peerOf(2), "bad-signature"]]);
    expect(heightOf(node)).toBe(0);
  });

  test("with a block above the size limit is rejected", () => {
    const node = createTestNode({ params: { maxBlockBytes: 2_048, maxTxBytes: 1_024 } });
    const body = ["a", "b", "c"].map((text) => txOf(text, 1_000));
    const block = nextBlock(node.table, { tip: genesisTip(node.table), log: EMPTY_LOG }, body);
    node.link(2);
    node.hear(2, {
      type: "certificate",
      certificate: nextBlock(node.table, { ...block, log: block.grown.log }, []).certificate,
    });
    const effects = all(node, node.hear(2, rangeOf(1, [rangeBlock(block)])));
    expect(blamed(effects)).toEqual([[peerOf(2), "block-too-large"]]);
    expect(heightOf(node)).toBe(0);
  });

  test("with a transaction that is already final is rejected", () => {
    const node = createTestNode({ chain: CHAIN.slice(0, 1) });
    node.link(2);
    const repeated = nextBlock(table, { tip: at(1).tip, log: at(1).grown.log }, [txOf("a")]);
    const next = nextBlock(table, { tip: repeated.tip, log: repeated.grown.log }, []);
    node.hear(2, { type: "certificate", certificate: next.certificate });
    const effects = all(node, node.hear(2, rangeOf(2, [rangeBlock(repeated), rangeBlock(next)])));
    expect(blamed(effects)).toEqual([[peerOf(2), "duplicate-transaction"]]);
  });
});

describe("P22: a late result of checking a downloaded range of blocks", () => {
  /**
   * The validator runs two checks in parallel on a downloaded range of blocks: one for bad signatures, and one for
   * duplicate transactions. This helper makes peer 2 send a range that fails the check named by `how` while the other
   * check is still running.
   */
  function refused(how: "signatures" | "repetition") {
    const node = behind(2, 3);
    const { purpose, ids } = firstOf(node.hear(2, RANGE), "lookUp");
    const verdict = (valid: boolean) => ({ type: "rangeVerified", peer: peerOf(2), from: 1, valid }) as const;
    const found = (height: number | null) =>
      ({
        type: "lookedUp",
        purpose,
        ids,
        places: ids.map(() => (height === null ? null : { height, index: 0 })),
      }) as const;
    expect(blamed(node.dispatch(how === "signatures" ? verdict(false) : found(0)))).toEqual([
      [peerOf(2), how === "signatures" ? "bad-signature" : "duplicate-transaction"],
    ]);
    return { node, verdict, found };
  }

  test("does not get the sender of the next range blamed", () => {
    const signatures = refused("signatures");
    signatures.node.hear(3, RANGE);
    expect(blamed(signatures.node.dispatch(signatures.found(0)))).toEqual([]);
    const repetition = refused("repetition");
    repetition.node.hear(3, RANGE);
    expect(blamed(repetition.node.dispatch(repetition.verdict(false)))).toEqual([]);
  });

  test("does not validate the next range, which waits for its own signature check", () => {
    const { node, verdict } = refused("repetition");
    const heard = node.hear(3, RANGE);
    node.dispatch(verdict(true));
    const found = present(answerTo(firstOf(heard, "lookUp"), table, node.tables), "the response to a look-up");
    const answered = node.dispatch(found);
    expect(effectsOf(answered, "write")).toEqual([]);
    expect(
      effectsOf(node.dispatch({ type: "rangeVerified", peer: peerOf(3), from: 1, valid: true }), "write"),
    ).toHaveLength(1);
  });

  test("reports no duplicate if consensus has finalized the range's own blocks meanwhile", () => {
    const node = behind(2);
    const { purpose, ids } = firstOf(node.hear(2, RANGE), "lookUp");
    const places = ids.map((_, index) => (index === 0 ? { height: 1, index: 0 } : null));
    expect(blamed(node.dispatch({ type: "lookedUp", purpose, ids, places }))).toEqual([]);
  });
});

const finalWrites = (effects: readonly NodeEffect[]) =>
  effectsOf(effects, "write").filter(({ batch }) => batch.final !== undefined);

describe("P12: when block sync races with consensus,", () => {
  test("the rest of a downloaded range is used if votes finalize its first block earlier", () => {
    const node = behind(2);
    const first = at(1);
    all(node, node.hear(2, transactionsOf(first.body)));
    all(node, node.hear(2, carrying(proposal(table, PROPOSER, first, { round: 0 }))));
    const range = node.hear(2, RANGE);
    const decided = node.hear(2, { type: "certificate", certificate: first.certificate });
    expect([heightOf(node), node.tables.blocks.length]).toEqual([1, 0]);
    all(node, decided);
    expect(heightOf(node)).toBe(1);
    expect(finalWrites(node.settle(range))).toHaveLength(1);
    expect(heightOf(node)).toBe(5);
    expect(node.tables.blocks.map(({ blockId }) => blockId)).toEqual(CHAIN.map(({ blockId }) => blockId));
  });
});

test.each([
  ["at once if none is arriving", -1, 0],
  ["2 s after the last delivery", 3, 5],
  ["after 10 s, however long deliveries continue", 60, 10],
])("P22: a validator that lacks the transactions of one final block requests the block %s", (_, lastS, askedS) => {
  const { node, link, hear } = createTestNode();
  link(2);
  hear(2, carrying(proposal(table, PROPOSER, at(1), { round: 0 })));
  hear(2, { type: "certificate", certificate: at(1).certificate });
  noteHead(node.sync, peerOf(2), 1);
  const sent = Array.from({ length: 12 }, (_, second) => {
    const [now, out] = [{ monotonicMs: 1_000 * second, wallMs: 0 }, [] as NodeEffect[]];
    if (second <= lastS) node.mempool.wants.deliveredAtMs.set(peerOf(2), now.monotonicMs);
    pumpSync({ node, now, out, queue: [], features: [] });
    return sentTo(out, 2);
  });
  expect(sent.findIndex(([message]) => message?.type === "wantRange")).toBe(askedS);
});
