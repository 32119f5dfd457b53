/** Tests the parameter `submitters` on a single node (P19). The peers here send what a modified node would send. */

import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { fromHex, toHex } from "@/lib/base/bytes";
import { checksOf } from "@/lib/protocol/chain/checks";
import { withSet } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { changeIdOf, changeIn, changeTransaction, NO_CONSENT, type SeatChange } from "@/lib/protocol/chain/seatChange";
import { type SubmitterProof, submitterBytes } from "@/lib/protocol/chain/submitter";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { publicKeyOf, verifyZip215 } from "@/lib/protocol/crypto/ed25519";
import { signWith } from "@/lib/protocol/crypto/signer";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { admit, checkContextOf } from "@/lib/validator/machine/admit";
import { FEATURES } from "@/lib/validator/machine/features";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { idIn, txOf } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNode,
  effectsOf,
  firstOf,
  notesOf,
  sentTo,
  type TestNode,
  type TestNodeOptions,
} from "@/lib/validator/machine/testing/testNode";
import { submitChange } from "./admission";
import { FORGED_PAUSE_MS } from "./submitters";

const secretOf = (mark: number) => new Uint8Array(32).fill(mark);
const keyOf = (mark: number) => toHex(publicKeyOf(secretOf(mark))) as PublicKey;
const [LISTED, UNLISTED] = [50, 51];
const params = { dedupWindow: 1_024, submitters: [keyOf(LISTED)] };
const founded = createTestNode({ params }).table;
const OBSERVER = 9;
const SESSION = hashOf<PublicKey>("session");
const TX = txOf("pay ada");

const proofOf = (mark: number, session = SESSION): SubmitterProof => ({
  type: "submitter",
  key: keyOf(mark),
  session,
  signature: signWith(secretOf(mark), submitterBytes(session)),
});

function linked(options: TestNodeOptions = {}): TestNode {
  const node = createTestNode({ params, ...options });
  node.node.mempool.holdUntilMs = null;
  node.link(0);
  node.dispatch({ type: "peerUp", peer: peerOf(OBSERVER), seat: null, session: SESSION });
  node.hear(OBSERVER, { type: "hello", sealed: node.signedGenesis });
  return node;
}

const all = (node: TestNode, effects: NodeEffect[]): NodeEffect[] => [...effects, ...node.settle(effects)];
const gossip = (...txs: Transaction[]): WireMessage => ({
  type: "transactions",
  txs,
  after: txs.map(() => "none"),
  pendingAt: 0,
});
const pooled = ({ node }: TestNode) => [...node.pool.laneOf.keys()];
const submit = (node: TestNode) =>
  firstOf(all(node, node.dispatch({ type: "submit", request: 0, txs: [TX] })), "respond");
const REFUSED = { ok: false, rejection: { code: "not-submitter" } };

test.each([
  ["a validator", 1],
  ["a relaying non-validator node", null],
])(
  "%s accepts a non-validator peer's gossip only after that peer has proved an allowlisted submitter key",
  (_, seat) => {
    const node = linked({ seat });
    const announce = { type: "announce", ids: [idIn(founded, txOf("large"))] } as const;
    expect([...node.hear(OBSERVER, gossip(TX)), ...node.hear(OBSERVER, announce)]).toEqual([]);
    node.hear(OBSERVER, proofOf(LISTED));
    all(node, node.hear(OBSERVER, gossip(TX)));
    expect(pooled(node)).toEqual([idIn(founded, TX)]);
    expect(sentTo(all(node, node.hear(OBSERVER, announce)), OBSERVER)).toEqual([{ ...announce, type: "want" }]);
  },
);

test("a peer's proof of its submitter key is valid only if that key signed it for the current session", () => {
  const { node } = linked();
  const admitted = (proof: SubmitterProof) => admit(node, peerOf(OBSERVER), proof, 0);
  expect(admitted(proofOf(UNLISTED))).toBe("verify");
  expect(admitted(proofOf(LISTED, hashOf("another session")))).toMatchObject({ code: "not-submitter" });
  expect(admitted(proofOf(LISTED))).toBe("verify");
  const verifies = (proof: SubmitterProof) => {
    const checks = checksOf(proof, checkContextOf(node));
    return checks.ok && checks.value.signatures.map(({ signature, bytes, key }) => verifyZip215(signature, bytes, key));
  };
  expect(verifies(proofOf(LISTED))).toEqual([true]);
  expect(verifies({ ...proofOf(UNLISTED), key: keyOf(LISTED) })).toEqual([false]);
  expect(verifies({ ...proofOf(LISTED, hashOf("another session")), session: SESSION })).toEqual([false]);
});

test("a non-validator node accepts submissions only if its key is allowlisted", () => {
  const node = linked({ seat: null });
  expect(submit(node).responses[0]).toMatchObject(REFUSED);
  node.node.mempool.submitter = proofOf(UNLISTED);
  expect(submit(node).responses[0]).toMatchObject(REFUSED);
  node.node.mempool.submitter = proofOf(LISTED);
  expect(submit(node).responses[0]).toMatchObject({ ok: true });
});

test("P40: a non-validator node proves its key in the handshake even if it is not listed, because it may be behind an amendment", () => {
  const node = createTestNode({ seat: null });
  node.node.mempool.submitter = proofOf(LISTED);
  expect(sentTo(node.link(0), 0)).toContainEqual(proofOf(LISTED));
});

test("a node that has lost the right to submit keeps its pending transactions, and reports them as unsendable", () => {
  const before = linked();
  submit(before);
  const node = linked({ seat: null, tables: before.tables, restarted: true });
  expect(notesOf(node.began, "unsendable")).toEqual([{ type: "unsendable", ids: [idIn(founded, TX)] }]);
  expect(pooled(node)).toEqual([idIn(founded, TX)]);
});

describe("on a table with a submitter allowlist, a validator set change", () => {
  const table = withSet(founded, {
    from: 1,
    seats: [1, 2, 3, 4].map((i) => ({ signingKey: keyOf(i), vrfKey: keyOf(100 + i), name: `seat ${i}` })),
  });
  const change: SeatChange = { type: "remove", before: present(table.setHash, "the hash"), until: 100, seat: 2 };
  const GENUINE = 1;
  const approvalsOf = (mark: number) =>
    [0, 1, 3].map((seat) => ({ seat, vouched: true, signature: new Uint8Array(64).fill(mark) }));
  const txWith = (mark: number, ...salt: number[]) =>
    changeTransaction({ change, consent: NO_CONSENT, approvals: approvalsOf(mark) }, Uint8Array.from(salt));

  function deliver(node: TestNode, ...txs: Transaction[]): NodeEffect[] {
    node.node.table = table;
    return effectsOf(all(node, node.hear(OBSERVER, gossip(...txs))), "verifyChange").flatMap(({ id, checks }) => {
      const valid = checks.every(({ signature }) => signature[0] === GENUINE);
      return all(node, node.dispatch({ type: "changeVerified", id, valid }));
    });
  }

  test("is accepted once from an unlisted peer if it is valid, while that peer's other transactions are dropped", () => {
    const node = linked();
    deliver(node, TX, txWith(GENUINE, 0), txWith(GENUINE, 1));
    deliver(node, txWith(GENUINE, 2));
    expect(pooled(node)).toEqual([idIn(table, txWith(GENUINE, 0))]);
  });

  test("from an unlisted peer is refused if its approvals are forged, its salt is too long, or its payload is malformed", () => {
    const node = linked();
    deliver(node, txWith(GENUINE, 1, 2, 3), { ...txWith(GENUINE), payload: TX.payload });
    deliver(node, txWith(2, 0));
    expect(pooled(node)).toEqual([]);
  });

  test("with forged approvals does not disconnect the unlisted peer that relays it, but pauses that peer's further changes", () => {
    const node = linked();
    expect(effectsOf(deliver(node, txWith(2, 0)), "blame")).toEqual([]);
    node.wait(FORGED_PAUSE_MS - 1);
    expect(effectsOf(node.hear(OBSERVER, gossip(txWith(2, 1))), "verifyChange")).toEqual([]);
    node.wait(1);
    deliver(node, txWith(2, 0), txWith(GENUINE, 0));
    expect(pooled(node)).toEqual([idIn(table, txWith(GENUINE, 0))]);
  });

  test("is not verified if an unlisted peer only serves it from a proposed block, so a forgery cannot delay that peer's own change", () => {
    const node = linked();
    node.node.table = table;
    const served = node.hear(OBSERVER, { type: "transactions", txs: [txWith(2, 0)], after: ["unknown"] });
    expect(effectsOf(served, "verifyChange")).toEqual([]);
    deliver(node, txWith(GENUINE, 0));
    expect(pooled(node)).toEqual([idIn(table, txWith(GENUINE, 0))]);
  });

  test("is sent in full by an unlisted candidate, also on retry, because peers would ignore an announcement of its ID", () => {
    const node = linked({ seat: null });
    node.node.table = table;
    const tx = txWith(GENUINE, present(fromHex(node.node.core.tip.id)[0], "the salt"));
    const out: NodeEffect[] = [];
    const context = { node: node.node, now: { monotonicMs: 0, wallMs: 0 }, out, queue: [], features: FEATURES };
    submitChange(context, present(changeIn(tx), "the change"));
    expect(sentTo(node.settle(out), 0)).toEqual([gossip(tx)]);
    expect(sentTo(node.dispatch({ type: "timer", timer: { type: "remind" }, lateMs: 0 }), 0)).toEqual([gossip(tx)]);
  });

  test("that removes a validator makes that validator refuse submissions once more than f validators have approved it", () => {
    const node = linked({ seat: 2 });
    const ask = { ...change, before: present(founded.setHash, "the hash") };
    node.hear(0, { type: "ask", change: ask, consent: NO_CONSENT });
    const responses = approvalsOf(GENUINE).map((approval) => {
      node.hear(0, { type: "approval", id: changeIdOf(founded.networkId, ask), approval });
      return submit(node).responses[0]?.ok;
    });
    expect(responses).toEqual([true, false, false]);
  });
});

test("an allowlisted node repeats the proof of its key only while a transaction is overdue, in case the proof was lost", () => {
  const node = linked({ seat: null });
  node.node.mempool.submitter = proofOf(LISTED);
  const remind = () => sentTo(node.dispatch({ type: "timer", timer: { type: "remind" }, lateMs: 0 }), 0);
  expect(remind()).toEqual([]);
  submit(node);
  expect(remind()).toEqual([proofOf(LISTED), { type: "announce", ids: [idIn(node.table, TX)] }]);
});
