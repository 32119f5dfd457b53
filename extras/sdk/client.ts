/** A client of one table over its server's HTTP interface. It puts the parts of this folder together. */

import { durationOf, heightOf, idOf, namespaceOf, singleOf, transactionOf, watchOf } from "@/lib/client/arguments";
import type { CallOptions, WatchOptions } from "@/lib/client/options";
import { supervise, withoutRetry } from "@/lib/client/supervise";
import type { Table } from "@/lib/client/values";
import type { Client, ClientOptions } from "./api";
import { QUOTE_THE_LINK, rangeOf, tableOf } from "./arguments";
import { readBlock, readBlocks, readHeaders, readNamespace } from "./blocks";
import { type Connection, connect, TIMEOUT_MS } from "./connection";
import { KEPT_MS } from "./currentSet";
import { createOutbox } from "./outbox";
import { whileStale } from "./retry";
import { openBlocks } from "./sealed/opening";
import { createSender, type Sender } from "./sealed/sender";
import { createWaitForOpening } from "./sealed/waitForOpening";
import { watchOpened } from "./sealed/watchOpened";
import { submissionOf, submitMany, submitOne } from "./submit";
import { type OpenTable, tableView } from "./table";
import { createTransactions } from "./transactions";
import { createShared, once } from "./turns";
import { watch } from "./watch";

/** @throws RoundtableError `malformed` if an option is not what it should be */
export function createClient(options: ClientOptions): Client {
  const connection = connect(options);
  const { calls, transport, timeoutMs } = connection;
  warnOfUnknownNetwork(options);
  const { open, reading } = openOnce(connection);
  const read = <T>(given: CallOptions | undefined, task: Task<T>) =>
    calls.run(given, (signal) => reading(signal, task));
  const waitMs = ({ wait = true }: { readonly wait?: boolean }) => (wait ? timeoutMs : null);
  const advance = (given?: CallOptions) => read(given, (table) => table.heads.advance(table.transport));
  const transactions = createTransactions({ ...connection, reading });
  const waitForOpening = createWaitForOpening({ ...transactions, reading });
  function start(run: typeof watch, given: WatchOptions, namespace?: number): () => void {
    const { from, onBlock, onError } = watchOf(given);
    return supervise(given, (signal) =>
      calls.run({ signal }, () =>
        run(open, { from, namespace, signal, onBlock: withoutRetry(onBlock), onRetry: onError }),
      ),
    );
  }
  let amendedAtMs = 0;
  const amending = createShared<unknown>();
  async function getTable(): Promise<Table> {
    const opened = await open();
    // A program may call this for every block. The clock may have been set back.
    if (Math.abs(Date.now() - amendedAtMs) > KEPT_MS) {
      await amending(opened.lineage.amended);
      amendedAtMs = Date.now();
    }
    return tableView(opened);
  }
  return {
    getTable: (given) => calls.run(given, getTable),
    getHead: async (given) => (await advance(given)).head,
    getReadiness: (given) => calls.run(given, (signal) => transport.until(signal).readiness()),
    async getHeaders(given) {
      const range = rangeOf(given);
      return read(given, (table) => readHeaders(table, range));
    },
    async getBlock(given) {
      const height = heightOf(given.height);
      return read(given, (table) => readBlock(table, height));
    },
    async getBlocks(given) {
      const range = rangeOf(given);
      if (!given?.opened) return read(given, (table) => readBlocks(table, range));
      return read(given, async (table) => openBlocks(table, await readBlocks(table, range), waitMs(given)));
    },
    async getNamespaceBlocks(given) {
      const [namespace, range] = [namespaceOf(given.namespace), rangeOf(given)];
      return read(given, async (table) =>
        openBlocks(table, await readNamespace(table, namespace, range), waitMs(given)),
      );
    },
    ...transactions,
    async submit(payload, namespace = 0, salt, given) {
      const tx = singleOf(payload, namespace, salt);
      return calls.run(given, async (signal) => submitOne(await open(), tx, signal));
    },
    async submitSealed(payload, namespace = 0, salt, given) {
      const plain = singleOf(payload, namespace, salt);
      return calls.run(given, async (signal) => (await open()).sender.submit(plain, signal));
    },
    async waitForOpening(given) {
      const { id, timeoutMs: waitedMs = TIMEOUT_MS } = given;
      return calls.run(given, (signal) => waitForOpening(idOf(id), Date.now() + durationOf(waitedMs), signal));
    },
    async submitBatch(list, given) {
      const txs = list.map((each) => transactionOf(submissionOf(each)));
      return calls.run(given, async (signal) => submitMany(await open(), txs, signal));
    },
    watchBlocks: (given) => start(given.opened ? watchOpened : watch, given),
    watchNamespace: (given) => start(watchOpened, given, namespaceOf(given.namespace)),
    checkGrowth: (given) => advance(given).then(({ older, newer }) => ({ older, newer })),
  };
}

type Task<T> = (table: OpenTable & { readonly sender: Sender }) => Promise<T>;

function openOnce({ calls, transport, timeoutMs, headAgeMaxMs, onRetry, verifyTable }: Connection) {
  const open = once(async () => {
    const opened = await verifyTable();
    const outbox = createOutbox({ ...opened, timeoutMs, onRetry });
    return { ...opened, outbox, sender: createSender({ ...opened, calls, outbox, timeoutMs, headAgeMaxMs, onRetry }) };
  });
  /** The task gets a transport that ends with the signal. */
  async function reading<T>(signal: AbortSignal | undefined, task: Task<T>): Promise<T> {
    const table = { ...(await open()), transport: transport.until(signal) };
    return whileStale(timeoutMs, () => task(table), onRetry, table.transport.pause);
  }
  return { open, reading };
}

let hasWarned = false;

/** Every entry point of the package that takes a table creates a client, so a program gets one warning in all. */
function warnOfUnknownNetwork(options: ClientOptions): void {
  const { table, networkId } = tableOf(options);
  if (hasWarned || networkId !== undefined || options.allowUnknownNetwork === true) return;
  hasWarned = true;
  // biome-ignore lint/suspicious/noConsole: the console is the one channel that Node and browsers share.
  console.warn(
    `roundtable-sdk: got no network ID for table ${table}, so the server chooses the validators whose signatures count. ` +
      `Pass the table's whole link, or set allowUnknownNetwork: true. ${QUOTE_THE_LINK}`,
  );
}
