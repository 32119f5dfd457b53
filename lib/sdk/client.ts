/** A client of one table over its server's HTTP interface. It puts the parts of this folder together. */
import type { Client, ClientOptions, Payload, WatchOptions } from "./api";
import { durationOf, heightOf, idOf, namespaceOf, QUOTE_THE_LINK, rangeOf, tableOf, watchOf } from "./arguments";
import { readBlock, readBlocks, readHeaders, readNamespace } from "./blocks";
import { connect, TIMEOUT_MS } from "./connection";
import { KEPT_MS } from "./currentSet";
import { createOutbox } from "./outbox";
import { malformed } from "./refusals";
import { once, whileStale } from "./retry";
import { openBlocks } from "./sealed/opening";
import { createSender } from "./sealed/sender";
import { createWaitForOpening } from "./sealed/waitForOpening";
import { watchOpened } from "./sealed/watchOpened";
import { submissionOf, submitMany, submitOne, transactionOf } from "./submit";
import { supervise } from "./supervise";
import { tableView } from "./table";
import { createTransactions } from "./transactions";
import { watch } from "./watch";

/** @throws RoundtableError `malformed` if an option is not what it should be */
export function createClient(options: ClientOptions): Client {
  const { transport, verifier, timeoutMs, headAgeMaxMs, onRetry, verifyTable } = connect(options);
  warnOfUnknownNetwork(options);
  const open = once(async () => {
    const opened = await verifyTable();
    const outbox = createOutbox({ ...opened, timeoutMs, onRetry });
    return { ...opened, outbox, sender: createSender({ ...opened, outbox, timeoutMs, headAgeMaxMs, onRetry }) };
  });
  async function reading<T>(task: (table: Awaited<ReturnType<typeof open>>) => Promise<T>): Promise<T> {
    const opened = await open();
    return whileStale(timeoutMs, () => task(opened), onRetry);
  }
  const waitMs = ({ wait = true }: { readonly wait?: boolean }) => (wait ? timeoutMs : null);
  const advance = () => reading(({ heads }) => heads.advance());
  const transactions = createTransactions({ transport, verifier, timeoutMs, reading });
  const waitForOpening = createWaitForOpening({ ...transactions, reading });
  function start(run: typeof watch, given: WatchOptions, namespace?: number): () => void {
    const { from, onBlock, onError } = watchOf(given);
    return supervise(given, (signal) => run(open, { from, namespace, signal, onBlock, onRetry: onError }));
  }
  let amendedAtMs = 0;
  let amending: Promise<unknown> | null = null;
  return {
    async getTable() {
      const opened = await open();
      // Programs of earlier releases may call this for every block. The clock may have been set back.
      if (Math.abs(Date.now() - amendedAtMs) > KEPT_MS) {
        amending ??= opened.lineage.amended().finally(() => {
          amending = null;
        });
        await amending;
        amendedAtMs = Date.now();
      }
      return tableView(opened);
    },
    getHead: async () => (await advance()).head,
    getReadiness: transport.readiness,
    async getHeaders(given) {
      const range = rangeOf(given);
      return reading((table) => readHeaders(table, range));
    },
    async getBlock(given) {
      const height = heightOf(given.height);
      return reading((table) => readBlock(table, height));
    },
    async getBlocks(given) {
      const range = rangeOf(given);
      if (!given?.opened) return reading((table) => readBlocks(table, range));
      return reading(async (table) => openBlocks(table, await readBlocks(table, range), waitMs(given)));
    },
    async getNamespaceBlocks(given) {
      const [namespace, range] = [namespaceOf(given.namespace), rangeOf(given)];
      return reading(async (table) => openBlocks(table, await readNamespace(table, namespace, range), waitMs(given)));
    },
    ...transactions,
    async submit(payload, namespace = 0, salt) {
      const tx = singleOf(payload, namespace, salt);
      return submitOne(await open(), tx);
    },
    async submitSealed(payload, namespace = 0, salt) {
      const plain = singleOf(payload, namespace, salt);
      return (await open()).sender.submit(plain);
    },
    waitForOpening: async ({ id, timeoutMs: waitedMs = TIMEOUT_MS }) =>
      waitForOpening(idOf(id), Date.now() + durationOf(waitedMs)),
    async submitBatch(list) {
      const txs = list.map((given) => transactionOf(submissionOf(given)));
      return submitMany(await open(), txs);
    },
    watchBlocks: (given) => start(given.opened ? watchOpened : watch, given),
    watchNamespace: (given) => start(watchOpened, given, namespaceOf(given.namespace)),
    async checkGrowth() {
      const { older, newer } = await advance();
      return { older, newer };
    },
  };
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

function singleOf(payload: Payload, namespace: number, salt: Uint8Array = new Uint8Array(0)) {
  const tx = transactionOf({ payload, namespace, salt });
  if (tx.payload.length === 0) throw malformed("got an empty payload, want at least 1 byte");
  return tx;
}
