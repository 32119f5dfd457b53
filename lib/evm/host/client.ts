/** The table's end of one run of a chain's worker: feeds the worker, passes requests on, and serves what the worker asks. */
import { unreachable } from "@/lib/base/assert";
import { createCalls } from "@/lib/base/calls";
import { createFeed, type OpenSource } from "./feed";
import type { EthereumHead, FromWorker, Submitted, ToWorker } from "./messages";

export interface ClientDeps {
  readonly source: OpenSource;
  tell(message: ToWorker): void;
  /** Resolves to null for each transaction that is durable, else to `<code>: <detail>`. Never rejects. */
  submit(txs: readonly Submitted[], withinMs: number, client: string): Promise<readonly (string | null)[]>;
  /** Resolves to the table's receipt as JSON, or to null. Never rejects. */
  receipt(tableId: string): Promise<unknown>;
  notify(text: string, socket: number): void;
  onHead?(head: EthereumHead): void;
}

export interface WorkerClient {
  take(message: FromWorker): Promise<void>;
  /** The last height of the table that the worker has taken; null until the worker has opened its chain, and after `close`. */
  height(): number | null;
  /** Why the chain has no block 0 yet (E15), or null. */
  waiting(): string | null;
  /** Resolves to null if the worker ends first. */
  request(text: string, socket: number | null, isCurrent: boolean, client?: string): Promise<string | null>;
  /** Resolves to those of the blocks that the chain has; to null if the chain is not open, or the worker ends first. */
  headsAt(numbers: readonly number[]): Promise<readonly EthereumHead[] | null>;
  stopFeeding(): void;
  /** The worker has ended. */
  close(): void;
}

/** How long a transaction may wait for room in the mempool. */
const SUBMIT_MS = 20_000;

export function createWorkerClient(deps: ClientDeps): WorkerClient {
  const { tell } = deps;
  const requests = createCalls<string | null>();
  const heads = createCalls<readonly EthereumHead[] | null>();
  const feed = createFeed(deps.source, (blocks, tableTip) => tell({ type: "append", blocks, tableTip }));
  let height: number | null = null;
  let waiting: string | null = null;
  let isClosed = false;
  return {
    async take(message) {
      switch (message.type) {
        case "appended":
          height = message.tableHeight;
          waiting = null;
          deps.onHead?.(message.head);
          return feed.appended(message.tableHeight);
        case "searched":
          waiting = message.waiting;
          return feed.appended(message.tableHeight);
        case "response":
          return requests.settle(message.id, message.text);
        case "notification":
          return deps.notify(message.text, message.socket);
        case "heads":
          return heads.settle(message.id, message.heads);
        case "submit":
          return tell({
            type: "submitted",
            id: message.id,
            reasons: await deps.submit(message.txs, SUBMIT_MS, message.client),
          });
        case "getReceipt":
          return tell({ type: "receipt", id: message.id, receipt: await deps.receipt(message.tableId) });
        default:
          return unreachable(message);
      }
    },
    height: () => height,
    waiting: () => waiting,
    request: async (text, socket, isCurrent, client) =>
      isClosed ? null : requests.ask((id) => tell({ type: "request", id, socket, text, isCurrent, client })),
    headsAt: async (numbers) => (height === null ? null : heads.ask((id) => tell({ type: "getHeads", id, numbers }))),
    stopFeeding: feed.close,
    close() {
      isClosed = true;
      height = null;
      feed.close();
      requests.settleAll(null);
      heads.settleAll(null);
    },
  };
}
