import { expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { type Amendment, sortedAmendment } from "@/lib/protocol/chain/amendment";
import { withSet } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { DEDUP_WINDOW, type Params } from "@/lib/protocol/chain/params";
import type { Motion } from "@/lib/protocol/chain/standing";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { vrfKey } from "@/lib/protocol/crypto/ecvrf";
import { requestsOf } from "@/lib/validator/machine/state/requestState";
import { enterSet } from "@/lib/validator/machine/state/sets";
import { createTestNode, type TestNode } from "@/lib/validator/machine/testing/testNode";
import type { Request } from "@/lib/validator/records/requests";
import { endOvertaken } from "./ending";
import { restoreRequests } from "./requests";

const [A, B] = [hashOf<PublicKey>("a"), hashOf<PublicKey>("b")];
// A removal is valid only if the remaining keys are points on the curve.
const pointOf = (secret: number) => toHex(vrfKey(new Uint8Array(32).fill(secret)).publicKey) as PublicKey;
const seats = [1, 2, 3, 4, 5].map((i) => ({ signingKey: pointOf(i), vrfKey: pointOf(100 + i), name: `seat ${i}` }));

function start(): TestNode {
  const validator = createTestNode({ n: 5, params: { dedupWindow: DEDUP_WINDOW, readers: [B] } });
  const set = { from: 1, seats };
  Object.assign(validator.node, { table: withSet(validator.table, set), sets: [set], signingKey: pointOf(2) });
  return validator;
}
const { params } = start().table;

const asking = (motion: Motion): Request => ({ type: "motion", motion });
const amending = (values: Record<string, number>, ...keys: Amendment["keys"]): Request =>
  asking({
    type: "amend",
    amendment: sortedAmendment({ values: Object.entries(values).map(([name, value]) => ({ name, value })), keys }),
  });
const submitter = (key: PublicKey, isListed = true) => amending({}, { list: "submitters", key, isListed });
const reader = (key: PublicKey, isListed = true) => amending({}, { list: "readers", key, isListed });
const vouch = (key: PublicKey, scope: number | "any"): Request => ({ type: "vouch", key, scope });
const removal = asking({ type: "remove", key: seats[4]?.signingKey as PublicKey });

function ask(validator: TestNode, ...requests: readonly Request[]): void {
  for (const request of requests) {
    if (request.type === "motion") validator.settle(validator.dispatch({ type: "wish", wish: request.motion }));
    if (request.type === "vouch")
      validator.settle(validator.dispatch({ type: "vouch", key: request.key, seat: request.scope }));
  }
}
const amend = ({ node }: TestNode, from: number, values: Partial<Params>) =>
  enterSet(node, { from, seats, params: { ...params, ...values } });

test.each<readonly [string, Request, Request, readonly number[]]>([
  ["another value", amending({ maxBlockTxs: 5, maxDriftMs: 900 }), amending({ maxBlockTxs: 6 }), [1]],
  ["the present value", amending({ maxBlockTxs: 5 }), amending({ maxBlockTxs: params.maxBlockTxs }), []],
  ["the revocation of a key that is not listed yet", submitter(A), submitter(A, false), []],
  ["the revocation of a reader", submitter(B), reader(B, false), [1]],
  ["a key of a list that was to go", amending({ readers: 0 }), reader(B, false), [1]],
  ["the removal of a list", reader(A), amending({ readers: 0 }), [1]],
  ["another newcomer for the seat", vouch(A, 4), vouch(B, 4), [1]],
  ["a newcomer instead of a removal", removal, vouch(A, 4), [1]],
  ["a removal instead of a newcomer", vouch(A, 4), removal, [1]],
  ["another parameter", amending({ maxBlockTxs: 5 }), amending({ maxDriftMs: 900 }), [0, 1]],
  ["another key", submitter(A), submitter(B), [0, 1]],
  ["another standby validator", vouch(A, "any"), vouch(B, "any"), [0, 1]],
  ["an invalid value", amending({ maxBlockTxs: 5 }), amending({ maxBlockTxs: 0 }), [0]],
])("P41: the stored requests after a later one for %s", (_, earlier, later, kept) => {
  const validator = start();
  ask(validator, earlier, later);
  expect(validator.tables.requests?.items.map(({ request }) => request)).toEqual(
    kept.map((at) => [earlier, later][at]),
  );
});

test("P41: a validator that skips an amendment ends its own amendments, and keeps its other requests", () => {
  const validator = start();
  ask(validator, submitter(A), removal, vouch(B, "any"));
  amend(validator, 9, { maxBlockTxs: 5 });
  endOvertaken(validator.node, 1);
  expect(requestsOf(validator.node.seating)).toEqual([vouch(B, "any"), removal]);
});

test("P41: a vouch and a removal end although a later set has reversed their effect", () => {
  const validator = start();
  ask(validator, removal, vouch(A, "any"));
  enterSet(validator.node, { from: 5, seats: [...seats.slice(0, 4), { signingKey: A, vrfKey: B, name: "a" }] });
  enterSet(validator.node, { from: 9, seats });
  endOvertaken(validator.node, 1);
  expect(requestsOf(validator.node.seating)).toEqual([]);
});

test.each([
  ["this release", { ignoringOlder: [] }, [0, 1, 2, 3]],
  ["release 1.2.0", {}, [2]],
])("P41: the requests that %s has stored after an amendment", (_, notes, kept) => {
  const validator = start();
  amend(validator, 9, { submitters: [B], maxBlockTxs: 5 });
  const requests = [
    submitter(A),
    amending({ maxBlockTxs: 6 }),
    amending({ maxDriftMs: 800 }),
    amending({ maxDriftMs: 900 }),
  ];
  const items = requests.map((request, at) => ({ request, expiresAtMs: 2 ** 50 - at }));
  restoreRequests(validator.node, { setFrom: 9, items, ...notes });
  expect(requestsOf(validator.node.seating)).toEqual(kept.map((at) => requests[at]));
});
