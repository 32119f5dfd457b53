import { expect, test } from "vitest";
import { describeInbox } from "./inboxText";
import type { InboxRow } from "./reading";

const OWN = `0x${"11".repeat(20)}` as const;
const call = (hasFailed: boolean | null) => ({ to: `0x${"22".repeat(20)}`, value: 10n ** 18n, hasFailed }) as const;
const FORCED: InboxRow = { index: 0, mint: 0n, sender: OWN, isOwn: true, stage: "settled", call: call(false) };

test.each<readonly [string, Partial<InboxRow>, string, string]>([
  ["as settled, with its amount and recipient", {}, "settled", "1 ETH to 0x2222…2222 on the L2"],
  [
    "as waiting, with the user's own address as 'you'",
    { call: { ...call(null), to: OWN }, stage: "waiting" },
    "waiting",
    "1 ETH to you",
  ],
  ["as failed if its call failed", { call: call(true) }, "failed", "Nothing was paid."],
  [
    "as failed, with its deposit left in the sender's L2 account",
    { call: call(true), mint: 1n, stage: "executed" },
    "failed",
    "stays in the sender's L2 account",
  ],
  ["as unknown if its result is missing", { call: call(null) }, "unknown", "does not have the call's result"],
  ["as unknown if its call is missing", { call: undefined }, "unknown", "does not have the call's result"],
  ["as void if the bridge froze and it has no deposit", { stage: "refundable" }, "void", "The portal froze"],
  ["as refundable if the bridge froze and it has a deposit", { stage: "refundable", mint: 1n }, "refundable", "1 ETH"],
])("a transaction sent through the L1 bridge is shown %s", (_, changes, state, detail) => {
  expect(describeInbox({ ...FORCED, ...changes }, OWN, 4)).toEqual({ state, detail: expect.stringContaining(detail) });
});
