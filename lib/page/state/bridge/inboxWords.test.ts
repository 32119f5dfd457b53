import { expect, test } from "vitest";
import { inboxWords } from "./inboxWords";
import type { InboxRow } from "./reading";

const OWN = `0x${"11".repeat(20)}` as const;
const call = (hasFailed: boolean | null) => ({ to: `0x${"22".repeat(20)}`, value: 10n ** 18n, hasFailed }) as const;
const FORCED: InboxRow = { index: 0, mint: 0n, sender: OWN, isOwn: true, stage: "settled", call: call(false) };

test.each<readonly [Partial<InboxRow>, string, string]>([
  [{}, "settled", "1 ETH to 0x2222…2222 on the L2"],
  [{ call: { ...call(null), to: OWN }, stage: "waiting" }, "waiting", "1 ETH to you"],
  [{ call: call(true) }, "failed", "Nothing was paid."],
  [{ call: call(true), mint: 1n, stage: "executed" }, "failed", "stays in the sender's L2 account"],
  [{ call: call(null) }, "unknown", "does not have the call's result"],
  [{ call: undefined }, "unknown", "does not have the call's result"],
  [{ stage: "refundable" }, "void", "The portal froze"],
  [{ stage: "refundable", mint: 1n }, "refundable", "1 ETH"],
])("describes the state and details of a bridge inbox entry (%#)", (changes, state, detail) => {
  expect(inboxWords({ ...FORCED, ...changes }, OWN, 4)).toEqual({ state, detail: expect.stringContaining(detail) });
});
