import { expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import { EMPTY_LOG, growLog } from "./log";

const idsOf = (...digits: readonly string[]) => digits.map((digit) => digit.repeat(64) as TxId);

test("a list of IDs is hashed once for equal logs, and again for another log of the same size", () => {
  const ids = idsOf("1", "2", "3");
  const logOf = (digit: string) => growLog(EMPTY_LOG, idsOf(digit)).log;
  const grown = growLog(logOf("a"), ids);
  expect(growLog(logOf("a"), ids)).toBe(grown);
  expect(growLog(logOf("b"), ids)).toEqual(growLog(logOf("b"), [...ids]));
  expect(growLog(logOf("b"), ids).root).not.toBe(grown.root);
});
