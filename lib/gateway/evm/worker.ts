/**
 * The worker thread of one table's Ethereum chain: engine, chain and JSON-RPC. It is the only part of the gateway that
 * loads the engine. An exception ends the thread, and host.ts starts a new one from the stored chain.
 */
import { parentPort, workerData } from "node:worker_threads";
import { present } from "@/lib/base/assert";
import { createCalls } from "@/lib/base/calls";
import { openChain } from "@/lib/evm/chain/chain";
import { loadOpening } from "@/lib/evm/chain/opening";
import type { FedBlock } from "@/lib/evm/chain/tableBlock";
import type { Storage } from "@/lib/evm/chain/types";
import { loadEngine } from "@/lib/evm/engine/engine";
import { openSqlStorage } from "@/lib/evm/host/sqlStorage";
import { createRpc } from "@/lib/evm/rpc/rpc";
import { createBacklog } from "./backlog";
import { openChainFile } from "./chainFile";
import { setAside } from "./damage";
import { uninterrupted } from "./interlock";
import { EXIT_FULL, type FromWorker, type ToWorker, type WorkerData } from "./messages";
import { createNotifier } from "./notifier";
import { createRecovery, serveRecovery } from "./recovery";
import { spawnWorker } from "./spawn";

const port = present(parentPort, "the port of a worker thread");
const say = (message: FromWorker): void => port.postMessage(message);
// A thread without a plan is the second thread of another worker.
if (workerData === null) await serveRecovery(await loadEngine(), port);
const { genesis, file, fileBytesMax, isDamaged, interlock }: WorkerData = workerData;

const { engine, prepare } = createRecovery(await loadEngine(), () => spawnWorker({ workerData: null }));
const openBlocks = await loadOpening(genesis);
const inLibsql = <T>(call: () => T): T => uninterrupted(interlock, call);
const rescued = isDamaged ? inLibsql(() => setAside(file, engine)) : [];
const database = inLibsql(() => openChainFile(file));
// If the pool cannot write, it refuses the transaction, and the chain still answers other requests.
const plain = inLibsql(() => openSqlStorage(database, (fault, access) => access === "read" && endWith(fault)));
const storage: Storage = {
  get: (...key) => inLibsql(() => plain.get(...key)),
  entries: (...range) => inLibsql(() => plain.entries(...range)),
  write: (...changes) => inLibsql(() => plain.write(...changes)),
};
if (rescued.length > 0) storage.write(rescued, true);
exitIfFull();
const chain = openChain(engine, storage, genesis);
const submissions = createCalls<readonly (string | null)[]>();
const receipts = createCalls<unknown>();
let tableTip = chain.tableHeight();
let isCurrent = false;
/** Ahead of the chain while an envelope waits. */
let fedHeight = chain.tableHeight();
const rpc = createRpc({
  chain,
  storage,
  submit: (txs) => submissions.ask((id) => say({ type: "submit", id, txs })),
  tableReceipt: (tableId) => receipts.ask((id) => say({ type: "getReceipt", id, tableId })),
  tableTip: () => tableTip,
  isCurrent: () => isCurrent,
  onDamage: endWith,
});
const notifier = createNotifier(say);
const sockets = new Map<number, ReturnType<typeof rpc.connect>>();

/** Ends the thread with an exception that the JSON-RPC server would catch. */
function endWith(fault: unknown): void {
  queueMicrotask(() => {
    throw fault;
  });
}

function exitIfFull(): void {
  if (inLibsql(database.bytes) <= fileBytesMax) return;
  inLibsql(database.close);
  process.exit(EXIT_FULL);
}

function connectionOf(socket: number): ReturnType<typeof rpc.connect> {
  const connection = sockets.get(socket) ?? rpc.connect(notifier.senderFor(socket), { delaysReceipts: true });
  sockets.set(socket, connection);
  return connection;
}

function append(block: FedBlock): void {
  // One at a time, because an append holds all of its results in memory.
  for (const opened of openBlocks(block)) {
    const derived = chain.append([opened]);
    rpc.onDerived(derived);
    if (derived.blocks.length > 0) exitIfFull();
  }
  fedHeight = block.height;
}

function take(message: ToWorker): void {
  switch (message.type) {
    case "append":
      tableTip = message.tableTip;
      // The other thread sends blocks only after it has read `appended`, and so all notifications before it.
      notifier.reset();
      for (const block of message.blocks) append(block);
      return say({ type: "appended", tableHeight: fedHeight });
    case "request": {
      const { id, socket } = message;
      isCurrent = message.isCurrent;
      const handler = socket === null ? rpc : connectionOf(socket);
      return void handler.handle(message.text).then((text) => say({ type: "response", id, text }));
    }
    case "disconnect":
      sockets.get(message.socket)?.close();
      return void sockets.delete(message.socket);
    case "submitted":
      return submissions.settle(message.id, message.reasons);
    case "receipt":
      return receipts.settle(message.id, message.receipt);
    case "close":
      rpc.close();
      inLibsql(database.close);
      // In a worker this ends only the thread.
      process.exit(0);
  }
}

const inTurn = createBacklog();
port.on("message", (message: ToWorker) => {
  if (message.type === "request" && message.socket === null)
    prepare(message.text, (withSenders) => inTurn(() => withSenders(() => take(message))));
  // A socket's end must follow its requests.
  else if (message.type === "request" || message.type === "disconnect") inTurn(() => take(message));
  else take(message);
});
say({ type: "appended", tableHeight: fedHeight });
