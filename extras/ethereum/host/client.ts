/** The table's end of one run of a chain's worker: feeds the worker, passes requests on, and serves what the worker asks. */

import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import { unreachable } from "@/lib/base/assert";
import { createCalls } from "@/lib/base/calls";
import type { TableLink } from "@/lib/validator/port/execution";
import type { Agent, AgentChain } from "./agent";
import { createFeed, type OpenSource } from "./feed";
import type { EthereumHead, FromWorker, Submitted, ToWorker } from "./messages";
import { createTableLinks } from "./tableLinks";

export interface ClientDeps {
  readonly source: OpenSource;
  /** Called for every chain. The agent does nothing until the chain reports a bridge. */
  openAgent(chain: AgentChain): Agent;
  emit(message: ToWorker): void;
  /** Resolves to null for each transaction that is durable, else to `<code>: <detail>`. Never rejects. */
  submit(txs: readonly Submitted[], withinMs: number, client: string): Promise<readonly (string | null)[]>;
  /** Why the table would refuse every submission at present, in the same form; undefined if no reason is known. */
  refusal?(): string | undefined;
  /** Resolves to the table's receipt as JSON, or to null. Never rejects. */
  receipt(tableId: string): Promise<unknown>;
  notify(text: string, socket: number): void;
  onHead?(head: EthereumHead): void;
  onStatus?(status: ExecutorStatus): void;
  /** The chain is being replaced by a snapshot, so all sockets have lost their subscriptions. */
  onClosed?(): void;
}

export interface WorkerClient {
  take(message: FromWorker): Promise<void>;
  /** The last height of the table that the worker has taken; null while the worker has no open chain, and after `close`. */
  height(): number | null;
  /** The number of the newest block that the worker has reported; -1 whenever `height` is null. */
  headNumber(): number;
  /**
   * Adds a validator or observer that shares this worker, and returns a function that removes it. The first one must be the
   * source of the blocks.
   */
  attach(link: TableLink): () => void;
  /** Null until the worker has started. */
  status(): ExecutorStatus | null;
  /** Why no chain is open, or null. */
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
  const { emit } = deps;
  const requests = createCalls<string | null>();
  const heads = createCalls<readonly EthereumHead[] | null>();
  const feed = createFeed(deps.source, (blocks, tableTip) => emit({ type: "append", blocks, tableTip }));
  const links = createTableLinks(emit);
  let height: number | null = null;
  let headNumber = -1;
  let status: ExecutorStatus | null = null;
  let isClosed = false;
  const request: WorkerClient["request"] = async (text, socket, isCurrent, client) =>
    isClosed
      ? null
      : requests.ask((id) => emit({ type: "request", id, socket, text, isCurrent, client, refusal: deps.refusal?.() }));
  const agent = deps.openAgent({
    l2: (method, params) => callOwnChain(request, method, params),
    links: links.seats,
    view: () => status?.bridge ?? null,
  });
  return {
    async take(message) {
      switch (message.type) {
        case "started":
          return links.start(message.address);
        case "status":
          status = message.status;
          links.report(status);
          agent.wake();
          return deps.onStatus?.(status);
        case "taken":
          return links.taken();
        case "toPeers":
          return links.send(message.peers, message.bytes);
        case "closed":
          height = null;
          feed.pause();
          return deps.onClosed?.();
        case "appended":
          [height, headNumber] = [message.tableHeight, message.head.number];
          deps.onHead?.(message.head);
          return feed.appended(message.tableHeight);
        case "searched":
          return feed.appended(message.tableHeight);
        case "response":
          return requests.settle(message.id, message.text);
        case "notification":
          return deps.notify(message.text, message.socket);
        case "heads":
          return heads.settle(message.id, message.heads);
        case "submit":
          return emit({
            type: "submitted",
            id: message.id,
            reasons: await deps.submit(message.txs, SUBMIT_MS, message.client),
          });
        case "getReceipt":
          return emit({ type: "receipt", id: message.id, receipt: await deps.receipt(message.tableId) });
        default:
          return unreachable(message);
      }
    },
    height: () => height,
    headNumber: () => (height === null ? -1 : headNumber),
    attach: links.attach,
    status: () => status,
    waiting: () => status?.waiting ?? null,
    request,
    headsAt: async (numbers) => (height === null ? null : heads.ask((id) => emit({ type: "getHeads", id, numbers }))),
    stopFeeding: feed.close,
    close() {
      isClosed = true;
      height = null;
      feed.close();
      links.close();
      agent.close();
      requests.settleAll(null);
      heads.settleAll(null);
    },
  };
}

async function callOwnChain(request: WorkerClient["request"], method: string, params: unknown = []): Promise<unknown> {
  const text = await request(JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }), null, true);
  const { result, error } = JSON.parse(text ?? "{}");
  if (result === undefined)
    throw new Error(`The executor does not answer ${method}: ${error?.message ?? "it has ended"}`);
  return result;
}
