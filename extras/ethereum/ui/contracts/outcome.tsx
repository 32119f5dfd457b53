"use client";
/** What has become of a deployment or a call that the visitor has sent. */
import { useCallback, useEffect } from "react";
import { Badge } from "@/components/ui/badge";
import type { Provider } from "@/extras/ethereum/page/explorer/rpc";
import { hasFailed, readTransaction } from "@/extras/ethereum/page/explorer/transactions";
import type { Sent } from "@/extras/ethereum/page/wallet/stages";
import { Reason } from "@/extras/ethereum/ui/explorer/execution";
import { TransactionLink } from "@/extras/ethereum/ui/explorer/links";
import { useRead } from "@/extras/ethereum/ui/explorer/useRead";
import { Progress } from "@/extras/ethereum/ui/sentCard";
import { useBook } from "./useContracts";

type Hex = `0x${string}`;

export function Outcome({ hash, sent }: { readonly hash: Hex; readonly sent: readonly Sent[] }) {
  const executed = useExecuted(hash);
  // The wallet lists only this tab's latest transactions.
  const listed = sent.find((it) => it.hash === hash);
  const isFailed = executed !== null && hasFailed(executed.receipt);
  return (
    <div role="status" className="@container flex flex-col gap-2 text-sm">
      <div className="flex flex-wrap items-center gap-x-3 gap-y-1">
        {listed !== undefined && <Progress sent={listed} />}
        {listed === undefined && (
          <>
            <Badge>{executed === null ? "Not in a block" : isFailed ? "Reverted" : "Executed"}</Badge>
            <TransactionLink hash={hash} />
          </>
        )}
      </div>
      {isFailed && <Reason {...executed} />}
    </div>
  );
}

/** Gives a contract its address when its deployment has succeeded, also if another contract is shown. */
export function AddressWatch({ hash }: { readonly hash: Hex }) {
  const book = useBook();
  const receipt = useExecuted(hash)?.receipt;
  const address = receipt === undefined || hasFailed(receipt) ? null : receipt.contractAddress;
  useEffect(() => {
    if (address !== null) book.settle(hash, address);
  }, [book, hash, address]);
  return null;
}

const isFinal = (executed: unknown) => executed !== null;

function useExecuted(hash: Hex) {
  const read = useCallback(
    async (provider: Provider) => {
      const outcome = await readTransaction(provider, hash);
      return outcome?.receipt ? { transaction: outcome.transaction, receipt: outcome.receipt } : null;
    },
    [hash],
  );
  const reading = useRead(read, isFinal);
  return reading.type === "read" ? reading.value : null;
}
