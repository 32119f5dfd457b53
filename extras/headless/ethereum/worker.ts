/**
 * The worker thread of one table's Ethereum chain: engine, chain and JSON-RPC. It is the only part of a gateway or a
 * headless validator that loads the engine. An exception ends the thread, and its host starts a new one from the stored chain.
 */
import { setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import { loadGenesis } from "@/extras/bridge/host/genesis";
import { loadOpenings } from "@/extras/ethereum/chain/opening";
import type { Storage } from "@/extras/ethereum/chain/types";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import { serveChain } from "@/extras/ethereum/host/serve";
import { openSqlStorage } from "@/extras/ethereum/host/sqlStorage";
import { createBacklog } from "@/extras/ethereum/thread/backlog";
import { openChainFile } from "@/extras/ethereum/thread/chainFile";
import { checkLength, setAside } from "@/extras/ethereum/thread/damage";
import { uninterrupted } from "@/extras/ethereum/thread/interlock";
import { EXIT_FULL, type FromThread, type ToThread, type WorkerData } from "@/extras/ethereum/thread/messages";
import { createNotifier } from "@/extras/ethereum/thread/notifier";
import { createRecovery, serveRecovery } from "@/extras/ethereum/thread/recovery";
import { spawnWorker } from "@/extras/ethereum/thread/spawn";
import { present } from "@/lib/base/assert";

const port = present(parentPort, "the port of a worker thread");
const say = (message: FromThread): void => port.postMessage(message);
// A thread without a plan is the second thread of another worker.
if (workerData === null) await serveRecovery(await loadEngine(), port);
const { genesis, file, fileBytesMax, isDamaged, interlock, policy, devnet, holds, isPracticeL1 }: WorkerData =
  workerData;

const { engine, prepare } = createRecovery(await loadEngine(), () => spawnWorker({ workerData: null }));
const newOpening = await loadOpenings();
// Only a devnet loads the public keys, and the code that signs with them.
const extend =
  devnet &&
  (await import("@/extras/ethereum/development/development")).developmentNode(
    devnet,
    (text) => process.stdout.write(`${text}\n`),
    holds,
  );
const serve = isPracticeL1 ? (await import("@/extras/bridge/practice/serve")).servePracticeL1 : serveChain;
const inLibsql = <T>(call: () => T): T => uninterrupted(interlock, call);
const rescued = isDamaged ? inLibsql(() => setAside(file, engine)) : [];
checkLength(file);
const database = inLibsql(() => openChainFile(file, policy.history === "none" ? "small" : "large"));
// Also after an exception, because the next worker may have to rename the file.
process.once("exit", () => inLibsql(database.close));
// If the pool cannot write, it refuses the transaction, and the chain still answers other requests.
const plain = inLibsql(() => openSqlStorage(database, (error, access) => access === "read" && endWith(error)));
const storage: Storage = {
  get: (...key) => inLibsql(() => plain.get(...key)),
  entries: (...range) => inLibsql(() => plain.entries(...range)),
  write: (...changes) => inLibsql(() => plain.write(...changes)),
};
if (rescued.length > 0) storage.write(rescued, true);
exitIfFull();
const notifier = createNotifier(say);
const served = serve({
  engine,
  storage,
  genesis: await loadGenesis(genesis, engine),
  policy,
  newOpening,
  say,
  connect: (rpc, socket) => rpc.connect(notifier.senderFor(socket), { delaysReceipts: true }),
  extend,
  onGrown: exitIfFull,
  onDamage: endWith,
});
// At the lower priority, a busy machine would take many times as long to load the engine and the chain.
if (policy.history === "none") yieldToVotes();

/** On Linux a priority applies to the calling thread. On other systems it would slow down the validator too. */
function yieldToVotes(): void {
  try {
    if (process.platform === "linux") setPriority(10);
  } catch {
    // The process already has a lower priority.
  }
}

/** Ends the thread with an exception that the JSON-RPC server would catch. */
function endWith(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}

function exitIfFull(): void {
  // In a worker this ends only the thread.
  if (inLibsql(database.bytes) > fileBytesMax) process.exit(EXIT_FULL);
}

const inTurn = createBacklog();
port.on("message", (message: ToThread) => {
  if (message.type === "close") {
    served.close();
    process.exit(0);
  }
  // The other thread sends blocks only after it has read `appended`, and so all notifications before it.
  if (message.type === "append") notifier.reset();
  const take = () => served.take(message);
  if (message.type === "request" && message.socket === null)
    prepare(message.text, (withSenders) => inTurn(() => withSenders(take)));
  // A socket's end must follow its requests.
  else if (message.type === "request" || message.type === "disconnect") inTurn(take);
  else take();
});
