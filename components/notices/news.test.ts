import { describe, expect, test } from "vitest";
import type { Submission } from "@/lib/page/state/transactions/submissions";
import { txId } from "@/lib/trace/testing/samples";
import type { TxStatus } from "@/lib/trace/trace";
import { finalNews, stoppedNews } from "./news";

const own = (id: number, text: string | null, status: TxStatus): Submission => ({
  id: txId(id),
  text,
  submittedAt: 0,
  status,
  doneAt: {},
  sentTo: [],
});
const WAITS = { type: "pooled", own: true } as const;
const FINAL = { type: "final", height: 7, index: 1 } as const;

describe("background notifications", () => {
  test("report once that a transaction that the user typed is final", () => {
    const [typed, other, load] = [own(1, "pay Ada 5", WAITS), own(2, "pay Ben 3", WAITS), own(3, null, WAITS)];
    const final = (it: Submission) => ({ ...it, status: FINAL });
    expect(finalNews([typed, load], [final(typed), final(load)])).toEqual({
      title: "Final in block 7",
      text: "pay Ada 5",
      kind: "final",
    });
    expect(finalNews([typed, other], [final(typed), final(other)])?.title).toBe("2 transactions final");
    expect(finalNews([final(typed)], [final(typed)])).toBeNull();
    expect(finalNews([load], [final(load)])).toBeNull();
  });

  test("report a stopped validator, but not a paused validator or a stopped non-voting node", () => {
    const [votes, watches] = [{ type: "validating" }, { type: "observing", why: "asked" }] as const;
    const stopped = { type: "stopped", code: "crash", detail: "" } as const;
    expect(stoppedNews(votes, stopped)?.kind).toBe("stopped");
    expect(stoppedNews(votes, { type: "observing", why: "another-signer" })?.kind).toBe("stopped");
    expect(stoppedNews(votes, { type: "paused" })).toBeNull();
    expect(stoppedNews(watches, stopped)).toBeNull();
  });
});
