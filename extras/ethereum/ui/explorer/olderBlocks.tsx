"use client";
/** Says that this tab lacks old Ethereum blocks, and offers to execute them if the table's blocks still exist. */
import { Button } from "@/components/ui/button";
import { formatCount } from "@/extras/ethereum/page/selectors/etherText";
import { useEthereum, useFirstBlock } from "@/extras/ethereum/page/useEthereum";
import { useTabState } from "@/lib/page/state/useTab";

export function OlderBlocks() {
  const node = useEthereum();
  const first = useFirstBlock();
  const isPruned = useTabState(({ view }) => (view.firstKept ?? 1) > 1 || view.missingPruned === true);
  const isCarried = useTabState(({ record }) => record?.genesis.params.evm?.carriedFrom !== undefined);
  const canExecute = !isPruned && !isCarried;
  const missing = useTabState(({ view }) => view.missing);
  if (first === 0) return null;
  return (
    <div className="flex flex-wrap items-center gap-x-4 gap-y-2">
      <p className="flex-1 basis-72 text-muted text-sm">
        {`This tab has the Ethereum blocks from #${first} on. `}
        {canExecute
          ? "It can execute the older ones too. Until it has caught up again, it answers no requests and signs no new states."
          : "A gateway with a full archive has the older ones."}
        {canExecute &&
          missing > 0 &&
          ` The tab must first download ${formatCount(missing, "more block")} of the table.`}
      </p>
      {canExecute && (
        <Button size="sm" disabled={missing > 0} onClick={() => void node?.loadHistory()}>
          Execute from block 1
        </Button>
      )}
    </div>
  );
}
