/** Keeps the thread of the practice L1 (extras/bridge/practice). It starts with a request, and ends after a while without any. */
import { join } from "node:path";
import { practiceGenesis } from "@/extras/bridge/practice/genesis";
import { unavailable } from "@/extras/ethereum/rpc/errors";
import { refuseAll } from "@/extras/ethereum/rpc/jsonRpc";
import { BOUNDS } from "@/extras/gateway/ethereum/capacity";
import { type Ending, startThread, type Thread } from "@/extras/headless/ethereum/thread";
import { createPlaces } from "./places";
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
  const places = createPlaces(OPEN_REQUESTS_MAX);
  const inTurn = createTurns();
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
      warn: (error) => report(error instanceof Error ? error : new Error(String(error))),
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
    async handle(text, { client }) {
      const refusal = places.take(client);
      if (refusal !== null) return refuseAll(text, refusal);
      if (thread === null && performance.now() >= ended.restartAtMs) thread = start();
      unused.refresh();
      const asked = thread;
      const response = asked && (await inTurn(asked, client, text));
      places.release(client);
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

/** A batch can occupy the thread for seconds, so the thread gets a client's next request only when it has begun the previous one. */
function createTurns() {
  const turns = new Map<string, Promise<unknown>>();
  return async (thread: Thread, client: string, text: string) => {
    const turn = Promise.resolve(turns.get(client)).then(async () => {
      const response = thread.request(text, null, true);
      // The thread answers this empty batch as soon as it is free, even if the request still waits for a transaction.
      await thread.request("[]", null, true);
      return { response };
    });
    turns.set(client, turn);
    const { response } = await turn;
    if (turns.get(client) === turn) turns.delete(client);
    return response;
  };
}
