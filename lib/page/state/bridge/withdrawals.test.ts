import { fromAbi, getSelector } from "ox/AbiEvent";
import { encode, from } from "ox/AbiParameters";
import { type Hex, padLeft } from "ox/Hex";
import { expect, test } from "vitest";
import { PASSER } from "@/lib/bridge/portal/passer";
import { keyPrefix } from "@/lib/page/state/ethereum/storedKeys";
import { openKeyring } from "@/lib/page/state/ethereum/wallet/keyring";
import { trackWithdrawals } from "./withdrawals";

const ADDRESS = "0x7E5F4552091A69125d5DfCb7b8C2659029395Bdf";
const ITEM = keyPrefix("net") + ADDRESS;
const owner = padLeft(ADDRESS).toLowerCase() as Hex;
/** As the browser stores it. */
const STORED = {
  privateKey: padLeft("0x01"),
  name: "Ada",
  sent: [],
  withdrawals: [
    {
      blockNumber: "0x7",
      topics: [getSelector(fromAbi(PASSER.abi, "MessagePassed")), padLeft("0x05"), owner, owner],
      data: encode(from("uint256, uint256, bytes, bytes32"), [123n, 100_000n, "0x", padLeft("0xaa")]),
    },
  ],
};

test("a withdrawal outlasts its pruned block, and leaves the storage once it is paid", async () => {
  const items = new Map([[ITEM, JSON.stringify(STORED)]]);
  const local = {
    length: 1,
    key: () => ITEM,
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => void items.set(key, value),
  };
  items.set(keyPrefix("net"), ADDRESS);
  const keyring = await openKeyring({ local, session: local, locks: undefined }, "net", "Ada");
  const searches: unknown[] = [];
  const node = async (_: string, [filter]: readonly unknown[] = []) => {
    searches.push(filter);
    return [];
  };
  const withdrawals = trackWithdrawals(node, keyring, () => 0x100);

  const found = await withdrawals.upTo(0x105);
  expect(found).toMatchObject([{ nonce: 5n, value: 123n, l2BlockNumber: 7 }]);
  expect(searches).toMatchObject([{ fromBlock: "0x100", toBlock: "0x105" }]);
  withdrawals.notePaid(found);
  expect(JSON.parse(items.get(ITEM) ?? "").withdrawals).toEqual([]);
});
