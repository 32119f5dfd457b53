import { expect, test } from "vitest";
import { contractPrefix } from "@/extras/ethereum/page/storedKeys";
import { memoryStorage } from "@/lib/base/testing/memoryStorage";
import { type Book, CONTRACTS_MAX, contractAt, hasRoom, isDeployed, openBook } from "./book";
import { abiOf } from "./testing/abis";

const ADDRESS = "0x70997970C51812dc3A010C7d01b50e0d17dc79C8";
const HASH = `0x${"ab".repeat(32)}` as const;
const abi = abiOf("function f((uint8 a, string b)[] list) view returns (bool)", "event E(address indexed a)");

function browser() {
  let nowMs = 0;
  const local = memoryStorage();
  return { local, open: (table = "table") => openBook(local, table, () => nowMs++) };
}

const names = (book: Book) => book.contracts().map(({ name }) => name);

test("saved contracts are per table, and survive a reload until they are removed", () => {
  const { open } = browser();
  const [ada, ben] = [open(), open()];
  ada.add(ADDRESS, { name: "First", abi });
  ben.add(HASH, { name: "Second", abi });
  open("another").add(ADDRESS, { name: "Elsewhere", abi });
  expect(names(open())).toEqual(["Second", "First"]);
  expect(contractAt(open().contracts(), ADDRESS)).toMatchObject({ abi, isKept: true });
  ada.remove(HASH);
  ben.refresh();
  expect(names(ben)).toEqual(["First"]);
  expect(names(open("another"))).toEqual(["Elsewhere"]);
});

test("a pending deployment survives a reload and is then saved under its contract address, unless the user removed it", () => {
  const { open } = browser();
  open().add(HASH, { name: "Mine", abi });
  const book = open();
  expect(book.contracts().map(isDeployed)).toEqual([false]);
  book.settle(HASH, ADDRESS);
  expect(open().contracts()).toMatchObject([{ id: ADDRESS.toLowerCase(), name: "Mine", addedAtMs: 0 }]);
  book.remove(`0x${ADDRESS.slice(2).toLowerCase()}`);
  book.settle(HASH, ADDRESS);
  expect(names(book)).toEqual([]);
});

test("an address has one ABI, and a table has a limited number of contracts", () => {
  const book = browser().open();
  for (const name of ["Old", "New"]) book.add(ADDRESS, { name, abi });
  expect(names(book)).toEqual(["New"]);
  for (let count = 1; count < CONTRACTS_MAX; count++) {
    expect(hasRoom(book.contracts())).toBe(true);
    book.add(`0x${String(count).padStart(40, "0")}`, { name: "More", abi });
  }
  expect(hasRoom(book.contracts())).toBe(false);
});

test("if localStorage is full, a new contract is kept in memory, and corrupt stored contracts are ignored", () => {
  const { local, open } = browser();
  local.setItem(contractPrefix("table") + HASH, "{");
  local.setItem(`${contractPrefix("table")}name`, JSON.stringify({ name: "A", abi: [], addedAtMs: 1 }));
  local.setItem = () => {
    throw new DOMException("full", "QuotaExceededError");
  };
  const book = open();
  book.add(ADDRESS, { name: "Mine", abi });
  expect(book.contracts()).toMatchObject([{ name: "Mine", isKept: false }]);
});

test("a contract that release 1.8.0 stored is read", () => {
  const id = `0x${"02".repeat(20)}`;
  const local = memoryStorage();
  local.setItem(
    `roundtable/contracts/ab/${id}`,
    '{"name":"Guestbook","abi":[{"type":"function","name":"sign","inputs":[],"outputs":[],"stateMutability":"nonpayable"}],"addedAtMs":1798900000000}',
  );
  expect(openBook(local, "ab", Date.now).contracts()).toMatchObject([
    { id, name: "Guestbook", abi: { functions: [{ name: "sign" }] }, addedAtMs: 1_798_900_000_000 },
  ]);
});
