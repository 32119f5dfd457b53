"use client";
/** This tab's account: its address and balances, the faucet, and the deployment of the sample token. */
import { ArrowLeftRight, Coins, Droplet } from "lucide-react";
import { useState } from "react";
import { useViewId } from "@/components/navigation/address";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { formatEther, formatUnits, formatWhole, SHORT_DIGITS } from "@/extras/ethereum/page/selectors/etherText";
import { useChainFact, useEthereum } from "@/extras/ethereum/page/useEthereum";
import { SAMPLE_SUPPLY, sampleDeployment } from "@/extras/ethereum/page/wallet/token";
import { useAction } from "@/extras/ethereum/page/wallet/useWallet";
import type { Wallet, WalletState } from "@/extras/ethereum/page/wallet/wallet";
import { useTabState } from "@/lib/page/state/useTab";
import { paramsIn } from "@/lib/validator/session/state";
import { Card, Copyable, Refusal } from "./card";
import { AddressLink } from "./explorer/links";

export interface WalletProps {
  readonly wallet: Wallet;
  readonly state: WalletState;
}

export function AccountCard({ wallet, state: { balance, tokens } }: WalletProps) {
  const { address } = wallet.account;
  const hasEnded = useChainFact("hasEnded");
  return (
    <Card title="Your account">
      <div className="flex flex-col gap-2">
        <p
          className={cn(
            "break-words font-semibold text-2xl tabular-nums tracking-tight",
            hasEnded && "text-faint line-through",
          )}
        >
          <span className="sr-only">Balance: </span>
          {balance === null ? <span className="text-faint">… ETH</span> : formatEther(balance, SHORT_DIGITS)}
        </p>
        <Copyable text={address} what="your address">
          <AddressLink address={address} whole />
        </Copyable>
      </div>
      {tokens.length > 0 && (
        <ul aria-label="Tokens" className="divide-y divide-line border-line border-y text-sm">
          {tokens.map((token) => (
            <li key={token.address} className="flex min-h-9 items-center justify-between gap-3 py-1">
              <span className="min-w-0 break-words font-medium tabular-nums">
                {`${formatUnits(token.balance, token.decimals, SHORT_DIGITS)} ${token.symbol}`}
              </span>
              <AddressLink address={token.address} />
            </li>
          ))}
        </ul>
      )}
      <Actions wallet={wallet} balance={balance} />
      <p className="mt-auto text-faint text-xs">
        {wallet.isKept
          ? "This tab created a throwaway key, which the browser stores unencrypted. "
          : "This tab created a throwaway key. The browser refuses to store it, so a reload loses the account. "}
        Never send anything of value to this address.
      </p>
    </Card>
  );
}

function Actions({ wallet, balance }: { readonly wallet: Wallet; readonly balance: bigint | null }) {
  const hasFaucet = useTabState((tab) => paramsIn(tab)?.evm?.faucet === true);
  const [bridgeView, hasEnded] = [useEthereum()?.bridgeView, useChainFact("hasEnded")];
  const [, go] = useViewId();
  const [funding, deploying] = [useAction(), useAction()];
  const [granted, setGranted] = useState<bigint | null>(null);
  const getFunds = () =>
    funding.run(async () => {
      setGranted(null);
      setGranted(await wallet.requestFunds());
    });
  const deploy = () =>
    deploying.run(() =>
      wallet.send(`Deploy a token with a supply of ${formatWhole(SAMPLE_SUPPLY)}`, sampleDeployment()),
    );
  return (
    <>
      <div className="flex flex-wrap gap-2 @max-md:*:grow">
        {hasFaucet && (
          <Button
            variant={balance === 0n ? "primary" : "secondary"}
            aria-disabled={funding.isRunning}
            onClick={getFunds}
          >
            <Droplet /> Get funds
          </Button>
        )}
        {bridgeView && !hasEnded && (
          <Button variant={balance === 0n ? "primary" : "secondary"} onClick={() => go(bridgeView)}>
            <ArrowLeftRight /> Deposit from the Layer 1
          </Button>
        )}
        <Button disabled={!balance || hasEnded} aria-disabled={deploying.isRunning} onClick={deploy}>
          <Coins /> Deploy a sample token
        </Button>
      </div>
      <p role="status" className="text-muted text-sm empty:sr-only">
        {funding.isRunning && "Waiting for the table to order the request …"}
        {granted !== null && `The faucet has paid ${formatEther(granted)}.`}
        {!hasFaucet &&
          !bridgeView &&
          balance === 0n &&
          "This chain has no faucet. Send ether to this address from a funded account."}
      </p>
      <Refusal text={funding.refusal} />
      <Refusal text={deploying.refusal} />
    </>
  );
}
