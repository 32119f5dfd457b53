import { rmSync, writeFileSync } from "node:fs";
import { startDevnet } from "roundtable/devnet";
import { createWalletClient, http, publicActions } from "viem";
import { foundry } from "viem/chains";

rmSync(".devnet", { recursive: true, force: true });
const net = await startDevnet({ evm: true, data: ".devnet/deployed" });
const account = net.accounts[0].address;
const wallet = createWalletClient({ account, chain: foundry, transport: http(net.url) }).extend(publicActions);
// Deploy your own contracts here. This one only accepts payments.
const hash = await wallet.deployContract({ abi: [], bytecode: "0x60016000f3" });
const { contractAddress } = await wallet.waitForTransactionReceipt({ hash });
writeFileSync(".devnet/shop.txt", contractAddress);
await net.stop();
