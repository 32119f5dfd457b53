"use client";
/** The chain's RPC URL and ID, and a button that gives both to an installed wallet. */
import { Wallet } from "lucide-react";
import { type FormEvent, useState } from "react";
import { Row, Rows } from "@/components/inspect/rows";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Input } from "@/components/ui/field";
import type { EthereumNode } from "@/extras/ethereum/page/node";
import { addChain, type ExternalWallet, obstacleOf } from "@/extras/ethereum/page/wallet/externalWallets";
import { useWalletOffer } from "@/extras/ethereum/page/wallet/useWallet";
import { Card, Copyable } from "./card";

export function WalletCard({ node }: { readonly node: EthereumNode }) {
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
