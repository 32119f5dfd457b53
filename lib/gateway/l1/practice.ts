/** Keeps the thread of the practice L1 (lib/bridge/practice). It starts with a request, and ends after a while without any. */
import { join } from "node:path";
import { practiceGenesis } from "@/lib/bridge/practice/genesis";
import { overLimit, unavailable } from "@/lib/evm/rpc/errors";
import { refuseAll } from "@/lib/evm/rpc/jsonRpc";
import { BOUNDS } from "@/lib/gateway/evm/capacity";
import { type Ending, startThread, type Thread } from "@/lib/gateway/evm/thread";
import type { L1Deps, L1Service } from "./types";

const FILE = "practice-l1.db";
const OPEN_REQUESTS_MAX = 256;
const UNUSED_MS = 5 * 60_000;
/** After a failure, so that requests do not start one thread after another. */
const RESTART_MS = 5_000;

const DELETE = `the server's operator can delete ${FILE} to start a new chain`;
const CAUSES: Readonly<Record<Ending, string>> = {
  closed: "is restarting; try again",
  "file-limit": `has reached GATEWAY_EVM_DISK_MIB; ${DELETE}`,
  "heap-limit": "has run out of memory; try again later",
  failed: "has failed; see the server's log",
  damaged: `has a damaged file; ${DELETE}`,
};

export function keepPracticeL1({ folder, settings, report }: L1Deps): L1Service {
  let thread: Thread | null = null;
  let ended = { cause: CAUSES.closed, restartAtMs: 0 };
  let openRequests = 0;
  const unused = setTimeout(() => void thread?.close(), UNUSED_MS).unref();

  function start(): Thread {
    const started = startThread({
      plan: {
        isPracticeL1: true,
        genesis: practiceGenesis(settings.devnet !== undefined),
        devnet: settings.devnet && "quiet",
        policy: { history: "recent" },
        file: join(folder, FILE),
        fileBytesMax: (settings.evmDiskMib ?? BOUNDS.diskMib) * 2 ** 20,
        // No log could rebuild the chain, so only the operator gives a damaged file up.
        isDamaged: false,
      },
      heapMib: BOUNDS.heapMib,
      warn: (fault) => report(fault instanceof Error ? fault : new Error(String(fault))),
      // The thread makes its own blocks, and has no sockets.
      source: () => ({ read: () => ({ blocks: [] }), tip: () => 0, close() {} }),
      submit: async () => [],
      receipt: async () => null,
      notify() {},
    });
    void started.ended.then((ending) => {
      thread = null;
      ended = { cause: CAUSES[ending], restartAtMs: ending === "closed" ? 0 : performance.now() + RESTART_MS };
    });
    return started;
  }

  return {
    async handle(text) {
      if (openRequests >= OPEN_REQUESTS_MAX)
        return refuseAll(text, overLimit(`the practice L1 has ${OPEN_REQUESTS_MAX} open requests; try again later`));
      if (thread === null && performance.now() >= ended.restartAtMs) thread = start();
      unused.refresh();
      const asked = thread;
      openRequests++;
      const response = await asked?.request(text, null, true);
      openRequests--;
      if (typeof response === "string") return response;
      await asked?.ended;
      return refuseAll(text, unavailable(`the practice L1 ${ended.cause}`));
    },
    async close() {
      clearTimeout(unused);
      await thread?.close();
    },
  };
}
