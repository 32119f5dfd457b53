/** Deploys a token and its vault on the L1 and its twin on the L2, deposits 100 tokens, and withdraws 40. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import solc from "solc";
import { formatEther, getContractAddress, parseEther } from "viem";
import { account, completeDeposit, completeWithdrawal, confirm, l1, l2, portal } from "./chains.mjs";

const read = (path) => readFileSync(createRequire(import.meta.url).resolve(path), "utf8");

/** Returns the ABI and the bytecode of the contract in `src/<name>.sol`. */
function compile(name) {
  const settings = { outputSelection: { main: { [name]: ["abi", "evm.bytecode.object"] } } };
  const input = { language: "Solidity", sources: { main: { content: read(`./src/${name}.sol`) } }, settings };
  const output = JSON.parse(solc.compile(JSON.stringify(input), { import: (path) => ({ contents: read(path) }) }));
  const errors = (output.errors ?? []).filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw new Error(errors.map(({ formattedMessage }) => formattedMessage).join(""));
  const { abi, evm } = output.contracts.main[name];
  return { abi, bytecode: `0x${evm.bytecode.object}` };
}

async function deploy(client, { abi, bytecode }, args, nonce) {
  const { contractAddress } = await confirm(client, await client.deployContract({ abi, bytecode, args, nonce }));
  return { abi, address: contractAddress };
}

const [Token, Vault, Twin] = ["Token", "Vault", "Twin"].map(compile);
const token = await deploy(l1, Token, [parseEther("1000")]);
// The vault and the twin name each other, so the twin's address is computed in advance. If a deposit takes that nonce
// meanwhile, the deployment must fail, because the vault would never release tokens for a twin at another address.
const nonce = await l2.getTransactionCount(account);
const twinAddress = getContractAddress({ from: account.address, nonce: BigInt(nonce) });
const vault = await deploy(l1, Vault, [token.address, portal, twinAddress]);
const twin = await deploy(l2, Twin, [vault.address], nonce);

async function report(step) {
  const balance = async (client, contract, { address }) =>
    formatEther(await client.readContract({ ...contract, functionName: "balanceOf", args: [address] }));
  const [onL1, onL2] = [await balance(l1, token, account), await balance(l2, twin, account)];
  console.log(
    `${step}: ${onL1} EXT on the L1, ${onL2} EXT on the L2, ${await balance(l1, token, vault)} EXT in the vault`,
  );
}

const amount = parseEther("100");
await confirm(l1, await l1.writeContract({ ...token, functionName: "approve", args: [vault.address, amount] }));
await completeDeposit(await l1.writeContract({ ...vault, functionName: "deposit", args: [account.address, amount] }));
await report("Deposited");

const args = [account.address, parseEther("40")];
await completeWithdrawal(await l2.writeContract({ ...twin, functionName: "withdraw", args }));
await report("Withdrawn");
