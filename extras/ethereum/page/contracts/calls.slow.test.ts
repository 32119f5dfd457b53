/** A contract's way from its artifact to its events, against the real JSON-RPC server and chain. */
import { type Hex, keccak256 } from "viem";
import { expect, test } from "vitest";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { createAccount, type TransactionRequest } from "@/extras/ethereum/page/account";
import { readTransaction } from "@/extras/ethereum/page/explorer/transactions";
import { createTestServer } from "@/extras/ethereum/rpc/testing/testServer";
import { present } from "@/lib/base/assert";
import type { Result } from "@/lib/base/result";
import { compileSolidity } from "@/tools/testing/solidity";
import type { Callable } from "./abi";
import { readArtifact } from "./artifact";
import { callOf, deploymentOf, findContract, readResult } from "./calls";
import { decodeEvent } from "./codec";
import { createLogSearch } from "./events";
import { readForm } from "./inputs";
import { describeCause, readCause, sendRefusal } from "./reverts";
import GUESTBOOK from "./testing/guestbook.json";

const [ALICE, BOB] = ACCOUNTS;

function unwrap<T>(result: Result<T, unknown>): T {
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

const typed = (callable: Callable, args: readonly string[], ether = "") =>
  unwrap(readForm(callable, { args, ether }, 10n ** 20n));

async function deployed() {
  const { provider, order, table } = await createTestServer();
  const { abi, code } = unwrap(await readArtifact(new File([JSON.stringify(GUESTBOOK)], "Guestbook.json")));
  const account = createAccount(provider, ALICE, async () => undefined);
  const named = (signature: string) =>
    present(
      abi.functions.find((it) => it.signature === signature),
      signature,
    );
  async function outcomeOf(hash: Hex) {
    const { transaction, receipt } = present(await readTransaction(provider, hash), "a known transaction");
    return { transaction, receipt: present(receipt, "an executed transaction") };
  }
  async function execute(request: TransactionRequest) {
    const hash = await account.send(request);
    await expect.poll(() => table.mempool).toHaveLength(1);
    order();
    return outcomeOf(hash);
  }
  const deploy = (...args: string[]) => execute(deploymentOf(unwrap(code), typed(abi.creation, args, "1")));
  const to = present((await deploy("Visitors", "5")).receipt.contractAddress, "a contract");
  const request = (signature: string, args: readonly string[], ether = "") =>
    callOf(to, named(signature), typed(named(signature), args, ether));
  const read = (signature: string, ...args: string[]) => {
    const called = named(signature);
    return readResult(provider, {
      from: ALICE.address,
      to,
      called,
      args: typed(called, args).args,
      errors: abi.errors,
    });
  };
  return { provider, order, abi, to, named, deploy, execute, outcomeOf, request, read };
}

test("deploys with arguments and ether, calls both overloads, and reads results and events", async () => {
  const { provider, abi, to, execute, request, read } = await deployed();
  await execute(request("sign(string)", ["one"]));
  await execute(request("sign(string,uint256[])", ["two", "[9007199254740993]"], "0.5"));
  expect(unwrap(await read("title()"))).toMatchObject([{ text: '"Visitors"' }]);
  expect(unwrap(await read("totals()"))).toMatchObject([
    { label: "count", text: "2" },
    { label: "tips", text: "1500000000000000000" },
  ]);
  expect(unwrap(await read("entry(uint256)", "1"))).toMatchObject([
    { label: "author", text: ALICE.signer.address },
    { label: "text", text: '"two"' },
    { label: "marks", text: "[9007199254740993]" },
  ]);
  const { logs } = await createLogSearch(to)(provider);
  expect(logs.map((log) => decodeEvent(abi, log)?.args.map(({ text }) => text))).toEqual([
    [ALICE.signer.address, "1", '"two"'],
    [ALICE.signer.address, "0", '"one"'],
  ]);
});

test("says why a constructor, a read and a write revert", async () => {
  const { provider, order, abi, deploy, execute, outcomeOf, request, read } = await deployed();
  const refusal = (cause: unknown) => sendRefusal(cause, abi.errors);
  expect(await deploy("", "0").catch(refusal)).toBe("Not sent, because it would revert: the limit is zero");
  expect(await read("entry(uint256)", "0")).toMatchObject({
    error: "The call reverts: Panic 0x32 (an index is out of bounds)",
  });
  const { to, data } = request("sign(string)", ["too long"]);
  expect(await execute({ to, data }).catch(refusal)).toMatch(/revert: TooLong\(length: 8, limit: 5\)$/);
  const raw = await sign(BOB, { to, data, gas: 99_000n, nonce: 0 });
  order([raw]);
  const { transaction, receipt } = await outcomeOf(keccak256(raw));
  const cause = await readCause(provider, transaction, receipt);
  expect("message" in cause && describeCause(cause, abi.errors)).toBe(
    "execution reverted: TooLong(length: 8, limit: 5)",
  );
});

test("attaches only to an address with code, and notices a result that does not fit the ABI", async () => {
  const { provider, to, named } = await deployed();
  expect(unwrap(await findContract(provider, ` ${to} `)).toLowerCase()).toBe(to);
  expect(await findContract(provider, BOB.address)).toMatchObject({ error: expect.stringContaining("no contract") });
  const called = { ...named("title()"), outputs: named("limit()").outputs };
  const query = { from: ALICE.address, to, called, args: "0x", errors: [] } as const;
  expect(await readResult(provider, query)).toMatchObject({ error: expect.stringContaining("does not fit the ABI") });
});

test("guestbook.json matches the output of solc for Guestbook.sol", () => {
  const { Guestbook } = compileSolidity("extras/ethereum/page/contracts/testing/Guestbook.sol");
  expect(GUESTBOOK).toMatchObject({ abi: Guestbook?.abi, bytecode: { object: `0x${Guestbook?.bytecode}` } });
});
