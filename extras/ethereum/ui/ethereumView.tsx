"use client";
/** The Ethereum view: this tab's node, its account, the visitor's contracts, and the explorer. */
import { Scroller } from "@/components/ui/scroller";
import { LoadingOrUpdated } from "@/components/ui/updated";
import type { EthereumNode } from "@/extras/ethereum/page/node";
import { useEthereum } from "@/extras/ethereum/page/useEthereum";
import { useNodeState, useWallet } from "@/extras/ethereum/page/wallet/useWallet";
import { AccountCard } from "./accountCard";
import { AccountsCard } from "./accountsCard";
import { CertificateCard } from "./certificateCard";
import { ContractsCard } from "./contracts/contractsCard";
import { EthereumExplorer } from "./explorer/explorer";
import { NodeCard, NodeLine } from "./nodeStatus";
import { PaymentCard } from "./paymentCard";
import { SentCard } from "./sentCard";
import { WalletCard } from "./walletCard";

export function EthereumView() {
  const node = useEthereum();
  if (node === null) return <LoadingOrUpdated what="the Ethereum node" />;
  return (
    <Scroller label="Ethereum chain" className="@container relative min-h-0 flex-1 overflow-y-auto p-4">
      <div className="mx-auto flex max-w-5xl flex-col gap-4">
        <NodeLine node={node} />
        <OwnAccount node={node} />
        <div className={PAIR}>
          <AgreementCard node={node} />
          <WalletCard node={node} />
        </div>
        <div className="mt-2">
          <EthereumExplorer />
        </div>
      </div>
    </Scroller>
  );
}

const PAIR = "grid @2xl:grid-cols-2 grid-cols-1 gap-4";

function AgreementCard({ node }: { readonly node: EthereumNode }) {
  return useNodeState(node).hasCertificates ? <CertificateCard node={node} /> : <NodeCard node={node} />;
}

function OwnAccount({ node }: { readonly node: EthereumNode }) {
  const { wallet, provider } = node;
  const state = useWallet(wallet);
  return (
    <>
      <div key={wallet.account.address} className={PAIR}>
        <AccountCard wallet={wallet} state={state} />
        <PaymentCard wallet={wallet} state={state} />
      </div>
      <AccountsCard node={node} state={state} />
      {state.sent.length > 0 && <SentCard sent={state.sent} />}
      <ContractsCard wallet={wallet} state={state} provider={provider} />
    </>
  );
}
