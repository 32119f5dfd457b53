"use client";
/** The lists of transactions, token transfers and faucet grants. Each row has one line, or two where space is narrow. */
import { ArrowRight } from "lucide-react";
import { type ReactNode, useCallback } from "react";
import { Section } from "@/components/inspect/rows";
import { Badge } from "@/components/ui/badge";
import { cn } from "@/components/ui/cn";
import { Skeleton } from "@/components/ui/skeleton";
import { functionName } from "@/extras/ethereum/page/contracts/book";
import type { Grant, Transfer } from "@/extras/ethereum/page/explorer/accounts";
import { paymentOf } from "@/extras/ethereum/page/explorer/payments";
import type { Provider } from "@/extras/ethereum/page/explorer/rpc";
import { describeAction, hasFailed, readTransaction } from "@/extras/ethereum/page/explorer/transactions";
import { formatCount, formatEther, SHORT_DIGITS } from "@/extras/ethereum/page/selectors/etherText";
import { useIsUndone } from "@/extras/ethereum/page/useEthereum";
import { useContracts } from "@/extras/ethereum/ui/contracts/useContracts";
import { TokenAmount } from "./decoded";
import { AddressLink, BlockLink, TransactionLink } from "./links";
import { Paged } from "./parts";
import { ONCE, useRead } from "./useRead";

type Hex = `0x${string}`;

export const TransactionList = ({ hashes }: { readonly hashes: readonly Hex[] }) => (
  <Section title={formatCount(hashes.length, "transaction")}>
    {hashes.length > 0 && (
      <Paged what="transactions" items={hashes}>
        {(hash) => <TransactionLine key={hash} hash={hash} />}
      </Paged>
    )}
  </Section>
);

function TransactionLine({ hash }: { readonly hash: Hex }) {
  const reading = useRead(
    useCallback((provider: Provider) => readTransaction(provider, hash), [hash]),
    ONCE,
  );
  const contracts = useContracts();
  const executedIn = reading.type === "read" ? reading.value?.receipt?.blockNumber : undefined;
  const isUndone = useIsUndone(executedIn === undefined ? undefined : Number(executedIn));
  const link = <TransactionLink hash={hash} />;
  if (reading.type !== "read" || reading.value === null)
    return <Line name={link} parties={<Skeleton className="h-5 w-48" />} amount={null} />;
  const { transaction, receipt } = reading.value;
  const isFailed = receipt !== null && hasFailed(receipt);
  const { to, amount, token, isWithdrawal } = paymentOf(transaction, receipt);
  const action = isWithdrawal && transaction.mint === undefined ? "withdrawal" : describeAction(transaction);
  return (
    <Line
      name={
        <>
          {link}
          <Badge className="max-w-40">
            <span className="truncate">{functionName(contracts, transaction) ?? action}</span>
          </Badge>
          {isFailed && <Badge tone="fail">failed</Badge>}
          {isUndone && !isFailed && <Badge tone="warn">undone</Badge>}
        </>
      }
      parties={<Parties from={transaction.from} to={to ?? (isFailed ? null : receipt?.contractAddress)} />}
      amount={
        <span className={cn((isFailed || isUndone) && "text-muted line-through")}>
          {token === null ? (
            formatEther(amount, SHORT_DIGITS)
          ) : (
            <TokenAmount contract={token} amount={amount} digitsMax={SHORT_DIGITS} />
          )}
        </span>
      }
    />
  );
}

export const TransferList = ({ transfers }: { readonly transfers: readonly Transfer[] }) =>
  transfers.length > 0 && (
    <Section title={formatCount(transfers.length, "token transfer")}>
      <Paged what="token transfers" items={transfers}>
        {({ key, transaction, token, from, to, amount }) => (
          <Line
            key={key}
            name={<TransactionLink hash={transaction} />}
            parties={<Parties from={from} to={to} />}
            amount={<TokenAmount contract={token} amount={amount} digitsMax={SHORT_DIGITS} />}
          />
        )}
      </Paged>
    </Section>
  );

export const GrantList = ({ grants }: { readonly grants: readonly Grant[] }) =>
  grants.length > 0 && (
    <Section title={formatCount(grants.length, "faucet grant")}>
      <Paged what="faucet grants" items={grants}>
        {({ key, block, address, wei }) => (
          <Line
            key={key}
            name={
              <span>
                Block <BlockLink number={block} />
              </span>
            }
            parties={<Parties from={null} to={address} />}
            amount={formatEther(wei, SHORT_DIGITS)}
          />
        )}
      </Paged>
    </Section>
  );

const Line = ({ name, parties, amount }: Readonly<Record<"name" | "parties" | "amount", ReactNode>>) => (
  <li className="grid min-h-10 grid-cols-[auto_minmax(0,1fr)] items-center gap-x-4 gap-y-1.5 py-2 @2xl:grid-cols-[16rem_auto_minmax(0,1fr)]">
    <span className="flex flex-wrap items-center gap-x-2 gap-y-1">{name}</span>
    <span className="order-last col-span-2 flex items-center gap-2 @2xl:order-none @2xl:col-span-1">{parties}</span>
    <span className="wrap-anywhere text-right tabular-nums">{amount}</span>
  </li>
);

/** @param from null for the faucet @param to absent for a deployment that has failed */
const Parties = ({ from, to }: { readonly from: Hex | null; readonly to: Hex | null | undefined }) => (
  <>
    {from === null ? <span className="text-muted">faucet</span> : <AddressLink address={from} />}
    <ArrowRight role="img" aria-hidden={false} aria-label="to" className="size-3.5 shrink-0 text-muted" />
    {to == null ? <span className="text-muted">no contract</span> : <AddressLink address={to} />}
  </>
);
