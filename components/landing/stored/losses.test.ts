import { expect, test } from "vitest";
import { storedItems } from "@/extras/ethereum/page/storedKeys";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { lossesOf } from "./forget";

const TABLE = { networkId: "ab", seats: [], items: ["roundtable/ethereum/ab/0xAda", "roundtable/contracts/ab/0x01"] };
const KEY = { name: "", roomCode: "", signingKey: "" as PublicKey, createdAtMs: 0, table: null };

test.each([
  [
    '{"name":"Ada","sent":[],"balance":"1500000000000000000"}',
    "Last seen with 1.5 ETH, but it may have received more since.",
  ],
  [
    '{"balance":"0","tokens":["0x01"]}',
    "Last seen with 0 ETH and 1 kind of token, but it may have received more since.",
  ],
  ['{"withdrawals":[{},{}]}', "Last seen with 2 unclaimed withdrawals, but it may have received more since."],
  ['{"name":"Ada","sent":[]}', "Its balance is unknown."],
  ['{"balance":"much"}', "Its balance is unknown."],
  ["{damaged", "Its balance is unknown."],
])("the question names the account that is stored as %s", (item, funds) => {
  expect(lossesOf(TABLE, { getItem: () => item }, [storedItems])).toEqual([
    `The Ethereum account 0xAda will be lost unless you keep it, with any ether that it has. ${funds}`,
  ]);
});

test.each([
  ["seat", "seat", ["1 validator will be deleted, and can never vote again."]],
  ["practice", "seat", ["1 practice validator will be deleted, and can never vote again."]],
  ["seat", "access", ["1 key that the table allows to read or submit will be deleted."]],
  ["seat", "lobby", []],
  ["seat", "nothing", []],
  ["practice", "nothing", []],
] as const)("the question about a key that was made for a %s and holds %s", (purpose, holds, losses) => {
  const seat = { ...KEY, purpose, holds };
  expect(lossesOf({ ...TABLE, seats: [seat], items: [] }, null, [])).toEqual(losses);
});

test("before the table starts, a key in its lobby counts as a validator", () => {
  const seats = [{ ...KEY, purpose: "seat", holds: "lobby" } as const];
  expect(lossesOf({ networkId: null, seats, items: [] }, null, [])).toEqual([
    "1 validator will be deleted, and can never vote again.",
  ]);
});
