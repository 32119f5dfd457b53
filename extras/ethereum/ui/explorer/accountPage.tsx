"use client";
/** The page of one account: its current state, and what a search through recent blocks finds of it. */
import { useCallback, useMemo, useState } from "react";
import { Row, Rows, Section } from "@/components/inspect/rows";
import { Button } from "@/components/ui/button";
import { contractAt } from "@/extras/ethereum/page/contracts/book";
import { type Account, createHistorySearch, readAccount } from "@/extras/ethereum/page/explorer/accounts";
import { formatAddress } from "@/extras/ethereum/page/explorer/address";
import type { Provider } from "@/extras/ethereum/page/explorer/rpc";
import { formatAmount, type Token } from "@/extras/ethereum/page/explorer/tokens";
import { formatEther, formatWhole, shortHex } from "@/extras/ethereum/page/selectors/etherText";
import { useContracts } from "@/extras/ethereum/ui/contracts/useContracts";
import { AddressLink } from "./links";
import { GrantList, TransactionList, TransferList } from "./lists";
import { Bytes, Copyable, Title, Unread } from "./parts";
import { LIVE, ONCE, useRead } from "./useRead";

type Hex = `0x${string}`;

export function AccountPage({ address }: { readonly address: Hex }) {
  const reading = useRead(
    useCallback((provider: Provider) => readAccount(provider, address), [address]),
    LIVE,
  );
  const own = contractAt(useContracts(), address);
  if (reading.type !== "read") return <Unread reading={reading} />;
  const { balance, nonce, code, delegate, token, supply } = reading.value;
  const text = formatAddress(address);
  const isContract = code !== "0x" && delegate === null;
  return (
    <>
      <Title text={`${isContract ? "Contract" : "Account"} ${shortHex(text)}`} />
      <Rows>
        <Row name="Address">
          <Copyable text={text} label="Copy the account's address" />
        </Row>
        {own && (
          <Row name="Your contract">
            <bdi>{own.name}</bdi>
          </Row>
        )}
        <Row name="Balance">{formatEther(balance)}</Row>
        <Row name="Nonce">{formatWhole(nonce)}</Row>
        {delegate !== null && (
          <Row name="Delegates to">
            <AddressLink address={delegate} whole />
          </Row>
        )}
      </Rows>
      {token !== null && <TokenFacts token={token} supply={supply} />}
      <History address={address} />
      {isContract && <Bytes label="Code" hex={code} />}
    </>
  );
}

const TokenFacts = ({ token, supply }: { readonly token: Token } & Pick<Account, "supply">) => (
  <Section title="ERC-20 token, as the contract describes itself">
    <Rows>
      {token.name !== null && (
        <Row name="Name">
          <bdi>{token.name}</bdi>
        </Row>
      )}
      <Row name="Symbol">
        <bdi>{token.symbol}</bdi>
      </Row>
      <Row name="Decimals">{token.decimals}</Row>
      {supply !== null && <Row name="Total supply">{formatAmount(supply, token)}</Row>}
    </Rows>
  </Section>
);

function History({ address }: { readonly address: Hex }) {
  const [from, setFrom] = useState<number | null>(null);
  const search = useMemo(() => createHistorySearch(address, from), [address, from]);
  const reading = useRead(search, from === null ? LIVE : ONCE);
  const history = reading.type === "read" ? reading.value : null;
  const older = history?.hasOlder ? history.oldest - 1 : null;
  return (
    <>
      <div className="flex flex-wrap items-center gap-1.5">
        <p className="mr-auto text-sm">
          {history === null ? "Searching blocks …" : `Activity in blocks #${history.oldest} to #${history.newest}`}
        </p>
        {from !== null && (
          <Button size="sm" onClick={() => setFrom(null)}>
            Newest
          </Button>
        )}
        {(from !== null || older !== null) && (
          <Button size="sm" aria-disabled={older === null} data-repeats onClick={() => setFrom(older ?? from)}>
            Search older blocks
          </Button>
        )}
      </div>
      {reading.type === "read" ? (
        <>
          <TransactionList hashes={reading.value.transactions} />
          <TransferList transfers={reading.value.transfers} />
          <GrantList grants={reading.value.grants} />
        </>
      ) : (
        <Unread reading={reading} />
      )}
    </>
  );
}
