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
    if (request.type === "motion")
      validator.settle(validator.dispatch({ type: "operatorRequest", request: request.motion }));
    if (request.type === "vouch")
      validator.settle(validator.dispatch({ type: "vouch", key: request.key, seat: request.scope }));
  }
}
const amend = ({ node }: TestNode, from: number, values: Partial<Params>) =>
  enterSet(node, { from, seats, params: { ...params, ...values } });

test.each<readonly [string, Request, Request, readonly number[]]>([
  [
    "for a parameter replaces an earlier request with another value for it",
    amending({ maxBlockTxs: 5, maxDriftMs: 900 }),
    amending({ maxBlockTxs: 6 }),
    [1],
  ],
  [
    "for a parameter's current value cancels the pending change of that parameter",
    amending({ maxBlockTxs: 5 }),
    amending({ maxBlockTxs: params.maxBlockTxs }),
    [],
  ],
  ["to revoke a submitter cancels the pending request to add that submitter", submitter(A), submitter(A, false), []],
  ["to revoke a key's read access replaces a request to let that key submit", submitter(B), reader(B, false), [1]],
  [
    "to revoke one reader replaces a request to drop the reader allowlist",
    amending({ readers: 0 }),
    reader(B, false),
    [1],
  ],
  ["to drop the reader allowlist replaces a request to add a reader", reader(A), amending({ readers: 0 }), [1]],
  ["to give a seat to a candidate replaces a request to give it to another candidate", vouch(A, 4), vouch(B, 4), [1]],
  ["to give a seat to a candidate replaces a request to remove that seat", removal, vouch(A, 4), [1]],
  ["to remove a seat replaces a request to give that seat to a candidate", vouch(A, 4), removal, [1]],
  [
    "for one parameter is stored beside an earlier request for another parameter",
    amending({ maxBlockTxs: 5 }),
    amending({ maxDriftMs: 900 }),
    [0, 1],
  ],
  [
    "to add a submitter is stored beside an earlier request to add another submitter",
    submitter(A),
    submitter(B),
    [0, 1],
  ],
  [
    "for a standby validator is stored beside an earlier request for another one",
    vouch(A, "any"),
    vouch(B, "any"),
    [0, 1],
  ],
  [
    "with an invalid value is dropped, and the earlier request is kept",
    amending({ maxBlockTxs: 5 }),
    amending({ maxBlockTxs: 0 }),
    [0],
  ],
])("P41: an operator's request %s", (_, earlier, later, kept) => {
  const validator = start();
  ask(validator, earlier, later);
  expect(validator.tables.requests?.items.map(({ request }) => request)).toEqual(
    kept.map((at) => [earlier, later][at]),
  );
});

test("P41: a validator that syncs past a parameter change drops its operator's pending parameter changes, but no other requests", () => {
  const validator = start();
  ask(validator, submitter(A), removal, vouch(B, "any"));
  amend(validator, 9, { maxBlockTxs: 5 });
  endOvertaken(validator.node, 1);
  expect(requestsOf(validator.node.seating)).toEqual([vouch(B, "any"), removal]);
});

test("P41: requests to add and remove a validator are dropped once fulfilled, even if a later validator set has undone them", () => {
  const validator = start();
  ask(validator, removal, vouch(A, "any"));
  enterSet(validator.node, { from: 5, seats: [...seats.slice(0, 4), { signingKey: A, vrfKey: B, name: "a" }] });
  enterSet(validator.node, { from: 9, seats });
  endOvertaken(validator.node, 1);
  expect(requestsOf(validator.node.seating)).toEqual([]);
});

test.each([
  ["all operator requests that this release stored", { ignoringOlder: [] }, [0, 1, 2, 3]],
  ["only those operator requests from release 1.2.0 that are not superseded", {}, [2]],
])("P41: on a restart after a parameter change, a validator restores %s", (_, notes, kept) => {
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
