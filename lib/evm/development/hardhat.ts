/** The methods that Hardhat Ignition and the OpenZeppelin upgrades plugin expect of every node with the chain ID 31337. */
import type { Hex } from "ox/Hex";
import { present } from "@/lib/base/assert";
import { refused } from "@/lib/evm/rpc/errors";
import { type Methods, parseAddress, parseQuantity, parseState, quantity } from "@/lib/evm/rpc/params";
import type { Extended } from "@/lib/evm/rpc/rpc";
import { DEVELOPMENT_ACCOUNTS } from "./keys";
import { signRequest } from "./signRequest";

const PAYER = DEVELOPMENT_ACCOUNTS[9];

export function hardhatMethods(server: Extended, send: (raw: Hex) => Promise<Hex>): Methods {
  const { chain, methods } = server;

  /** Only a transaction changes the state, so the last account pays the difference. */
  async function setBalance([value, wanted]: readonly unknown[]): Promise<void> {
    const to = parseAddress(value);
    const lacking =
      parseQuantity(wanted, "balance") - chain.engine.account(parseState(chain, "latest").state, to).balance;
    if (lacking === 0n) return;
    if (lacking < 0n || to === PAYER.address.toLowerCase())
      throw refused(`the devnet can only raise a balance, by a payment from ${PAYER.address}`);
    await send(signRequest(server, { from: PAYER.address, to, value: quantity(lacking) }, PAYER.privateKey));
  }

  return {
    // With a new `instanceId`, the tools forget the deployments on an earlier devnet.
    hardhat_metadata: () => ({
      clientVersion: present(methods.web3_clientVersion, "web3_clientVersion")([]),
      chainId: chain.chainId,
      instanceId: `0x${chain.genesis.networkId}`,
      latestBlockNumber: chain.head().number,
      latestBlockHash: chain.head().hash,
    }),
    hardhat_setBalance: setBalance,
    anvil_setBalance: setBalance,
    anvil_getAutomine: () => true,
  };
}
