/** Compiles and deploys a token and a pool, adds liquidity, and swaps one ether for tokens. */
import { readFileSync } from "node:fs";
import solc from "solc";
import { createWalletClient, formatEther, http, parseEther, parseEventLogs, publicActions } from "viem";
import { privateKeyToAccount } from "viem/accounts";

const { RPC_URL, PRIVATE_KEY } = process.env;
if (!RPC_URL || !PRIVATE_KEY) {
  console.error("Set RPC_URL and PRIVATE_KEY to the URL and one of the keys that `roundtable devnet --evm` prints.");
  process.exit(2);
}

const account = privateKeyToAccount(PRIVATE_KEY);
const client = createWalletClient({ account, transport: http(RPC_URL), pollingInterval: 100 }).extend(publicActions);

/** Returns the ABI and the bytecode of the contract in `src/<name>.sol`, which may import other files of that folder. */
function compile(name) {
  const read = (file) => readFileSync(new URL(`src/${file}`, import.meta.url), "utf8");
  const file = `${name}.sol`;
  const settings = { outputSelection: { [file]: { [name]: ["abi", "evm.bytecode.object"] } } };
  const input = JSON.stringify({ language: "Solidity", sources: { [file]: { content: read(file) } }, settings });
  const output = JSON.parse(solc.compile(input, { import: (imported) => ({ contents: read(imported) }) }));
  const errors = (output.errors ?? []).filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw new Error(errors.map(({ formattedMessage }) => formattedMessage).join(""));
  const { abi, evm } = output.contracts[file][name];
  return { abi, bytecode: `0x${evm.bytecode.object}` };
}

/** Every block is final, so the first receipt is the outcome. */
async function confirm(hash) {
  const receipt = await client.waitForTransactionReceipt({ hash });
  if (receipt.status !== "success") throw new Error(`Transaction ${hash} reverted`);
  return receipt;
}

async function deploy({ abi, bytecode }, args) {
  const { contractAddress } = await confirm(await client.deployContract({ abi, bytecode, args }));
  return { abi, address: contractAddress };
}

async function write(contract, functionName, args, value) {
  return confirm(await client.writeContract({ ...contract, functionName, args, value }));
}

const token = await deploy(compile("Token"), [parseEther("1000000")]);
console.log(`Token: ${token.address}`);
const pool = await deploy(compile("Pool"), [token.address]);
console.log(`Pool: ${pool.address}`);

async function printReserves() {
  const ether = await client.getBalance({ address: pool.address });
  const tokens = await client.readContract({ ...token, functionName: "balanceOf", args: [pool.address] });
  console.log(`Reserves: ${formatEther(ether)} ETH, ${formatEther(tokens)} EXT`);
}

const liquidity = parseEther("10000");
await write(token, "approve", [pool.address, liquidity]);
await write(pool, "addLiquidity", [liquidity], parseEther("10"));
await printReserves();

// The swap reverts if it would return fewer than 900 tokens.
const { logs } = await write(pool, "buy", [parseEther("900")], parseEther("1"));
const [{ eventName, args }] = parseEventLogs({ abi: pool.abi, eventName: "Swapped", logs });
console.log(`Event ${eventName}: ${formatEther(args.etherIn)} ETH for ${formatEther(args.tokensOut)} EXT`);
await printReserves();
