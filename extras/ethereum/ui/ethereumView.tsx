"use client";
import { Wallet } from "lucide-react";
import { type FormEvent, useState } from "react";
import { Hash } from "@/components/glyphs/hash";
import { Row, Rows } from "@/components/inspect/rows";
import { Badge } from "@/components/ui/badge";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Input } from "@/components/ui/field";
/** The Ethereum view: this tab's node, its account, the visitor's contracts, and the explorer. */
import { Scroller } from "@/components/ui/scroller";
import { LoadingOrUpdated } from "@/components/ui/updated";
import type { EthereumNode } from "@/extras/ethereum/page/node";
import { describeQuorum } from "@/extras/ethereum/page/selectors/certifiedText";
import { useEthereum } from "@/extras/ethereum/page/useEthereum";
import { addChain, type ExternalWallet, obstacleOf } from "@/extras/ethereum/page/wallet/externalWallets";
import { useNodeState, useWallet, useWalletOffer } from "@/extras/ethereum/page/wallet/useWallet";
import { useTabState } from "@/lib/page/state/useTab";
import { AccountCard } from "./accountCard";
import { AccountsCard } from "./accountsCard";
import { Card, Copyable } from "./card";
import { ContractsCard } from "./contracts/contractsCard";
import { EthereumExplorer } from "./explorer/explorer";
import { BlockLink } from "./explorer/links";
import { AnotherTab, HeadRow, NodeCard, NodeLine } from "./nodeStatus";
import { PaymentCard } from "./paymentCard";
import { SentCard } from "./sentCard";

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

/** The newest block whose state a quorum has signed, and each seat's part in that certificate. */
function CertificateCard({ node }: { readonly node: EthereumNode }) {
  const { head, durable, certified, differing } = useNodeState(node);
  const table = useTabState(({ view }) => view.table);
  return (
    <Card title="State certificate">
      <Rows>
        {head !== null && <HeadRow number={head.number} durable={durable} />}
        <Row name="Certified block">
          {certified === null ? (
            <span className="text-muted">none yet</span>
          ) : (
            <BlockLink number={certified.blockNumber} />
          )}
        </Row>
        {certified !== null && (
          <Row name="Its state root">
            <Hash hash={certified.stateRoot.slice(2)} whole className="text-xs" />
          </Row>
        )}
      </Rows>
      {table !== null && (certified !== null || differing.length > 0) && (
        <ul aria-label="Signers" className="-mt-3 divide-y divide-line border-line border-y text-sm">
          {table.validators.map(({ name, signingKey }) => (
            <li key={signingKey} className="flex min-h-9 items-center justify-between gap-3 py-1">
              <span className="truncate">{name}</span>
              <Vote
                differs={differing.includes(signingKey)}
                hasSigned={certified?.signers.includes(signingKey) === true}
              />
            </li>
          ))}
        </ul>
      )}
      {table !== null && <p className="text-muted text-sm">{describeQuorum(table)}</p>}
      <AnotherTab hasHint />
    </Card>
  );
}

function Vote({ differs, hasSigned }: Readonly<Record<"differs" | "hasSigned", boolean>>) {
  if (differs) return <Badge tone="fail">state differs</Badge>;
  return hasSigned ? <Badge tone="final">signed</Badge> : <Badge>no vote</Badge>;
}

/** The chain's RPC URL and ID, and a button that gives both to an installed wallet. */
function WalletCard({ node }: { readonly node: EthereumNode }) {
  const [key, setKey] = useState("");
  const { chain, gateway, wallets } = useWalletOffer(node, key);
  const [outcome, setOutcome] = useState({ isRefused: false, text: "" });
  const obstacle = obstacleOf(chain, gateway, wallets.length);
  async function add(wallet: ExternalWallet): Promise<void> {
    setOutcome({ isRefused: false, text: "Confirm the request in the wallet." });
    setOutcome(await addChain(wallet, chain));
  }
  return (
    <Card title="Wallets and tools">
      <Rows>
        <Row name="Chain ID">
          <Copyable text={`${Number(chain.chainId)}`} what="the chain ID" />
        </Row>
        <Row name="RPC URL">
          <Copyable text={chain.rpcUrls[0]} what="the RPC URL" />
        </Row>
      </Rows>
      {(gateway?.type === "needs-key" || key !== "") && <KeyForm onSubmit={setKey} />}
      <div className="mt-auto flex flex-wrap items-center gap-x-3 gap-y-2">
        {obstacle === null &&
          wallets.map((wallet) => (
            <Button key={wallet.id} size="sm" className="max-w-full" onClick={() => void add(wallet)}>
              <Wallet />
              <span className="truncate">{wallets.length === 1 ? "Add to wallet" : `Add to ${wallet.name}`}</span>
            </Button>
          ))}
        <p role="status" className={cn("min-w-0 break-words text-sm", outcome.isRefused ? "text-fail" : "text-muted")}>
          {obstacle ?? outcome.text}
        </p>
      </div>
    </Card>
  );
}

function KeyForm({ onSubmit }: { readonly onSubmit: (key: string) => void }) {
  const [text, setText] = useState("");
  function submit(event: FormEvent): void {
    event.preventDefault();
    onSubmit(text.trim());
  }
  return (
    <form onSubmit={submit} className="flex items-center gap-2">
      <Input
        aria-label="API key"
        placeholder="API key"
        value={text}
        onChange={({ target }) => setText(target.value)}
        autoComplete="off"
        className="min-w-0 font-mono text-sm"
      />
      <Button type="submit" size="sm" className="shrink-0">
        Use key
      </Button>
    </form>
  );
}
