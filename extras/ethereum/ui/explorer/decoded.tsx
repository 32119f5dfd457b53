"use client";
/** Decoded calls, logs and token amounts. A token chooses its own symbol, so the symbol always links to the contract. */
import { useCallback } from "react";
import { Row, Rows } from "@/components/inspect/rows";
import { contractAt } from "@/extras/ethereum/page/contracts/book";
import { decodeEvent, type Shown } from "@/extras/ethereum/page/contracts/codec";
import { type Argument, type Decoded, decodeLog } from "@/extras/ethereum/page/explorer/decode";
import type { Log, Provider } from "@/extras/ethereum/page/explorer/rpc";
import { formatAmount, readPoolToken, readToken } from "@/extras/ethereum/page/explorer/tokens";
import { formatEther } from "@/extras/ethereum/page/selectors/etherText";
import { useContracts } from "@/extras/ethereum/ui/contracts/useContracts";
import { AddressLink, LINK, PageLink } from "./links";
import { Bytes } from "./parts";
import { ONCE, useRead } from "./useRead";

type Hex = `0x${string}`;

interface TokenAmountProps {
  readonly contract: Hex;
  readonly amount: bigint;
  /** The contract is a pool, and the amount is in the token that it trades. */
  readonly isPool?: boolean;
  readonly digitsMax?: number;
}

export function TokenAmount({ contract, amount, isPool = false, digitsMax }: TokenAmountProps) {
  const read = useCallback((it: Provider) => (isPool ? readPoolToken : readToken)(it, contract), [contract, isPool]);
  const reading = useRead(read, ONCE);
  if (reading.type === "loading") return "…";
  const token = reading.type === "read" ? reading.value : null;
  const id = token?.address ?? contract;
  return (
    <span className="wrap-anywhere">
      {`${formatAmount(amount, token, digitsMax)} `}
      <PageLink page={{ type: "address", id }} title={`Contract ${id}`} className={LINK}>
        <bdi>{token?.symbol ?? "units"}</bdi>
      </PageLink>
    </span>
  );
}

export const Arguments = ({ decoded, contract }: { readonly decoded: Decoded; readonly contract: Hex }) =>
  decoded.args.map((argument) => (
    <Row key={argument.name} name={argument.name}>
      <Value argument={argument} contract={contract} />
    </Row>
  ));

function Value({ argument, contract }: { readonly argument: Argument; readonly contract: Hex }) {
  if (argument.kind === "address") return <AddressLink address={argument.value} whole />;
  if (argument.kind === "ether") return formatEther(argument.value);
  return <TokenAmount contract={contract} amount={argument.value} isPool={argument.kind === "poolTokens"} />;
}

/** Values that were decoded with the ABI of one of the visitor's contracts. */
export const ShownRows = ({ values }: { readonly values: readonly Shown[] }) =>
  [...values.entries()].map(([position, value]) => (
    <Row key={position} name={value.label}>
      <ShownValue value={value} />
    </Row>
  ));

export function ShownValue({ value: { kind, text } }: { readonly value: Shown }) {
  if (kind === "address") return <AddressLink address={`0x${text.slice(2).toLowerCase()}`} whole />;
  return (
    <>
      {kind === "hash" && <span className="text-muted">hash </span>}
      <bdi className="wrap-anywhere font-mono text-xs">{text}</bdi>
    </>
  );
}

export function LogItem({ log }: { readonly log: Log }) {
  const contract = contractAt(useContracts(), log.address);
  const own = contract && decodeEvent(contract.abi, log);
  const decoded = own ? null : decodeLog(log);
  const index = Number(log.logIndex);
  const raw = (
    <>
      <Rows>
        {[...log.topics.entries()].map(([position, topic]) => (
          <Row key={position} name={`Topic ${position}`}>
            <span className="break-all font-mono text-xs">{topic}</span>
          </Row>
        ))}
      </Rows>
      {log.data !== "0x" && <Bytes label={`Data of log ${index}`} hex={log.data} />}
    </>
  );
  return (
    <li className="py-3">
      <p className="flex flex-wrap items-baseline gap-x-2">
        <span className="font-mono text-muted text-xs">{index}</span>
        <span className="wrap-anywhere font-medium">{(own ?? decoded)?.name ?? "Unknown event"}</span>
        <span className="text-muted">emitted by</span>
        {contract && <bdi className="wrap-anywhere">{contract.name}</bdi>}
        <AddressLink address={log.address} />
      </p>
      {!own && decoded === null ? (
        raw
      ) : (
        <>
          <Rows>
            {own && <ShownRows values={own.args} />}
            {decoded && <Arguments decoded={decoded} contract={log.address} />}
          </Rows>
          <details>
            <summary className="cursor-pointer py-1 text-muted text-xs">Topics and data</summary>
            {raw}
          </details>
        </>
      )}
    </li>
  );
}
