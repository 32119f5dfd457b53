/** The work of an execution (E11). */
import { concat, type TransactionLike, Wallet } from "ethers";
import type { Hex } from "ox/Hex";
import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { address, BLOCK, createTestState, engine, lower, SENDER, STORE_PAIRS, sign, word } from "./testing/testState";
import type { Metering } from "./types";
import { SKIP_BYTE_WORK, SKIP_WORK, TARIFF, UNPAID_WORK_MAX } from "./work";

const METERING: Metering = { keyless: false, workMax: 1e12 };
const TO = address(0xabcd);
const weightOf = (precompile: number) => new Map(TARIFF.weights).get(precompile) ?? 1;
const zeros = (length: number): Hex => `0x${"00".repeat(length)}`;
const skipWork = (raw: Uint8Array) => SKIP_WORK + SKIP_BYTE_WORK * raw.length;

function setUp() {
  const testState = createTestState();
  /** Executes a block, and discards its state. */
  function meter(transactions: readonly TransactionLike[], metering: Partial<Metering> | null = {}) {
    const { nonce } = testState.account(SENDER);
    const raws = transactions.map((each, i) => sign({ nonce: nonce + i, ...each }));
    const signed = raws.map((raw) => present(engine.recover(raw), "a sender"));
    const rules = metering === null ? undefined : { ...METERING, ...metering };
    const execution = engine.execute(testState.state(), { ...BLOCK, number: 9 }, signed, [], rules);
    const raw = raws[0] ?? new Uint8Array();
    /** For one included transaction without refunds: the surcharge for everything but its own bytes. */
    const surcharge = execution.work - execution.gasUsed - TARIFF.byteWork * raw.length;
    return { ...execution, raw, surcharge };
  }
  return { ...testState, meter };
}

describe("the metered CPU cost (work) of an included transaction", () => {
  test("is 0 when metering is off, and metering does not change the execution result", () => {
    const { meter } = setUp();
    const [plain, metered] = [meter([{ to: address(1) }], null), meter([{ to: address(1) }])];
    expect(plain.work).toBe(0);
    expect({ ...metered, work: 0, surcharge: 0 }).toEqual({ ...plain, surcharge: 0 });
  });

  test("counts its bytes, its logs and its deployed code, unless a revert undoes them", () => {
    const { meter, deploy } = setUp();
    expect(meter([{ to: TO, data: zeros(1000) }]).surcharge).toBe(0);
    // Logs 100 bytes with two topics.
    expect(meter([{ to: deploy("0x5f5f60645fa2") }]).surcharge).toBe(32 * (20 + 64 + 100));
    expect(meter([{ to: deploy("0x5f5f60645fa25f5ffd") }]).surcharge).toBe(0);
    expect(meter([{ data: "0x60c85ff3" }]).surcharge).toBe(32 * 200);
    // Creates a contract of 200 bytes, and then stops or reverts.
    const creating = "0x6360c85ff35f526004601c5ff0";
    expect(meter([{ to: deploy(creating) }]).surcharge).toBe(32 * 200);
    expect(meter([{ to: deploy(`${creating}5f5ffd`) }]).surcharge).toBe(0);
  });

  test("counts gas before refunds", () => {
    const { meter, deploy, run } = setUp();
    const to = deploy(STORE_PAIRS);
    run({ to, data: concat([word(1), word(1)]) });
    expect(meter([{ to, data: concat([word(1), word(0), word(2), word(2)]) }]).surcharge).toBe(4800);
  });

  const modexp = (exponent: Hex) => concat([word(64), word(exponent.length / 2 - 1), word(64), zeros(64), exponent]);
  test.each<[number, string]>([
    ...[1, 2, 3, 4, 6, 7, 0x100].map((precompile): [number, string] => [precompile, zeros(100)]),
    [5, modexp("0x")],
    [5, modexp("0x01ff")],
    [5, modexp(`0x${"7f".repeat(40)}`)],
    [8, zeros(384)],
    [9, concat(["0x00000100", zeros(209)])],
    [0x0b, zeros(256)],
    [0x0c, zeros(3 * 160)],
    [0x0d, zeros(512)],
    [0x0e, zeros(3 * 288)],
    [0x0f, zeros(2 * 384)],
    [0x10, zeros(64)],
    [0x11, zeros(128)],
  ])("multiplies the gas of precompile %i by that precompile's weight", (precompile, data) => {
    const { meter, state } = setUp();
    const call = { from: SENDER, to: address(precompile), data: data as Hex, value: 0n, gas: 1e6, gasPrice: 0n };
    const [trace] = engine.rehearse(state(), BLOCK, { actions: [{ type: "call", call }], watch() {} }).traces;
    const frame = trace?.type === "executed" ? trace.frame : null;
    expect(frame?.error).toBe("");
    expect(meter([{ to: call.to, data }]).surcharge).toBe((weightOf(precompile) - 1) * Number(frame?.gasUsed));
  });

  test("weights only a failed precompile call's fixed price, not all the gas it burns, and adds nothing if the call cannot pay that price", () => {
    const { meter } = setUp();
    const failed = meter([{ to: address(0x0a), data: zeros(192) }]);
    expect(failed).toMatchObject({ outcomes: [{ success: false }], surcharge: (weightOf(0x0a) - 1) * 50_000 });
    expect(meter([{ to: address(0x0a), gasLimit: 70_000 }]).surcharge).toBe(0);
  });

  test("has the same surcharge for each EIP-7702 authorization as for an ecrecover call", () => {
    const signed = new Wallet(word(2)).authorizeSync({ address: TO, nonce: 0, chainId: 0 });
    const other = new Wallet(word(3)).authorizeSync({ address: TO, nonce: 0, chainId: 0 });
    const { surcharge } = setUp().meter([{ type: 4, to: TO, authorizationList: [signed, other] }]);
    expect(surcharge).toBe(2 * (weightOf(1) - 1) * 3000);
  });

  test("does not depend on the other transactions in the block", () => {
    const { meter, run } = setUp();
    const transactions = [{ to: address(1) }, { data: "0x60c85ff3" }, { to: address(8) }];
    const together = meter(transactions).work;
    const alone = transactions.map((transaction) => {
      const { work } = meter([transaction]);
      run(transaction);
      return work;
    });
    expect(alone.reduce((sum, work) => sum + work)).toBe(together);
  });
});

describe("a transaction above the limit of metered CPU cost (work)", () => {
  const SKIPPED = { type: "skipped", reason: "too-much-work" };

  test("is skipped without changing the state, but the work that it has already done is counted", () => {
    const { meter, deploy } = setUp();
    // Writes a slot, and then calls ecrecover forever with 3,000 gas.
    const to = deploy("0x60015f555b5f5f5f5f6001610bb8fa50600456");
    const { outcomes, stateRoot, work, raw } = meter([{ to, gasLimit: 16_000_000 }]);
    expect(outcomes).toEqual([SKIPPED]);
    expect(stateRoot).toBe(meter([]).stateRoot);
    const each = (weightOf(1) - 1) * 3000;
    const calls = Math.floor((TARIFF.surchargeMax - 32 * raw.length) / each);
    // The loop's instructions take 128 gas, of which 115 precede the call.
    expect(work).toBe(skipWork(raw) + 21_000 + 22_105 + calls * (each + 3128) + 115);
  });

  test("is stopped before the expensive precompile call runs, and the next transaction executes normally", () => {
    const { meter, deploy, account } = setUp();
    const rounds = concat(["0x00fa0000", zeros(209)]);
    const to = deploy("0x365f5f375f5f365f60095afa");
    const { nonce } = account(SENDER);
    const both = meter([
      { to, data: rounds, gasLimit: 16_700_000 },
      { to, nonce },
    ]);
    expect(both.outcomes).toMatchObject([SKIPPED, { type: "included", success: true }]);
    expect(both.stateRoot).toBe(meter([{ to }]).stateRoot);
    expect(meter([{ to, data: rounds, gasLimit: 16_700_000 }]).work).toBeLessThan(SKIP_WORK + 30_000);
  });

  test("is also skipped if the excess comes from large logs or calldata", () => {
    const { meter, deploy } = setUp();
    const logging = meter([{ to: deploy("0x6207a1205fa0"), gasLimit: 16_000_000 }]);
    expect(logging.outcomes).toEqual([SKIPPED]);
    expect(logging.work).toBeGreaterThan(8 * 500_000);
    const large = meter([{ to: TO, data: zeros(500_000), gasLimit: 16_000_000 }]);
    expect(large).toMatchObject({ outcomes: [SKIPPED], work: skipWork(large.raw) });
  });
});

describe("executing a batch of transactions", () => {
  test("stops at the limit of metered CPU cost, but always processes at least one transaction", () => {
    const { meter } = setUp();
    const transfers = [{ to: TO }, { to: TO }, { to: TO }];
    const { work } = meter([{ to: TO }]);
    const counts = [1, work, work + 1].map((workMax) => meter(transfers, { workMax }).outcomes.length);
    expect(counts).toEqual([1, 1, 2]);
  });

  test("stops when too much CPU cost is not paid for by gas, as with skipped or very large transactions", () => {
    const { meter, state } = setUp();
    const invalid = present(engine.recover(sign({ to: TO, nonce: 7 })), "a sender");
    const { outcomes, work } = engine.execute(state(), BLOCK, Array(1000).fill(invalid), [], METERING);
    expect(outcomes.length).toBe(Math.ceil(UNPAID_WORK_MAX / skipWork(invalid.raw)));
    expect(work).toBe(outcomes.length * skipWork(invalid.raw));
    expect(meter(Array(4).fill({ to: TO, data: zeros(130_000) })).outcomes.length).toBe(3);
  });

  test.each([
    [null, "skipped"],
    [{ keyless: false }, "skipped"],
    [{ keyless: true }, "included"],
  ])(
    "includes a transaction without a chain ID only if the `keyless` option is on: with the options %j, it is %s",
    (metering, type) => {
      expect(setUp().meter([{ type: 0, chainId: 0, to: TO }], metering).outcomes).toMatchObject([{ type }]);
    },
  );

  test("records the first 1,024 bytes of revert data, and no return data of a successful transaction", () => {
    const { meter, deploy } = setUp();
    const { outcomes } = meter([{ to: deploy("0x6108005ffd") }, { to: deploy("0x60205ff3") }, { data: "0xfe" }], null);
    expect(outcomes).toMatchObject([{ revertData: zeros(1024) }, { revertData: "0x" }, { revertData: "0x" }]);
  });
});

test("a genesis address that is both funded and given contract code has both the balance and the code", () => {
  const { stateRoot, changes } = engine.genesis(
    [{ address: TO, balance: 5n }],
    [{ address: TO, nonce: 1, code: "0x5f" }],
  );
  const get = (key: Uint8Array) => changes.written.find(([each]) => concat([each]) === concat([key]))?.[1];
  const state = { root: stateRoot, reader: { get } };
  expect(engine.account(state, lower(TO))).toMatchObject({ nonce: 1, balance: 5n });
  expect(engine.code(state, TO)).toBe("0x5f");
});
