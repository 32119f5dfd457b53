import { expect, test } from "vitest";
import type { SetHash } from "@/lib/protocol/chain/ids";
import { DEDUP_WINDOW } from "@/lib/protocol/chain/params";
import { changeIdOf, changeTransaction, NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { genesisTip } from "@/lib/protocol/chain/validity";
import { ownSize } from "@/lib/protocol/mempool/pool";
import { EMPTY_LOG } from "@/lib/validator/machine/state/log";
import { nextBlock, txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";

const DAY_MS = 86_400_000;

test("P41: an operator's request for a parameter change expires after 7 days, and a request for a standby validator after 365", () => {
  const validator = createTestNode({ params: { dedupWindow: DEDUP_WINDOW } });
  const amendment = { values: [{ name: "maxBlockTxs", value: 77 }], keys: [] };
  validator.settle(validator.dispatch({ type: "operatorRequest", request: { type: "amend", amendment } }));
  validator.settle(validator.dispatch({ type: "vouch", key: hashOf("newcomer"), seat: "any" }));
  function storedAfter(ms: number) {
    validator.wait(ms);
    validator.settle(validator.dispatch({ type: "timer", timer: { type: "seating" }, lateMs: 0 }));
    return validator.tables.requests?.items.map(({ request }) => request.type);
  }
  expect([7 * DAY_MS - 1, 1, 358 * DAY_MS].map(storedAfter)).toEqual([["vouch", "motion"], ["vouch"], []]);
});

test("P41: a validator still submits an approved parameter change after a faulty proposer has included 256 copies that had no effect", () => {
  const params = { dedupWindow: DEDUP_WINDOW };
  const { table } = createTestNode({ n: 5, params });
  const motion = { type: "amend", amendment: { values: [{ name: "maxBlockTxs", value: 77 }], keys: [] } } as const;
  const change = { ...motion, before: table.setHash as SetHash, until: 256 };
  const approvals = [0, 2, 3, 4].map((seat) => ({ seat, vouched: true, signature: NO_CONSENT }));
  const copies = Array.from({ length: 256 }, (_, salt) =>
    changeTransaction({ change, consent: NO_CONSENT, approvals }, Uint8Array.of(salt)),
  );
  const block = nextBlock(table, { tip: genesisTip(table), log: EMPTY_LOG }, [txOf("first"), ...copies]);
  const mover = createTestNode({ n: 5, params, chain: [block] });
  const standing = { release: "", lostUntil: 0, vouched: [], revival: null, bound: null };
  for (const { seat } of approvals) {
    mover.link(seat);
    mover.hear(seat, { type: "standing", ...standing, motions: seat === 0 ? [] : [motion] });
  }
  mover.dispatch({ type: "operatorRequest", request: motion });
  const id = changeIdOf(table.networkId, change);
  mover.settle(approvals.flatMap((approval) => mover.hear(approval.seat, { type: "approval", id, approval })));
  expect(ownSize(mover.node.pool)).toBe(1);
});
