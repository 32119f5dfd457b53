/** A user of a devnet's bridge, who has only viem's unmodified `op-stack` actions and the SDK's chain. */
import { createClient, defineChain, type Hex, http, publicActions, type TransactionReceipt } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import {
  getL2TransactionHashes,
  publicActionsL1,
  publicActionsL2,
  walletActionsL1,
  walletActionsL2,
} from "viem/op-stack";
import type { Announcement } from "@/extras/devnet/cli/announcement";
import { getSettledChain } from "@/extras/sdk/ethereum/viem";
import { present } from "@/lib/base/assert";

const POLLING = { pollingInterval: 50, cacheTime: 0 };

export async function bridgeUser(devnet: Required<Announcement>, privateKey: Hex) {
  const account = privateKeyToAccount(privateKey);
  const targetChain = await getSettledChain({ url: devnet.url, table: devnet.code, allowUnknownNetwork: true });
  const { nativeCurrency, sourceId: id } = targetChain;
  const chain = defineChain({ id, name: "L1", nativeCurrency, rpcUrls: { default: { http: [devnet.l1.rpc] } } });
  // anvil and geth have no Multicall3.
  const batch = { multicall: { deployless: true } };
  const l1 = createClient({ account, chain, transport: http(), batch, ...POLLING })
    .extend(publicActions)
    .extend(publicActionsL1())
    .extend(walletActionsL1());
  const l2 = createClient({ account, chain: targetChain, transport: http(), ...POLLING })
    .extend(publicActions)
    .extend(publicActionsL2())
    .extend(walletActionsL2());
  const onL1 = async (hash: Hex) => succeeded(await l1.waitForTransactionReceipt({ hash }));
  const onL2 = async (hash: Hex) => succeeded(await l2.waitForTransactionReceipt({ hash }));

  return {
    l1,
    l2,
    targetChain,
    /** Resolves to the receipt on the L1. Without `mint`, the deposit is a forced transaction. */
    async deposit(fields: { to: Hex; mint?: bigint; value?: bigint }) {
      const args = await l2.buildDepositTransaction({ account, ...fields });
      return onL1(await l1.depositTransaction(args));
    },
    arrival: (receipt: TransactionReceipt) => onL2(present(getL2TransactionHashes(receipt)[0], "a deposit")),
    /** Resolves to the receipt on the L2. */
    withdraw: async (to: Hex, value: bigint) =>
      onL2(await l2.initiateWithdrawal(await l1.buildInitiateWithdrawal({ account, to, value }))),
    status: (receipt: TransactionReceipt) => l1.getWithdrawalStatus({ receipt, targetChain }),
    /** Resolves to a function that finalizes the withdrawal. */
    async prove(receipt: TransactionReceipt) {
      const { output, withdrawal } = await l1.waitToProve({ receipt, targetChain });
      const args = await l2.buildProveWithdrawal({ account, output, withdrawal });
      await onL1(await l1.proveWithdrawal(args));
      return async () => {
        await l1.waitToFinalize({ targetChain, withdrawalHash: withdrawal.withdrawalHash });
        return onL1(await l1.finalizeWithdrawal({ targetChain, withdrawal }));
      };
    },
  };
}

function succeeded<T extends Pick<TransactionReceipt, "status" | "transactionHash">>(receipt: T): T {
  if (receipt.status !== "success") throw new Error(`The transaction ${receipt.transactionHash} has failed.`);
  return receipt;
}
