"use client";
/** The accounts that this browser stores for the table, with their balances, and the choice of this tab's account. */
import { type ReactNode, useRef } from "react";
import { Badge } from "@/components/ui/badge";
import { Button } from "@/components/ui/button";
import type { EthereumNode } from "@/extras/ethereum/page/node";
import { formatEther, SHORT_DIGITS } from "@/extras/ethereum/page/selectors/etherText";
import type { AccountChoice } from "@/extras/ethereum/page/wallet/keyring";
import type { StoredAccount, WalletState } from "@/extras/ethereum/page/wallet/wallet";
import { useTabState } from "@/lib/page/state/useTab";
import { Card } from "./card";
import { AddressLink } from "./explorer/links";

interface AccountsProps {
  readonly node: EthereumNode;
  readonly state: WalletState;
  /** Draws an account's balance on the Layer 1. */
  readonly onL1?: (account: StoredAccount) => ReactNode;
}

/** Renders nothing while there is nothing to choose. */
export function AccountsCard({ node, state: { others, balance, isShared }, onL1 }: AccountsProps) {
  const name = useTabState((tab) => tab.name);
  const list = useRef<HTMLUListElement>(null);
  if (others.length === 0 && !isShared) return null;
  const own = { address: node.wallet.account.address, name, balance, isUsed: isShared };
  const accounts = [own, ...others].toSorted((a, b) => a.address.localeCompare(b.address));
  function choose(choice: AccountChoice): void {
    // The pressed button disappears.
    list.current?.focus();
    void node.chooseAccount(choice);
  }
  return (
    <Card title="Accounts in this browser">
      <ul ref={list} tabIndex={-1} className="-my-2 divide-y divide-line text-sm outline-none">
        {accounts.map((account) => (
          <li key={account.address} className="flex min-h-11 items-center gap-3 py-1.5">
            <span className="flex min-w-0 flex-1 @2xl:flex-row flex-col @2xl:items-baseline gap-x-3">
              <AddressLink address={account.address} />
              <span className="truncate text-muted text-xs">{describeUser(account, account === own)}</span>
            </span>
            <span className="text-right tabular-nums">
              {account.balance === null ? "… ETH" : formatEther(account.balance, SHORT_DIGITS)}
              {onL1 && <span className="block text-muted text-xs">{onL1(account)}</span>}
            </span>
            <span className="flex w-16 shrink-0 justify-end">
              {account === own ? (
                <Badge tone="final">this tab</Badge>
              ) : (
                <Button size="sm" aria-label={`Use ${account.address}`} onClick={() => choose(account.address)}>
                  Use
                </Button>
              )}
            </span>
          </li>
        ))}
      </ul>
      {!node.wallet.isKept && (
        <p className="text-fail text-sm">
          The browser has not stored this tab's key. If you use another account, you lose this one and its ether.
        </p>
      )}
      {isShared && (
        <div className="flex flex-wrap items-center justify-between gap-2 border-line border-t pt-3 text-muted text-sm">
          Another tab uses this account too. If both tabs send at once, one transaction is dropped.
          <Button size="sm" onClick={() => choose("new")}>
            Create an account
          </Button>
        </div>
      )}
    </Card>
  );
}

function describeUser({ name, isUsed }: StoredAccount, isOwn: boolean): string {
  if (isOwn) return name;
  return isUsed ? `${name || "Open"} in another tab` : name && `Last used by ${name}`;
}
