import { createConfig } from "ponder";
import { erc20Abi } from "viem";

export default createConfig({
  chains: { devnet: { id: 31337, rpc: process.env.PONDER_RPC_URL_31337 } },
  contracts: { Token: { chain: "devnet", abi: erc20Abi, address: process.env.TOKEN_ADDRESS as `0x${string}` } },
});
