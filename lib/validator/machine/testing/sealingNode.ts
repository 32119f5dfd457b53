/** Test support: a validator of a table with `sealedMax`. The tests play the runtime, so they need no real cryptography. */
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import { withSet } from "@/lib/protocol/chain/genesis";
import type { Header } from "@/lib/protocol/chain/header";
import type { PublicKey, Seat } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { changedSet, changeTransaction, type SeatChange } from "@/lib/protocol/chain/seatChange";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { setHashOf } from "@/lib/protocol/chain/validatorSet";
import { genesisTip } from "@/lib/protocol/chain/validity";
import { carrying, commitment, proposal } from "@/lib/protocol/consensus/testing/testMessages";
import { vrfKey } from "@/lib/protocol/crypto/ecvrf";
import { answerTransaction } from "@/lib/protocol/envelope/answer";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { EMPTY_LOG } from "@/lib/validator/machine/state/log";
import { idIn, nextBlock, PROPOSER, type TestBlock, txOf } from "./testChain";
import { answerTo, createTestNode, effectsOf, type TestNode } from "./testNode";

export const SEAT = 2;
export const params = unboundedParams({ ...PRESETS.fast, sealedMax: 2 });
/** Derives a real public key, because a validator set change is valid only if all its keys are points on the curve. */
const pointOf = (secret: number) => toHex(vrfKey(new Uint8Array(32).fill(secret)).publicKey) as PublicKey;
export const validatorOf = (i: number) => ({ signingKey: pointOf(i), vrfKey: pointOf(100 + i), name: `seat ${i}` });
export const table = withSet(createTestNode({ params }).table, { from: 1, seats: [0, 1, 2, 3].map(validatorOf) });

export const envelope = (mark: number): Transaction => ({ ...txOf(""), payload: Uint8Array.of(...ENVELOPE_TAG, mark) });
export const ENVELOPE = envelope(0);
export const FIRST = nextBlock(table, { tip: genesisTip(table), log: EMPTY_LOG }, [txOf("plain"), ENVELOPE]);
export const child = (
  { tip, grown }: TestBlock,
  body: readonly Transaction[],
  header: Partial<Header> = {},
): TestBlock => nextBlock(table, { tip, log: grown.log }, body, header);
export const answerOf = (seat: Seat): Transaction =>
  answerTransaction(
    { height: 1, blockId: FIRST.blockId, seat, entries: [{ txId: idIn(table, ENVELOPE), share: null }] },
    new Uint8Array(64),
  );

const about = { before: present(table.setHash, "the hash of the set"), until: 200 };
export const ADDITION: SeatChange = { type: "add", ...about, seat: 4, newcomer: validatorOf(4) };
export const CHANGE = changeTransaction({
  change: ADDITION,
  consent: new Uint8Array(64),
  approvals: [0, 1, 2].map((seat) => ({ seat, vouched: true, signature: new Uint8Array(64) })),
});
export const CHANGING = { seatsAfter: setHashOf(table.networkId, changedSet(table, ADDITION, 2)) };

export function linked(seat: Seat | null = SEAT): TestNode {
  const node = createTestNode({ seat, params });
  Object.assign(node.node, { table, signingKey: seat === null ? null : pointOf(seat) });
  node.node.mempool.holdUntilMs = null;
  for (const other of [0, 1, 2, 3]) if (other !== seat) node.link(other);
  return node;
}

/**
 * Performs `effects`, and returns them together with all the effects that follow from them. The signatures of every
 * validator set change count as valid. `prove` effects get no response, so the test must deliver each VRF commitment
 * itself.
 */
export function all(node: TestNode, effects: readonly NodeEffect[]): NodeEffect[] {
  const followed = [...effects];
  for (const effect of followed) {
    if (effect.type === "verifyChange")
      followed.push(...node.dispatch({ type: "changeVerified", id: effect.id, valid: true }));
    const input = effect.type === "prove" ? null : answerTo(effect, table, node.tables);
    if (input !== null) followed.push(...node.dispatch(input));
  }
  return followed;
}

export const deliver = (node: TestNode, from: Seat, ...txs: Transaction[]) =>
  all(node, node.hear(from, { type: "transactions", txs, after: txs.map(() => "none") }));

export function propose(node: TestNode, block: TestBlock): NodeEffect[] {
  const proposed = all(
    node,
    node.hear(PROPOSER, carrying(proposal(table, PROPOSER, block, { height: block.tip.height, round: 0 }))),
  );
  return [...proposed, ...deliver(node, PROPOSER, ...block.body)];
}

export const decide = (node: TestNode, block: TestBlock) => [
  ...propose(node, block),
  ...all(node, node.hear(0, carrying({ ...block.certificate, signers: [0, 1, 3] }))),
];

export const sign = (node: TestNode) =>
  all(node, node.dispatch({ type: "envelopesAnswered", height: 1, answers: [answerOf(SEAT)] }));

export function draw(node: TestNode): NodeEffect[] {
  const drawn = commitment(table, SEAT, { height: node.node.core.current.height, round: 0 });
  return all(node, node.hear(0, { type: "commitment", commitment: drawn }));
}

export const votes = (effects: readonly NodeEffect[]) =>
  effectsOf(effects, "write").flatMap(({ vote }) => vote?.type ?? []);
export const built = (effects: readonly NodeEffect[]) =>
  effectsOf(effects, "write").flatMap(({ batch }) => batch.candidates ?? [])[0]?.body;

/** A validator at height 2 that has not signed its answer to the first block yet. */
export function owing(): TestNode {
  const node = linked();
  decide(node, FIRST);
  return node;
}
