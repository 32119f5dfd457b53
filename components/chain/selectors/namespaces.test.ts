import { expect, test } from "vitest";
import { unsaltedTx } from "@/lib/protocol/chain/testing/samples";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { namespacesOf } from "./namespaces";

test("a block's transactions are counted by namespace, the fullest first", () => {
  const tx = (namespace: number, bytes: number): Transaction => unsaltedTx(new Uint8Array(bytes), namespace);
  const body = [tx(7, 10), tx(0, 5), tx(7, 20), tx(3, 5)];
  const bytesOf = (...of: number[]) => of.reduce((sum, at) => sum + encodedTxBytes(body[at] as Transaction), 0);
  expect(namespacesOf(body)).toEqual([
    { namespace: 7, count: 2, bytes: bytesOf(0, 2) },
    { namespace: 0, count: 1, bytes: bytesOf(1) },
    { namespace: 3, count: 1, bytes: bytesOf(3) },
  ]);
  expect(namespacesOf([])).toEqual([]);
});
