/**
 * Test support: the gateway's real archive, follower and HTTP server on a loopback port, over a signed chain of genesis
 * version 3 that starts late in its log. No validator could produce billions of entries in a test, so the observer here
 * replays that chain, as an observer does that has joined at an anchor.
 */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openArchive } from "@/extras/gateway/archive/archive";
import { createCapacity } from "@/extras/gateway/ethereum/capacity";
import { createMetrics } from "@/extras/gateway/metrics";
import type { Observer } from "@/extras/gateway/observer";
import { createLimits } from "@/extras/gateway/server/limits";
import { listen } from "@/extras/gateway/server/server";
import { readSettings } from "@/extras/gateway/settings";
import { createTable, type GatewayTable } from "@/extras/gateway/table";
import { present } from "@/lib/base/assert";
import { removeTreeSync } from "@/lib/base/files/rename";
import type { KeptStart } from "@/lib/protocol/chain/proof";
import { reject } from "@/lib/protocol/chain/rejection";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { type GrowingChain, leavesOf } from "@/lib/protocol/lightClient/testing/growingChain";
import { wideLog } from "@/lib/protocol/merkle/testing/wideLog";
import { openTiles } from "@/lib/protocol/merkle/tiles";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import type { TxStatus } from "@/lib/trace/trace";
import type { NodeResponse, Question, SubmitResponse } from "@/lib/validator/port/port";
import { createWatchers, type Watchers } from "@/lib/validator/session/watchers";
import { NO_LINK } from "./noLink";

export interface LateGateway {
  /** The server's origin. */
  readonly url: string;
  readonly table: GatewayTable;
  readonly warnings: readonly string[];
  readonly observed: Observed;
  /** Emits trace events as the observer's. The observer's view does not change. */
  readonly emit: Watchers["emit"];
  close(): Promise<void>;
}

interface Observed {
  /** The first height that the observer has. */
  first: number;
  /** Where the observer's window starts by the time that a submission reaches the observer. */
  windowFrom: number;
  /** False while the observer's first view has not arrived. */
  hasView: boolean;
  /** What the observer says about every transaction. */
  status: TxStatus;
  /** The IDs that reached the observer. */
  readonly submitted: string[];
}

/** Uses the Postgres database in ROUNDTABLE_POSTGRES if that is set. */
export async function startLateGateway(chain: GrowingChain, first: number): Promise<LateGateway> {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-late-"));
  const archive = await openArchive(folder, process.env.ROUNDTABLE_POSTGRES);
  const warnings: string[] = [];
  const warn = (code: string, detail: string) => void warnings.push(`${code}: ${detail}`);
  const observed: Observed = { first, windowFrom: 0, hasView: true, status: { type: "unknown" }, submitted: [] };
  const watchers = createWatchers(() => undefined);
  const observer = observerOf(chain, observed, watchers);
  const room = chain.table.genesis.roomCode;
  const evm = { folder, capacity: createCapacity({}, true) };
  const table = createTable({
    room,
    evm,
    observer,
    archive,
    isShared: false,
    wasHalted: false,
    warn,
    hasSeat: () => false,
  });
  await table.follow(chain.signedGenesis);
  const { height } = observer.view().tip;
  // `archived` gives up after a few seconds, which a busy machine may need for large blocks.
  while (present(table.archive, "an archive").tip.height < height && !table.failures().halted)
    await table.archived(height);
  const settings = readSettings({}, 0);
  if (!settings.ok) throw new Error(settings.error);
  const tables = {
    isStandalone: true,
    database: archive.status,
    all: () => [table],
    isDeserted: () => true,
    reach: async () => undefined,
  };
  const limits = createLimits(settings.value, () => performance.now());
  const server = await listen({
    tables,
    folder,
    settings: { ...settings.value, host: "127.0.0.1", port: 0 },
    limits,
    metrics: createMetrics(tables, () => limits.open, 0),
    report: (error) => warn("crash", String(error.stack)),
  });
  async function close(): Promise<void> {
    server.close();
    await table.close();
    await archive.close();
    removeTreeSync(folder);
  }
  return { url: new URL(server.url).origin, table, warnings, observed, emit: watchers.emit, close };
}

/** The start of a store that keeps the chain from a height on. */
export function startOf({ blocks, steps }: GrowingChain, height: number) {
  const oldest = present(blocks[0], "a block").header;
  const block = { ...present(blocks[height - oldest.height], "the first kept block"), certified: true };
  const size = block.header.logSize - block.header.txCount;
  const log = wideLog(oldest.logSize - oldest.txCount, leavesOf(blocks));
  const tiles = openTiles(size).map(({ tile }) => ({ ...tile, bytes: log.tile(tile.tier, tile.column, size) }));
  return { block, tiles, steps: steps.filter(({ header }) => header.height < height) } satisfies KeptStart;
}

function observerOf(chain: GrowingChain, observed: Observed, watchers: Watchers): Observer {
  function respond(question: Question): NodeResponse {
    switch (question.type) {
      case "blocks": {
        const from = question.from < observed.first ? Number.POSITIVE_INFINITY : question.from;
        const kept = chain.blocks.filter(({ header }) => header.height >= from);
        return { type: "blocks", blocks: kept.map((block) => ({ ...block, certified: true })) };
      }
      case "keptStart":
        return { type: "keptStart", start: observed.first === 1 ? null : startOf(chain, observed.first) };
      case "transaction":
        return { type: "transaction", status: observed.status };
      case "submitAll": {
        const { retryFrom = Number.POSITIVE_INFINITY } = question;
        const results = question.txs.map((tx): SubmitResponse => {
          const id = txIdOf(chain.table.networkId, { ...tx, version: 1 });
          if (retryFrom < observed.windowFrom)
            return { ok: false, id, rejection: reject("expired", "the transaction may be final below the window") };
          observed.submitted.push(id);
          return { ok: true, id, duplicate: false };
        });
        return { type: "submitAll", results };
      }
      default:
        throw new Error(`the replayed chain cannot answer ${question.type}`);
    }
  }
  return {
    status() {
      throw new Error("a replayed chain has no session");
    },
    view() {
      if (!observed.hasView) return BEFORE_ALL;
      const { header, blockId } = present(chain.blocks.at(-1), "a block");
      return { ...BEFORE_ALL, tip: { height: header.height, id: blockId }, final: header.logSize };
    },
    on: (type, handler) => watchers.on(type, handler as never),
    ask: async (question) => respond(question) as never,
    link: NO_LINK,
    isInRoom: () => true,
    isRunning: () => true,
    error: () => null,
    isDurable: () => true,
    isTurnedAway: () => false,
    isInWrongRoom: () => false,
    onRefusal: () => () => undefined,
    onGenesis: () => undefined,
    close: async () => undefined,
  };
}
