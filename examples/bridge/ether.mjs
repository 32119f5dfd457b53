/** Deposits ether for a new account, forces a payment to it through the L1, and withdraws ether to it. */
import { formatEther, parseEther } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { account, completeDeposit, completeWithdrawal, l1, l2 } from "./chains.mjs";

const to = privateKeyToAddress(generatePrivateKey());

async function report(step) {
  const [onL1, onL2] = await Promise.all([l1, l2].map((client) => client.getBalance({ address: to })));
  console.log(`${step}: the recipient has ${formatEther(onL1)} ETH on the L1 and ${formatEther(onL2)} ETH on the L2`);
}

const deposit = await l2.buildDepositTransaction({ account, to, mint: parseEther("3") });
await completeDeposit(await l1.depositTransaction(deposit));
await report("Deposited");

// Without `mint`, the value comes from the sender's balance on the L2.
const forced = await l2.buildDepositTransaction({ account, to, value: parseEther("2") });
await completeDeposit(await l1.depositTransaction(forced));
await report("Forced");

// `gas` is for the call on the L1.
const request = { to, value: parseEther("1"), gas: 21_000n };
await completeWithdrawal(await l2.initiateWithdrawal({ request }));
await report("Withdrawn");
