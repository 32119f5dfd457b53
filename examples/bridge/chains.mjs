/** One account's clients for both chains, and the steps that follow the first transaction of a deposit or a withdrawal. */
import { createClient, createWalletClient, http, publicActions } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import {
  chainConfig,
  getL2TransactionHashes,
  publicActionsL1,
  publicActionsL2,
  walletActionsL1,
  walletActionsL2,
} from "viem/op-stack";

const { RPC_URL, L1_URL, PRIVATE_KEY } = process.env;
if (!RPC_URL || !L1_URL || !PRIVATE_KEY) {
  console.error("Set RPC_URL, L1_URL and PRIVATE_KEY to what `roundtable devnet --evm --l1` prints.");
  process.exit(2);
}

export const account = privateKeyToAccount(PRIVATE_KEY);

async function chainAt(name, url) {
  const id = Number(await createClient({ transport: http(url) }).request({ method: "eth_chainId" }));
  const nativeCurrency = { name: "Test ether", symbol: "ETH", decimals: 18 };
  return { id, name, nativeCurrency, rpcUrls: { default: { http: [url] } } };
}

const bridge = await createClient({ transport: http(RPC_URL) }).request({ method: "roundtable_getBridge" });
const sourceChain = await chainAt("L1", L1_URL);
if (!bridge?.portal || bridge.l1ChainId !== sourceChain.id) {
  console.error("The chain at RPC_URL has no portal on the chain at L1_URL.");
  process.exit(2);
}
if (bridge.l1OutputNumber === 0) {
  console.error("The validators have not seen the portal on the L1 yet, so a deposit could be lost.");
  process.exit(2);
}
export const { portal } = bridge;

// One contract is both the portal and the oracle. `getSettledChain` of roundtable-sdk/viem returns such a chain too.
const contract = { [sourceChain.id]: { address: portal } };
const targetChain = {
  ...(await chainAt("L2", RPC_URL)),
  formatters: chainConfig.formatters,
  sourceId: sourceChain.id,
  contracts: { portal: contract, l2OutputOracle: contract },
};

// Not every L1 has the contract Multicall3.
const options = { account, transport: http(), pollingInterval: 200, batch: { multicall: { deployless: true } } };
export const l1 = createWalletClient({ ...options, chain: sourceChain })
  .extend(publicActions)
  .extend(publicActionsL1())
  .extend(walletActionsL1());
export const l2 = createWalletClient({ ...options, chain: targetChain })
  .extend(publicActions)
  .extend(publicActionsL2())
  .extend(walletActionsL2());

export async function confirm(client, hash) {
  // A deposit has no nonce by which another transaction could replace it. A public L1 finalizes it after some minutes.
  const receipt = await client.waitForTransactionReceipt({ hash, checkReplacement: false, timeout: 3_600_000 });
  if (receipt.status !== "success") throw new Error(`Transaction ${hash} reverted on the ${client.chain.name}`);
  return receipt;
}

/** Waits until the L2 has executed the deposit that this L1 transaction makes. */
export async function completeDeposit(hash) {
  const [l2Hash] = getL2TransactionHashes(await confirm(l1, hash));
  await confirm(l2, l2Hash);
}

/** Waits until the portal has an output with the withdrawal that this L2 transaction starts, and then claims it on the L1. */
export async function completeWithdrawal(hash) {
  const receipt = await confirm(l2, hash);
  const { output, withdrawal } = await l1.waitToProve({ receipt, targetChain });
  await confirm(l1, await l1.proveWithdrawal(await l2.buildProveWithdrawal({ account, output, withdrawal })));
  await confirm(l1, await l1.finalizeWithdrawal({ targetChain, withdrawal }));
}
