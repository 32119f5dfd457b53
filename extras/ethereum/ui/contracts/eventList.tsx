"use client";
/** A contract's newest events, whichever account has caused them. */
import { memo, useMemo } from "react";
import { Scroller } from "@/components/ui/scroller";
import type { Abi } from "@/extras/ethereum/page/contracts/abi";
import { decodeEvent } from "@/extras/ethereum/page/contracts/codec";
import { createLogSearch } from "@/extras/ethereum/page/contracts/events";
import type { Log } from "@/extras/ethereum/page/explorer/rpc";
import { BlockLink, TransactionLink } from "@/extras/ethereum/ui/explorer/links";
import { Unread } from "@/extras/ethereum/ui/explorer/parts";
import { LIVE, useRead } from "@/extras/ethereum/ui/explorer/useRead";
import { ValueList } from "./valueList";

export function EventList({ address, abi }: { readonly address: `0x${string}`; readonly abi: Abi }) {
  const reading = useRead(
    useMemo(() => createLogSearch(address), [address]),
    LIVE,
  );
  const recent = reading.type === "read" ? reading.value : null;
  return (
    <div className="top-0 min-w-0 text-sm @2xl:sticky">
      <h5 className="mb-1.5 font-medium text-muted text-xs">Events, newest first</h5>
      {reading.type !== "read" && <Unread reading={reading} />}
      {recent?.logs.length === 0 && (
        <p className="border-line border-t py-2 text-muted">
          {recent.isAll ? "No events yet." : "No events in recent blocks."} New ones appear here.
        </p>
      )}
      {recent !== null && recent.logs.length > 0 && (
        <Scroller
          label="Events of the contract"
          className="relative max-h-[32rem] overflow-y-auto border-line border-y"
        >
          <ol className="divide-y divide-line">
            {recent.logs.map((log) => (
              <EventItem key={`${log.blockNumber} ${log.logIndex}`} log={log} abi={abi} />
            ))}
          </ol>
          {!recent.isAll && <p className="border-line border-t py-2 text-muted">Older events are not listed.</p>}
        </Scroller>
      )}
    </div>
  );
}

const EventItem = memo(function EventItem({ log, abi }: { readonly log: Log; readonly abi: Abi }) {
  const event = decodeEvent(abi, log);
  return (
    <li className="flex flex-col gap-1 py-2">
      <p className="flex flex-wrap items-baseline gap-x-3">
        <span className="wrap-anywhere mr-auto font-medium">{event?.name ?? "Event that does not fit the ABI"}</span>
        <span className="text-muted">
          block <BlockLink number={Number(log.blockNumber)} />
        </span>
        <TransactionLink hash={log.transactionHash} />
      </p>
      {event !== null && <ValueList values={event.args} />}
    </li>
  );
});
