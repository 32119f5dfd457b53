/** The load: the ten development accounts take turns in sending the token of examples/dapp to 1,000 other addresses. */
import { join } from "node:path";
import { concat, getContractAddress, type Hex, numberToHex, pad, parseGwei } from "viem";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { present } from "@/lib/base/assert";
import { ROOT } from "@/lib/cli/tools";
import { compileSolidity } from "@/tools/testing/solidity";
import type { RpcClient } from "./client";
import { type Signed, sign } from "./signer";

const SENDERS = DEVELOPMENT_ACCOUNTS.length;
const RECIPIENTS = 1_000;
/** A batch has one deadline, which a larger batch misses on a busy machine. */
const BALANCES_AT_ONCE = 50;
/** What each sender owns at first. A transfer moves one unit. */
const SHARE = 10n ** 18n;
const TOKEN = getContractAddress({ from: DEVELOPMENT_ACCOUNTS[0].address, nonce: 0n });
const SELECTORS = { transfer: "0xa9059cbb", balanceOf: "0x70a08231" } as const;
/** The cap leaves room for a base fee that rises in a long series of full blocks. */
const FEES = { type: "eip1559", maxFeePerGas: parseGwei("10000"), maxPriorityFeePerGas: 1n } as const;

const word = (value: number | bigint): Hex => numberToHex(value, { size: 32 });
const recipientOf = (index: number): Hex => numberToHex(0x10_000 + (index % RECIPIENTS), { size: 20 });

let compiled: Hex | undefined;

const compile = (): Hex => `0x${compileSolidity(join(ROOT, "examples/dapp/src/Token.sol")).Token?.bytecode}`;

function transfer(chainId: number, privateKey: Hex, nonce: number, to: Hex, amount: bigint): Signed {
  const data = concat([SELECTORS.transfer, pad(to), word(amount)]);
  return sign({ ...FEES, chainId, nonce, gas: 60_000n, to: TOKEN, data }, privateKey);
}

/** The first account deploys the token, and gives each other account its share. */
export function signSetup(chainId: number): readonly Signed[] {
  const [{ privateKey }, ...others] = DEVELOPMENT_ACCOUNTS;
  compiled ??= compile();
  const data = concat([compiled, word(SHARE * BigInt(SENDERS))]);
  return [
    sign({ ...FEES, chainId, nonce: 0, gas: 2_000_000n, data }, privateKey),
    ...others.map(({ address }, at) => transfer(chainId, privateKey, 1 + at, address, SHARE)),
  ];
}

/** The transfers that follow the setup, with the numbers from `first` on. */
export const signTransfers = (chainId: number, first: number, count: number): readonly Signed[] =>
  Array.from({ length: count }, (_, at) => {
    const index = first + at;
    const { privateKey } = present(DEVELOPMENT_ACCOUNTS[index % SENDERS], "a sender");
    const nonce = Math.floor(index / SENDERS) + (index % SENDERS === 0 ? SENDERS : 0);
    return transfer(chainId, privateKey, nonce, recipientOf(index), 1n);
  });

/** @throws Error unless every sender and recipient has the balance that follows from the first `count` transfers */
export async function checkBalances(client: RpcClient, count: number): Promise<void> {
  const turns = (at: number, of: number): bigint => BigInt(Math.ceil((count - at) / of));
  const senders = DEVELOPMENT_ACCOUNTS.map(({ address }, at) => ({ address, wanted: SHARE - turns(at, SENDERS) }));
  const recipients = Array.from({ length: RECIPIENTS }, (_, at) => ({
    address: recipientOf(at),
    wanted: turns(at, RECIPIENTS),
  }));
  for (const unchecked = [...senders, ...recipients]; unchecked.length > 0; ) {
    const owners = unchecked.splice(0, BALANCES_AT_ONCE);
    const calls = owners.map(({ address }) => [
      { to: TOKEN, data: concat([SELECTORS.balanceOf, pad(address)]) },
      "latest",
    ]);
    const balances = await client.batch<Hex>("eth_call", calls);
    for (const [at, { address, wanted }] of owners.entries())
      if (balances[at] !== word(wanted)) throw new Error(`${address} owns ${balances[at]} tokens, want ${wanted}.`);
  }
}
