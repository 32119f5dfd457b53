import { expect, test } from "vitest";
import { toText } from "@/lib/base/plainText";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { recordedTransactions } from "./openReplay";

const NETWORK = "ab".repeat(32) as NetworkId;
const txOf = (text: string): Transaction => ({
  version: 1,
  namespace: 0,
  salt: new Uint8Array(0),
  payload: new TextEncoder().encode(text),
});

test("transactions are found in the recorded state and in the inputs, and damaged lines are left out", async () => {
  const [pooled, submitted] = [txOf("Ada pays Ben 5"), txOf("Eve pays Dee 5")];
  const found = await recordedTransactions(NETWORK, [
    toText({ type: "state", state: { pool: new Map([["forged", { tx: pooled }]]) } }),
    '{"payload"',
    toText({ type: "step", input: { txs: [{ ...txOf("x"), version: 9 }, submitted] } }),
  ]);
  expect([...found]).toEqual([pooled, submitted].map((tx) => [txIdOf(NETWORK, tx), tx]));
});
