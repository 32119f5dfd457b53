/** What a gateway's table does for its EVM worker: supplies blocks and receipts, and submits transactions. */
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import type { TableArchive } from "@/extras/gateway/archive/archive";
import { receiptOf } from "@/extras/gateway/receipt";
import type { ThreadDeps } from "@/extras/headless/ethereum/thread";
import type { TxId } from "@/lib/protocol/chain/ids";
import { archiveSource } from "./archiveSource";
import type { HostedTable } from "./hostedTable";

export const tableServices = (
  table: HostedTable,
  archive: TableArchive,
  genesis: EvmGenesis,
  warn: ThreadDeps["warn"],
): Pick<ThreadDeps, "source" | "submit" | "refusal" | "receipt"> => ({
  source: archiveSource({
    grown: table.grown,
    archive,
    genesis,
    tip() {
      const { tip, behindBy } = table.observer.view();
      return Math.max(archive.tip.height, tip.height + behindBy);
    },
    onError: warn,
  }),
  async submit(txs, withinMs, client) {
    try {
      const outcomes = await table.submit(txs, performance.now() + withinMs, client).outcomes;
      return outcomes.map((outcome) => (outcome.ok ? null : `${outcome.error.code}: ${outcome.error.detail}`));
    } catch (error) {
      warn(error);
      return txs.map(() => "not-ready: the gateway cannot submit at present");
    }
  },
  refusal() {
    const isListed = archive.config.params.submitters?.some((key) => key === table.submitter) ?? true;
    return isListed ? undefined : "not-submitter: this gateway has no key that the table lists among its submitters";
  },
  async receipt(tableId) {
    const found = await receiptOf(archive, tableId as TxId).catch(warn);
    return found?.ok ? found.value : null;
  },
});
