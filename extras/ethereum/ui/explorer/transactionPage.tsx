"use client";
/** The page of one Ethereum transaction: its outcome, its input, its logs, and the table's transaction that carried it. */
import { useCallback } from "react";
import { Missing } from "@/components/inspect/missing";
import { Row, Rows, Section } from "@/components/inspect/rows";
import { Badge } from "@/components/ui/badge";
import { contractAt } from "@/extras/ethereum/page/contracts/book";
import { decodeSelected } from "@/extras/ethereum/page/contracts/codec";
import { readSummary } from "@/extras/ethereum/page/explorer/blocks";
import { decodeCall } from "@/extras/ethereum/page/explorer/decode";
import type { Provider, Receipt, Transaction } from "@/extras/ethereum/page/explorer/rpc";
import {
  describeType,
  feeOf,
  hasFailed,
  type Outcome,
  readCarrier,
  readTransaction,
} from "@/extras/ethereum/page/explorer/transactions";
import {
  formatCount,
  formatEther,
  formatGas,
  formatGwei,
  formatWhole,
  shortHex,
} from "@/extras/ethereum/page/selectors/etherText";
import { useFirstBlock, useIsUndone } from "@/extras/ethereum/page/useEthereum";
import { useContracts } from "@/extras/ethereum/ui/contracts/useContracts";
import { shortHash } from "@/lib/trace/selectors/hashes";
import { Arguments, LogItem, ShownRows } from "./decoded";
import { Calls, Reason } from "./execution";
import { AddressLink, BlockLink, TableLink } from "./links";
import { BlockTime, Bytes, Copyable, Paged, Title, Unread } from "./parts";
import { ONCE, useRead } from "./useRead";

type Hex = `0x${string}`;

interface Executed {
  readonly transaction: Transaction;
  readonly receipt: Receipt;
}

const isExecuted = (outcome: Outcome | null) => outcome?.receipt != null;

export function TransactionPage({ hash }: { readonly hash: Hex }) {
  const reading = useRead(
    useCallback((provider: Provider) => readTransaction(provider, hash), [hash]),
    isExecuted,
  );
  const first = useFirstBlock();
  if (reading.type !== "read") return <Unread reading={reading} />;
  const outcome = reading.value;
  return (
    <>
      <Title text={`Transaction ${shortHex(hash)}`}>
        <Status outcome={outcome} />
      </Title>
      {outcome === null ? (
        <>
          <Copyable text={hash} label="Copy the transaction hash" />
          <Missing>
            {`This transaction is not in any block that this tab has. It may ${first > 0 ? `be in a block before #${first}, it may ` : ""}still be sealed or pending at another node, or it may have been dropped. It will appear here if it is executed.`}
          </Missing>
        </>
      ) : (
        <Known {...outcome} />
      )}
    </>
  );
}

function Status({ outcome }: { readonly outcome: Outcome | null }) {
  const isUndone = useIsUndone(outcome?.receipt ? Number(outcome.receipt.blockNumber) : undefined);
  if (isUndone) return <Badge tone="warn">undone by the freeze</Badge>;
  if (outcome === null) return <Badge>unknown</Badge>;
  if (outcome.receipt === null) return <Badge tone="wait">pending</Badge>;
  return hasFailed(outcome.receipt) ? <Badge tone="fail">failed</Badge> : <Badge tone="final">succeeded</Badge>;
}

function Known({ transaction, receipt }: Outcome) {
  const { hash, from, to, value, mint } = transaction;
  const isFailed = receipt !== null && hasFailed(receipt);
  const created = isFailed ? null : receipt?.contractAddress;
  return (
    <>
      {isFailed && <Reason transaction={transaction} receipt={receipt} />}
      <Rows>
        <Row name="Hash">
          <Copyable text={hash} label="Copy the transaction hash" />
        </Row>
        {receipt === null ? (
          <Row name="Block">none yet: the transaction waits in this tab's node</Row>
        ) : (
          <Position transaction={transaction} receipt={receipt} />
        )}
        <Row name="From">
          <AddressLink address={from} whole />
        </Row>
        {created == null ? (
          <Row name="To">{to === null ? "none: it deploys a contract" : <AddressLink address={to} whole />}</Row>
        ) : (
          <Row name="Created contract">
            <AddressLink address={created} whole />
          </Row>
        )}
        {mint !== undefined && <Row name="Minted">{`${formatEther(BigInt(mint))}, for the sender`}</Row>}
        <Row name="Value">{formatEther(BigInt(value))}</Row>
        {receipt !== null && <Row name="Fee">{formatEther(feeOf(receipt))}</Row>}
      </Rows>
      <Input transaction={transaction} />
      {receipt !== null && <Calls hash={hash} />}
      {receipt !== null && receipt.logs.length > 0 && (
        <Section title={formatCount(receipt.logs.length, "log")}>
          <Paged what="logs" items={receipt.logs}>
            {(log) => <LogItem key={log.logIndex} log={log} />}
          </Paged>
        </Section>
      )}
      <Details transaction={transaction} receipt={receipt} />
    </>
  );
}

function Position({ transaction: { hash, mint }, receipt }: Executed) {
  const number = Number(receipt.blockNumber);
  const block = useRead(
    useCallback((provider: Provider) => readSummary(provider, number), [number]),
    ONCE,
  );
  const carrier = useRead(
    useCallback((provider: Provider) => readCarrier(provider, hash), [hash]),
    ONCE,
  );
  const { place, isSealed } = (carrier.type === "read" && carrier.value) || { place: null, isSealed: false };
  return (
    <>
      <Row name="Block">
        <BlockLink number={number} />
        <span className="text-muted">{`, index ${Number(receipt.transactionIndex)}`}</span>
      </Row>
      <Row name="Time">{block.type === "read" ? <BlockTime atMs={block.value.timestampMs} /> : "…"}</Row>
      <Row name={mint === undefined ? "Ordered as" : "Last report"}>
        {place?.type === "transaction" ? (
          <>
            <TableLink place={place}>{`Table transaction ${shortHash(place.id)}`}</TableLink>
            <span className="text-muted">, with its proof</span>
          </>
        ) : (
          <span className="text-muted">
            {carrier.type === "loading" ? "…" : "a transaction of the table that this tab does not have"}
          </span>
        )}
      </Row>
      {/* The carrier of a deposit is the report that has completed its quorum (B3). */}
      {isSealed && mint === undefined && (
        <Row name="Sealed">yes: it was ordered in an envelope, and opened afterwards</Row>
      )}
    </>
  );
}

function Input({ transaction: { to, input } }: { readonly transaction: Transaction }) {
  const contract = contractAt(useContracts(), to);
  if (input === "0x") return null;
  const own = contract && decodeSelected(contract.abi.functions, input);
  const decoded = to === null || own ? null : decodeCall(input);
  return (
    <Section title="Input">
      {own && (
        <Rows>
          <Row name="Function">
            <span className="font-medium">{own.name}</span>
            <span className="text-muted">
              , by your ABI of <bdi>{contract.name}</bdi>
            </span>
          </Row>
          <ShownRows values={own.args} />
        </Rows>
      )}
      {decoded !== null && to !== null && (
        <Rows>
          <Row name="Function">
            <span className="font-medium">{decoded.name}</span>
            <span className="text-muted">, identified by its selector</span>
          </Row>
          <Arguments decoded={decoded} contract={to} />
        </Rows>
      )}
      <Bytes label={to === null ? "Creation code" : "Call data"} hex={input} />
    </Section>
  );
}

function Details({ transaction, receipt }: Outcome) {
  const { nonce, gas, gasPrice, maxFeePerGas, maxPriorityFeePerGas, authorizationList = [] } = transaction;
  const delegates = [...new Set(authorizationList.map(({ address }) => address))];
  return (
    <Section title="Details">
      <Rows>
        <Row name="Type">{describeType(transaction)}</Row>
        {transaction.mint === undefined && <Row name="Nonce">{formatWhole(BigInt(nonce))}</Row>}
        {receipt === null ? (
          <Row name="Gas limit">{formatWhole(BigInt(gas))}</Row>
        ) : (
          <Row name="Gas used">{formatGas(Number(receipt.gasUsed), Number(gas))}</Row>
        )}
        {(receipt !== null || maxFeePerGas === undefined) && (
          <Row name="Gas price">{formatGwei(BigInt(receipt?.effectiveGasPrice ?? gasPrice))}</Row>
        )}
        {maxFeePerGas !== undefined && <Row name="Max fee">{formatGwei(BigInt(maxFeePerGas))}</Row>}
        {maxPriorityFeePerGas !== undefined && (
          <Row name="Max priority fee">{formatGwei(BigInt(maxPriorityFeePerGas))}</Row>
        )}
        {delegates.length > 0 && (
          <Row name="Authorizes">
            <span className="flex flex-wrap gap-x-3">
              {delegates.map((address) => (
                <AddressLink key={address} address={address} />
              ))}
            </span>
          </Row>
        )}
      </Rows>
    </Section>
  );
}
