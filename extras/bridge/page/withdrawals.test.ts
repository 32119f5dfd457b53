import { fromAbi, getSelector } from "ox/AbiEvent";
import { encode, from } from "ox/AbiParameters";
import { type Hex, padLeft } from "ox/Hex";
import { expect, test } from "vitest";
import { PASSER } from "@/extras/bridge/portal/passer";
import { keyPrefix } from "@/extras/ethereum/page/storedKeys";
import { openKeyring } from "@/extras/ethereum/page/wallet/keyring";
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

function browserWith(stored: object) {
  const items = new Map([[ITEM, JSON.stringify(stored)]]);
  const local = {
    length: 1,
    key: () => ITEM,
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => void items.set(key, value),
  };
  items.set(keyPrefix("net"), ADDRESS);
  const open = (choice?: Hex) => openKeyring({ local, session: local, locks: undefined }, "net", "Ada", choice);
  return { items, open };
}

test("a tab keeps its current Ethereum account if asked to switch to an account that is no longer stored", async () => {
  expect((await browserWith(STORED).open(padLeft("0x02", 20))).own.address).toBe(ADDRESS);
});

test("a tab does not erase a withdrawal that another tab with the same account has stored", async () => {
  const { items, open } = browserWith({ ...STORED, withdrawals: [] });
  const data = encode(from("uint256, uint256, bytes, bytes32"), [1n, 100_000n, "0x", padLeft("0xbb")]);
  const node = async () => [{ ...STORED.withdrawals[0], blockNumber: "0x101", data }];
  const withdrawals = trackWithdrawals(node, await open(), () => 0x100);
  items.set(ITEM, JSON.stringify(STORED));
  await withdrawals.upTo(0x105);
  expect((await open()).own.withdrawals).toMatchObject([{ blockNumber: "0x101" }, { blockNumber: "0x7" }]);
});

test("a stored withdrawal is still listed after its block is pruned, and is deleted from storage once it is paid", async () => {
  const { items, open } = browserWith(STORED);
  const keyring = await open();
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
