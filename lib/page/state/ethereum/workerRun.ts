/** One run of a tab's Ethereum worker: starts the worker, feeds it, and serves what it asks of the validator. */
import { unreachable } from "@/lib/base/assert";
import { createCalls } from "@/lib/base/calls";
import type { EthereumFault, EthereumHead, FromEthereum, ToEthereum } from "@/lib/port/ethereum";
import type { Submission } from "@/lib/port/port";
import type { TxId } from "@/lib/protocol/chain/ids";
import { loadProofWriters } from "@/lib/validator/session/api";
import { NodeError } from "@/lib/validator/session/node";
import { createFeed, type FeedDeps } from "./feed";

export interface EthereumWorker {
  postMessage(message: ToEthereum): void;
  onmessage: ((event: MessageEvent<FromEthereum>) => void) | null;
  onerror: ((event: ErrorEvent) => void) | null;
  terminate(): void;
}

export interface RunDeps extends Omit<FeedDeps, "append"> {
  onOpened(slot: number | null): void;
  onHead(head: EthereumHead): void;
  onNotification(text: string): void;
  /** The caller must close the run. */
  onFault(fault: EthereumFault): void;
}

export interface WorkerRun {
  /** False until the worker has opened its chain, and after `close`. */
  isOpen(): boolean;
  /** Resolves to null if the worker is not open, or ends first. */
  request(text: string, isCurrent: boolean): Promise<string | null>;
  /** Resolves to those of the blocks that the chain has; to null as `request`. */
  headsAt(numbers: readonly number[]): Promise<readonly EthereumHead[] | null>;
  close(): void;
}

/** How long a transaction may wait for room in the mempool. */
const SUBMIT_MS = 20_000;

export function startRun(worker: EthereumWorker, open: ToEthereum & { type: "open" }, deps: RunDeps): WorkerRun {
  const { session } = deps;
  const tell = (message: ToEthereum): void => worker.postMessage(message);
  const requests = createCalls<string | null>();
  const heads = createCalls<readonly EthereumHead[] | null>();
  const feed = createFeed({ ...deps, append: (blocks, tableTip) => tell({ type: "append", blocks, tableTip }) });
  let isOpen = false;

  async function take(message: FromEthereum): Promise<void> {
    switch (message.type) {
      case "opened":
        return deps.onOpened(message.slot);
      case "appended":
        isOpen = true;
        deps.onHead(message.head);
        return feed.appended(message.tableHeight);
      case "response":
        return requests.settle(message.id, message.text);
      case "notification":
        return deps.onNotification(message.text);
      case "heads":
        return heads.settle(message.id, message.heads);
      case "submit":
        return tell({ type: "submitted", id: message.id, reasons: await submit(session, message.txs) });
      case "getReceipt":
        return tell({ type: "receipt", id: message.id, receipt: await receipt(session, message.tableId) });
      case "failed":
        return deps.onFault(message);
      default:
        return unreachable(message);
    }
  }

  worker.onmessage = ({ data }) => void take(data);
  worker.onerror = (event) => {
    event.preventDefault();
    // The event has a message if the script threw, and none if it did not load.
    deps.onFault({ cause: isOpen ? "crash" : "load", detail: event.message || "got no script for the worker" });
  };
  tell(open);
  return {
    isOpen: () => isOpen,
    request: async (text, isCurrent) =>
      isOpen ? requests.ask((id) => tell({ type: "request", id, text, isCurrent })) : null,
    headsAt: async (numbers) => (isOpen ? heads.ask((id) => tell({ type: "getHeads", id, numbers })) : null),
    close() {
      isOpen = false;
      worker.onmessage = null;
      worker.onerror = null;
      // Each write is a transaction, so the store needs no orderly end.
      worker.terminate();
      feed.close();
      requests.settleAll(null);
      heads.settleAll(null);
    },
  };
}

async function submit(session: RunDeps["session"], txs: readonly Submission[]): Promise<readonly (string | null)[]> {
  try {
    const { results } = await session.node().ask({ type: "submitAll", txs, withinMs: SUBMIT_MS });
    return results.map((result) => (result.ok ? null : `${result.rejection.code}: ${result.rejection.detail}`));
  } catch (fault) {
    return txs.map(() => (fault instanceof NodeError ? `${fault.code}: ${fault.message}` : String(fault)));
  }
}

/** Null if the validator cannot make a receipt at present. */
async function receipt(session: RunDeps["session"], tableId: string): Promise<unknown> {
  try {
    const found = await session.node().ask({ type: "receipt", txId: tableId as TxId });
    const [, { receiptToText }] = await loadProofWriters();
    return found.receipt && JSON.parse(receiptToText(found.receipt));
  } catch {
    return null;
  }
}
