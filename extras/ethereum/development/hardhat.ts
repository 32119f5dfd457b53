/** The methods that Hardhat Ignition and the OpenZeppelin upgrades plugin expect of every node with the chain ID 31337. */
import { concat, type Hex } from "ox/Hex";
import { formatEther } from "ox/Value";
import { allowsBalanceControl } from "@/extras/ethereum/chain/controls";
import { refused } from "@/extras/ethereum/rpc/errors";
import { type Methods, parseAddress, parseQuantity, parseState, quantity } from "@/extras/ethereum/rpc/params";
import type { Extended } from "@/extras/ethereum/rpc/rpc";
import { present } from "@/lib/base/assert";
import type { SubmitControl } from "./controlling";
import { DEVELOPMENT_ACCOUNTS } from "./keys";
import { signRequest } from "./signRequest";

const PAYER = DEVELOPMENT_ACCOUNTS[9];

export function hardhatMethods(server: Extended, send: (raw: Hex) => Promise<Hex>, submit: SubmitControl): Methods {
  const { chain, methods } = server;
  const balanceOf = (address: Hex) => chain.engine.account(parseState(chain, "latest").state, address).balance;

  async function setBalance([value, wanted]: readonly unknown[]): Promise<void> {
    const [address, balance] = [parseAddress(value), parseQuantity(wanted, "balance")];
    const lacking = balance - balanceOf(address);
    if (lacking === 0n) return;
    await (allowsBalanceControl(chain.params())
      ? submit({ type: "setBalance", address, balance })
      : pay(address, lacking));
  }

  /** On a chain that cannot create ether, such as one with an L1, the last account pays the difference. */
  async function pay(to: Hex, wei: bigint): Promise<void> {
    const from = parseAddress(PAYER.address);
    const funds = balanceOf(from);
    if (wei < 0n || wei >= funds || to === from)
      throw refused(
        `this devnet cannot create or destroy ether, so it can only raise a balance, by a payment from ${PAYER.address}, which has ${formatEther(funds)} ether`,
      );
    // PUSH20 and SELFDESTRUCT pay a contract without running its code, which may refuse ether.
    const hasCode = chain.engine.code(parseState(chain, "latest").state, to) !== "0x";
    const target = hasCode ? { data: concat("0x73", to, "0xff") } : { to };
    await send(signRequest(server, { from, ...target, value: quantity(wei) }, PAYER.privateKey));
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
