/** Deposits in the engine (B3). viem encodes them. */
import { keccak256 } from "ox/Hash";
import { concat, fromBytes, type Hex } from "ox/Hex";
import { fromHex as rlp } from "ox/Rlp";
import { serializeTransaction } from "viem/op-stack";
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { address, BLOCK, bytes, createTestState, engine, SENDER, sign, word } from "./testing/testState";
import type { SignedTransaction } from "./types";
import { TARIFF } from "./work";

const [FROM, TO] = [address(0xf00), address(0xabcd)];
/** Asks for a multiplication of 140 BLS12-381 points, whose surcharge is too high. */
const TOO_MUCH_WORK = "0x5f5f6157805f600c5afa";
const LOG_TOO_MUCH = "0x6207a1205fa0";

type Fields = Partial<Record<"from" | "to" | "data", Hex> & Record<"value" | "gas", bigint>>;

function depositOf(fields: Fields = {}): SignedTransaction {
  const defaults = { sourceHash: word(1), from: FROM, to: TO, mint: 100n, value: 30n, gas: 1_000_000n };
  const raw = serializeTransaction({ ...defaults, ...fields, type: "deposit" });
  return { raw: bytes(raw), hash: keccak256(raw), from: fields.from ?? FROM };
}

function setUp() {
  const testState = createTestState();
  function execute(transactions: readonly SignedTransaction[], gasLimit = BLOCK.gasLimit) {
    const block = { ...BLOCK, number: 9, gasLimit };
    const execution = engine.execute(testState.state(), block, transactions, [], { keyless: false, workMax: 1e12 });
    const replay = (isTraced: boolean) =>
      engine.rehearse(testState.state(), block, {
        actions: [
          { type: "system-calls" },
          ...transactions.map((transaction) => ({ type: "transaction", transaction, isTraced }) as const),
        ],
        recording: { innerCalls: true, accounts: true },
        keepsState: true,
        watch() {},
      });
    for (const [key, value] of execution.changes.written) testState.store.set(fromBytes(key), value);
    const account = (of: Hex) => engine.account({ ...testState.state(), root: execution.stateRoot }, of);
    return { ...execution, account, replay };
  }
  return { ...testState, execute };
}

test("sender recovery rejects an encoded deposit, so a user cannot submit a deposit as a transaction", () => {
  expect(engine.recover(depositOf().raw)).toBeNull();
});

test("a deposit mints ether, transfers its value, pays no fee, and gets a receipt in the OP Stack's format", () => {
  const deposit = depositOf();
  const { outcomes, account, transactionsRoot, receiptsRoot, logsBloom, work } = setUp().execute([deposit]);
  expect(outcomes).toMatchObject([{ type: "included", success: true, gasUsed: 21_000 }]);
  expect(account(FROM)).toMatchObject({ balance: 70n, nonce: 1 });
  expect([account(TO).balance, account(BLOCK.coinbase).balance]).toEqual([30n, 0n]);
  expect(transactionsRoot).toBe(engine.listRoot([deposit.raw]));
  expect(receiptsRoot).toBe(engine.listRoot([concat("0x7e", rlp(["0x01", "0x5208", logsBloom, []]))]));
  expect(work).toBe(21_000 + TARIFF.byteWork * deposit.raw.length);
});

test("a deposit may come from a contract or an account with a nonzero nonce, and later transactions still get the nonce check", () => {
  const { execute, deploy } = setUp();
  const contract = deploy("0x00");
  const signed = [1, 2].map((nonce) => present(engine.recover(sign({ nonce, to: TO })), "a sender"));
  const { outcomes, account } = execute([depositOf({ from: contract }), depositOf({ from: SENDER }), ...signed]);
  const included = { success: true };
  expect(outcomes).toMatchObject([included, included, { reason: "nonce-too-low" }, included]);
  expect(account(contract)).toMatchObject({ balance: 70n, nonce: 2 });
});

test.each<[string, Fields & { code?: Hex }, number, string]>([
  ["reverts", { code: "0x5f5ffd" }, 21_004, "execution reverted"],
  ["halts", { code: "0xfe" }, 1_000_000, "invalid opcode: INVALID"],
  ["transfers more than its sender has", { value: 101n }, 1_000_000, "failed deposit: insufficient-funds"],
  ["has the largest value", { value: 2n ** 256n - 1n }, 1_000_000, "failed deposit: insufficient-funds"],
  ["has no gas", { gas: 0n }, 0, "failed deposit: intrinsic-gas"],
  ["cannot pay for its data", { gas: 21_020n, data: "0xff" }, 21_020, "failed deposit: intrinsic-gas"],
  ["exceeds the gas cap per transaction", { gas: 20_000_000n }, 20_000_000, "failed deposit: gas-limit"],
  ["calls too slow a precompile", { code: TOO_MUCH_WORK }, 1_000_000, "failed deposit: too-much-work"],
  ["emits too much log data", { code: LOG_TOO_MUCH, gas: 9_000_000n }, 9_000_000, "failed deposit: too-much-work"],
])(
  "a deposit that %s fails but still mints and increments the nonce, and re-execution gives the same state",
  (_, { code, ...fields }, gas, error) => {
    const { execute, deploy } = setUp();
    const to = code === undefined ? TO : deploy(code);
    const { outcomes, account, work, stateRoot, replay } = execute([depositOf({ to, ...fields }), depositOf()]);
    expect(outcomes).toMatchObject([{ success: false, gasUsed: gas, logs: [] }, { success: true }]);
    expect(account(FROM)).toMatchObject({ balance: 170n, nonce: 2 });
    expect(work).toBeGreaterThan(gas + 21_000 + (code === LOG_TOO_MUCH ? 4_000_000 : 0));
    const traced = replay(true);
    expect([replay(false).state?.stateRoot, traced.state?.stateRoot]).toEqual([stateRoot, stateRoot]);
    const [trace] = traced.traces;
    expect(trace).toMatchObject({ gasUsed: gas, frame: { from: FROM, to, error, children: [] } });
    const sender = trace?.type === "executed" && trace.touched.find((each) => each.address === FROM);
    expect(sender).toMatchObject({ before: { balance: 0n, nonce: 0 }, after: { balance: 100n, nonce: 1 } });
  },
);

test("a deposit's gas is capped at the block gas limit, and a deposit that exceeds the remaining gas is left out of the block", () => {
  const { outcomes } = setUp().execute([depositOf(), depositOf()], 500_000);
  expect(outcomes).toMatchObject([{ success: true }]);
});
