/**
 * Tests how a validator handles forged validator set changes and fake seat requests (P29, P31). An attacker can send
 * both without holding a validator's key.
 */
import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { withSet } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import { changeIdOf, changeTransaction, NO_CONSENT, type SeatChange } from "@/lib/protocol/chain/seatChange";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { commitment, peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { vrfKey } from "@/lib/protocol/crypto/ecvrf";
import { admit } from "@/lib/validator/machine/admit";
import { ASK_RATE, ASKS_MAX } from "@/lib/validator/machine/state/seatingState";
import { idIn, PROPOSER, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, effectsOf, type TestNode, transactionsOf } from "@/lib/validator/machine/testing/testNode";
import { CHANGES_PER_BLOCK_MAX } from "./changes";

/** Derives a real public key, because a change is valid only if the newcomer's keys are points on the curve. */
const pointOf = (secret: number) => toHex(vrfKey(new Uint8Array(32).fill(secret)).publicKey) as PublicKey;
const table = withSet(createTestNode({ params: { awayMs: 0 } }).table, {
  from: 1,
  seats: [1, 2, 3, 4].map((i) => ({ signingKey: pointOf(i), vrfKey: pointOf(100 + i), name: `seat ${i}` })),
});
const about = { before: present(table.setHash, "the hash of the set"), until: 100 };
const REMOVAL: SeatChange = { type: "remove", ...about, seat: 2 };
const STRANGER = 9;

function linked(limits: Partial<Params> = {}): TestNode {
  const node = createTestNode({ seat: PROPOSER, params: { awayMs: 0 } });
  node.node.table = { ...table, params: { ...table.params, ...limits } };
  for (const other of [0, 1, 2, STRANGER]) node.link(other);
  return node;
}

describe("P29: a proposer that has validator set changes in its mempool", () => {
  const GENUINE = 1;
  const approvalsOf = (mark: number) =>
    [0, 1, 2].map((seat) => ({ seat, vouched: true, signature: new Uint8Array(64).fill(mark) }));
  const changeOf = (mark: number, salt: number): Transaction =>
    changeTransaction(
      { change: REMOVAL, consent: NO_CONSENT, approvals: approvalsOf(mark) },
      Uint8Array.of(salt >> 8, salt),
    );
  const FORGED = Array.from({ length: 600 }, (_, i) => changeOf(2, i));

  /** Returns the block that the validator proposes from these transactions, and the number of changes it verified. */
  function propose(node: TestNode, txs: readonly Transaction[]) {
    node.settle(node.hear(1, transactionsOf(txs)));
    const drawn = node.hear(0, { type: "commitment", commitment: commitment(table, PROPOSER, { round: 0 }) });
    const asked = effectsOf(drawn, "verifyChange");
    const after = asked.flatMap(({ id, checks }) =>
      node.dispatch({ type: "changeVerified", id, valid: checks.every(({ signature }) => signature[0] === GENUINE) }),
    );
    const [block] = effectsOf(after, "write").flatMap(({ batch }) => batch.candidates ?? []);
    return {
      block: present(block, "a proposed block"),
      verified: asked.length + effectsOf(after, "verifyChange").length,
    };
  }

  test("includes 600 forged changes in order as ordinary transactions, and verifies only a few", () => {
    const txs = [...FORGED, txOf("pay ada")];
    const { block, verified } = propose(linked(), txs);
    expect(block.txIds).toEqual(txs.map((tx) => idIn(table, tx)));
    expect([block.header.seatsAfter, verified]).toEqual([table.setHash, CHANGES_PER_BLOCK_MAX]);
  });

  test("finds the genuine change behind its forged copies, and puts it first", () => {
    const node = linked();
    const id = changeIdOf(table.networkId, REMOVAL);
    node.hear(2, { type: "ask", change: REMOVAL, consent: NO_CONSENT });
    for (const approval of approvalsOf(GENUINE)) node.hear(approval.seat, { type: "approval", id, approval });
    const genuine = changeOf(GENUINE, 0);
    const { block } = propose(node, [...FORGED, genuine]);
    expect([block.txIds[0], block.txIds.length]).toEqual([idIn(table, genuine), FORGED.length + 1]);
    expect(block.header.seatsAfter).not.toBe(table.setHash);
  });

  test.each([{ maxBlockTxs: 1 }, { maxBlockBytes: 4_096 }])(
    "puts an approved change ahead of 200 earlier transactions, without exceeding the block limit %j",
    (limits) => {
      const node = linked(limits);
      const id = changeIdOf(table.networkId, REMOVAL);
      node.hear(2, { type: "ask", change: REMOVAL, consent: NO_CONSENT });
      for (const approval of approvalsOf(GENUINE)) node.hear(approval.seat, { type: "approval", id, approval });
      const genuine = changeOf(GENUINE, 0);
      const { block } = propose(node, [...Array.from({ length: 200 }, (_, at) => txOf(`pay ${at}`, 64)), genuine]);
      const fitting =
        "maxBlockTxs" in limits ? 0 : Math.floor((4_096 - encodedTxBytes(genuine)) / encodedTxBytes(txOf("", 64)));
      expect([block.txIds[0], block.txIds.length]).toEqual([idIn(table, genuine), 1 + fitting]);
    },
  );
});

describe("P31: fake requests to change the validator set", () => {
  const EVE = 8;
  const keyOf = (name: string): PublicKey => hashOf(name);
  const askOf = (name: string) => {
    const newcomer = { signingKey: keyOf(name), vrfKey: keyOf(`${name}'s VRF`), name };
    return { type: "ask", change: { type: "replace", ...about, seat: 0, newcomer }, consent: NO_CONSENT } as const;
  };
  const isHeld = ({ node }: TestNode, change: SeatChange): boolean =>
    node.bySeat.asks.has(changeIdOf(table.networkId, change));
  function withEve(): TestNode {
    const node = linked();
    node.dispatch({ type: "peerUp", peer: peerOf(EVE), seat: null, key: keyOf("eve") });
    node.hear(EVE, { type: "hello", sealed: node.signedGenesis });
    return node;
  }

  test("cannot make a validator forget a connected candidate's real request, or how long it has known the candidate", () => {
    const node = withEve();
    node.hear(EVE, askOf("eve"));
    for (let i = 0; i < 5 * ASKS_MAX; i++) node.hear(STRANGER, askOf(`made up ${i}`));
    const [{ asks }, { knownSince }] = [node.node.bySeat, node.node.seating];
    expect([isHeld(node, askOf("eve").change), asks.size, knownSince.size]).toEqual([true, ASKS_MAX, 2 * ASKS_MAX]);
    expect([...knownSince.keys()][0]).toContain(keyOf("eve"));
  });

  test("that a candidate has relayed do not get the candidate's real request rate-limited", () => {
    const { node } = withEve();
    for (let i = 0; i < ASK_RATE.burst; i++) admit(node, peerOf(EVE), askOf(`made up ${i}`), 1_000);
    expect(admit(node, peerOf(EVE), askOf("one more"), 1_000)).toMatchObject({ code: "rate-limited" });
    expect(admit(node, peerOf(EVE), askOf("eve"), 1_000)).toBe("verify");
  });

  test("do not replace a validator's request to remove its own seat, whichever comes first", () => {
    const node = linked();
    const forged = { ...REMOVAL, until: 1e9 };
    for (const [from, change] of [
      [STRANGER, forged],
      [2, REMOVAL],
      [STRANGER, forged],
    ] as const)
      node.hear(from, { type: "ask", change, consent: NO_CONSENT });
    expect([isHeld(node, REMOVAL), isHeld(node, forged)]).toEqual([true, false]);
  });
});
