import { concat, getCreate2Address, getCreateAddress, keccak256, Transaction } from "ethers";
import { expect, test } from "vitest";
import { createTestState, engine, lower, word } from "./testing/testState";

const DEPLOYER = "0x4e59b44847b379578588920ca78fbf26c0b4956c";

test("the predeployed CREATE2 deployer has the same code as on other Ethereum chains", () => {
  // The signature is made up, so any other code would give another sender, and so another address.
  const code = engine.code(createTestState().state(), DEPLOYER);
  const { from } = Transaction.from({
    type: 0,
    gasPrice: 10n ** 11n,
    gasLimit: 100_000,
    data: concat(["0x604580600e600039806000f350fe", code]),
    signature: { r: `0x${"22".repeat(32)}`, s: `0x${"22".repeat(32)}`, v: 27 },
  });
  expect(lower(getCreateAddress({ from: String(from), nonce: 0 }))).toBe(DEPLOYER);
});

test("the CREATE2 deployer creates a contract at the address computed from the salt and init code", () => {
  const { run, account } = createTestState();
  run({ to: DEPLOYER, data: concat([word(7), "0x00"]) });
  expect(account(lower(getCreate2Address(DEPLOYER, word(7), keccak256("0x00")))).nonce).toBe(1);
});
