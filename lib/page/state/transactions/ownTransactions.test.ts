import { describe, expect, test } from "vitest";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { block, txId, viewOf } from "@/lib/trace/testing/samples";
import { ownTransactions, wasTrueAt } from "./ownTransactions";

const pooled = { type: "tx", id: txId(7), status: { type: "pooled", own: true } } as const;

describe("local transactions in the displayed view", () => {
  const then = viewOf([pooled]);
  const noticed = {
    id: txId(7),
    text: "seven",
    submittedAt: STARTED_MS,
    status: { type: "final", height: 1, index: 0 },
    doneAt: { stored: STARTED_MS, sent: STARTED_MS + 1, final: STARTED_MS + 900 },
    sentTo: [
      { seat: 1, at: STARTED_MS + 1 },
      { seat: 2, at: STARTED_MS + 300 },
    ],
  } as const;
  const at = (ms: number, held = true) =>
    ownTransactions({ view: { ...then, at: STARTED_MS + ms }, held }, [noticed])[0];

  test("omit the steps after the time at which the view is frozen", () => {
    const status = { type: "pooled", own: true };
    expect(at(0)).toEqual({ ...noticed, status, doneAt: { stored: STARTED_MS }, sentTo: [] });
    expect(at(200)?.sentTo).toEqual([{ seat: 1, at: STARTED_MS + 1 }]);
    expect(at(1_000)).toEqual({ ...noticed, status });
  });

  test("include all recorded steps in a live view, even steps after the view's last update", () => {
    expect(at(0, false)).toMatchObject({ doneAt: noticed.doneAt, sentTo: noticed.sentTo });
  });

  test("are those that the validator knew at the displayed time, whether or not the page saw their submission", () => {
    expect(ownTransactions({ view: then, held: false }, [])).toMatchObject([{ text: null, sentTo: [] }]);
    expect(ownTransactions({ view: viewOf([]), held: true }, [noticed])).toEqual([]);
  });
});

test("a view of the past shows a transaction's current status only if the transaction was already final at that time", () => {
  const view = viewOf([{ type: "final", block: block(1), synced: false }]);
  const final = (height: number) => ({ type: "final", height, index: 0 }) as const;
  expect([final(1), final(2), pooled.status].map((status) => wasTrueAt(status, { view, held: true }))).toEqual([
    true,
    false,
    false,
  ]);
  expect(wasTrueAt(pooled.status, { view, held: false })).toBe(true);
});
