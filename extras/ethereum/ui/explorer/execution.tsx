"use client";
/** What happened inside an executed transaction: why it has failed, and the calls that it has made. */
import { useCallback } from "react";
import { Missing } from "@/components/inspect/missing";
import { Section } from "@/components/inspect/rows";
import { Badge } from "@/components/ui/badge";
import { contractAt, errorsOf, functionName } from "@/extras/ethereum/page/contracts/book";
import { describeCause, readCause } from "@/extras/ethereum/page/contracts/reverts";
import { decodeCall } from "@/extras/ethereum/page/explorer/decode";
import type { Provider, Receipt, Transaction } from "@/extras/ethereum/page/explorer/rpc";
import { type Call, readTrace } from "@/extras/ethereum/page/explorer/traces";
import { formatCount, formatEther, formatWhole, SHORT_DIGITS } from "@/extras/ethereum/page/selectors/etherText";
import { useContracts } from "@/extras/ethereum/ui/contracts/useContracts";
import { AddressLink } from "./links";
import { Bytes, Paged } from "./parts";
import { ONCE, useRead } from "./useRead";

const NO_REASON = {
  pruned: "The reason is unknown: this tab has pruned the state in which the transaction ran.",
  unknown: "The reason is unknown: repeating the call does not reproduce the failure.",
} as const;

export function Reason({ transaction, receipt }: { readonly transaction: Transaction; readonly receipt: Receipt }) {
  const contracts = useContracts();
  const reading = useRead(
    useCallback((provider: Provider) => readCause(provider, transaction, receipt), [transaction, receipt]),
    ONCE,
  );
  if (reading.type !== "read") return null;
  const cause = reading.value;
  if (!("message" in cause)) return <Missing>{NO_REASON[cause.type]}</Missing>;
  return (
    <div className="rounded-md border border-fail/45 p-3">
      <p className="wrap-anywhere font-mono text-fail text-sm">
        <bdi>{describeCause(cause, errorsOf(contracts, contractAt(contracts, transaction.to)?.abi))}</bdi>
      </p>
      {cause.data !== null && <Bytes label="Revert data" hex={cause.data} />}
      {cause.type === "repeated" && (
        <p className="mt-1 text-muted text-xs">
          {`A receipt has no reason. This is the result of repeating the call on the state after block #${cause.state}.`}
        </p>
      )}
    </div>
  );
}

/** Empty if the transaction has made no calls, or if the node cannot trace it. */
export function Calls({ hash }: { readonly hash: `0x${string}` }) {
  const reading = useRead(
    useCallback((provider: Provider) => readTrace(provider, hash), [hash]),
    ONCE,
  );
  if (reading.type !== "read" || reading.value === null || reading.value.count === 1) return null;
  const { calls, count } = reading.value;
  const cut = count > calls.length ? `, of which the first ${formatWhole(calls.length)} are listed` : "";
  return (
    <Section title={`${formatCount(count, "call")}${cut}`}>
      <Paged what="calls" items={calls}>
        {(call, index) => <CallLine key={index} call={call} />}
      </Paged>
    </Section>
  );
}

/** Deeper calls would leave no room on a phone. */
const INDENTS_MAX = 6;

function CallLine({ call }: { readonly call: Call }) {
  const { depth, type, to, input, output, value, gasUsed, error } = call;
  const contracts = useContracts();
  const contract = contractAt(contracts, to);
  const name = functionName(contracts, call) ?? decodeCall(input)?.name ?? input.slice(0, 10);
  return (
    <li className="py-2" style={{ paddingLeft: `${Math.min(depth, INDENTS_MAX)}rem` }}>
      <p className="flex flex-wrap items-baseline gap-x-2 gap-y-1">
        <span className={depth > INDENTS_MAX ? "text-muted" : "sr-only"}>{`depth ${depth}`}</span>
        <Badge>{type}</Badge>
        {contract && <bdi className="wrap-anywhere">{contract.name}</bdi>}
        {to !== null && <AddressLink address={to} />}
        {input !== "0x" && <span className="wrap-anywhere font-medium font-mono">{name}</span>}
        {value > 0n && <span>{formatEther(value, SHORT_DIGITS)}</span>}
        <span className="ml-auto text-muted">{`${formatWhole(gasUsed)} gas`}</span>
      </p>
      {error !== null && (
        <p className="wrap-anywhere mt-1 font-mono text-fail text-xs">
          <bdi>{describeCause({ message: error, data: output }, errorsOf(contracts, contract?.abi))}</bdi>
        </p>
      )}
    </li>
  );
}
