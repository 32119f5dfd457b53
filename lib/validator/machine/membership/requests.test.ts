import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import type { SetHash } from "@/lib/protocol/chain/ids";
import { DEDUP_WINDOW } from "@/lib/protocol/chain/params";
import { changeIdOf, NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { chainOf, type TestBlock } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, firstOf } from "@/lib/validator/machine/testing/testNode";
import { submitBallot } from "./motions";

const DAY_MS = 86_400_000;

test("P41: a motion ends after 7 days, and a vouch for any seat after 365", () => {
  const validator = createTestNode({ params: { dedupWindow: DEDUP_WINDOW } });
  const amendment = { values: [{ name: "maxBlockTxs", value: 77 }], keys: [] };
  validator.settle(validator.dispatch({ type: "wish", wish: { type: "amend", amendment } }));
  validator.settle(validator.dispatch({ type: "vouch", key: hashOf("newcomer"), seat: "any" }));
  function storedAfter(ms: number) {
    validator.wait(ms);
    validator.settle(validator.dispatch({ type: "timer", timer: { type: "seating" }, lateMs: 0 }));
    return validator.tables.requests?.items.map(({ request }) => request.type);
  }
  expect([7 * DAY_MS - 1, 1, 358 * DAY_MS].map(storedAfter)).toEqual([["vouch", "motion"], ["vouch"], []]);
});

test("P41: the transaction of an approved motion names the tip, so that no final block has it", () => {
  const params = { dedupWindow: DEDUP_WINDOW };
  function submittedAfter(chain: readonly TestBlock[]): Transaction {
    const { node, table } = createTestNode({ params, chain });
    const change = { type: "remove", before: table.setHash as SetHash, until: 256, seat: 3 } as const;
    const approvals = new Map([0, 1, 2].map((seat) => [seat, { seat, vouched: true, signature: NO_CONSENT }]));
    const out: NodeEffect[] = [];
    const ballot = { id: changeIdOf(table.networkId, change), change, approvals, isSigning: true, txId: null };
    submitBallot({ node, now: { monotonicMs: 0, wallMs: 0 }, out, queue: [] }, ballot);
    return present(firstOf(out, "write").batch.pool?.[0], "a submission").tx;
  }
  const table = createTestNode({ params }).table;
  const chain = chainOf(table, [["a"], ["b"]]);
  const salts = [1, 2].map((length) => toHex(submittedAfter(chain.slice(0, length)).salt));
  expect(salts).toEqual(chain.map(({ tip }) => tip.id.slice(0, 32)));
});
