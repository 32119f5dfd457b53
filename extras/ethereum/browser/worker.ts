/**
 * The Web Worker of a tab's Ethereum node. It has a thread of its own, so that execution never delays a vote. After any
 * exception the page terminates the worker and starts another (extras/ethereum/page/fullNode.ts).
 */

import { loadOpenings } from "@/extras/ethereum/chain/opening";
import type { EvmGenesis, LoadedGenesis } from "@/extras/ethereum/chain/types";
import { Damage } from "@/extras/ethereum/engine/damage";
import { loadEngine } from "@/extras/ethereum/engine/engine";
import type { Engine } from "@/extras/ethereum/engine/types";
import { type Served, serveChain } from "@/extras/ethereum/host/serve";
import { messageOf } from "@/lib/base/messageOf";
import { type EthereumError, type FromEthereum, storesChain, type ToEthereum } from "./messages";
import { loadSqlite } from "./sqlite";
import { openInMemory, openStore, type StorageDeps } from "./storage";
import { snapshotBytesMax, takeSlot } from "./stores";

const say = (message: FromEthereum): void => self.postMessage(message);
const fail = (cause: EthereumError["cause"], error: unknown): void =>
  say({
    type: "failed",
    cause: error instanceof Damage || /SQLITE_(CORRUPT|NOTADB)/.test(String(error)) ? "damage" : cause,
    detail: messageOf(error),
  });

/** What an exception means at this stage of the start. */
let cause: EthereumError["cause"] = "load";
let served: Served | undefined;
let onPoolKept: (() => void) | undefined;

/** Adds the rules of a bridge to the genesis of a chain with a Layer 1. */
type LoadGenesis = (genesis: EvmGenesis, engine: Engine) => Promise<LoadedGenesis>;

async function open(message: ToEthereum & { type: "open" }, loadGenesis: LoadGenesis): Promise<void> {
  const { genesis, mode, slot: before, history, pool } = message;
  const [engine, newOpening, slot] = await Promise.all([
    loadEngine(),
    loadOpenings(),
    takeSlot(genesis.networkId, before, mode),
  ]);
  const [sqlite, bytesMax, loaded] = await Promise.all([
    slot && loadSqlite(),
    snapshotBytesMax(storesChain(mode) ? slot : null),
    loadGenesis(genesis, engine),
  ]);
  const policy = { history, snapshotBytesMax: bytesMax };
  say({ type: "opened", slot: slot?.number ?? null });
  cause = "store";
  const deps: StorageDeps = {
    engine,
    onError: (error) => fail("store", error),
    tellPage: (changes) => say({ type: "pool", changes }),
    confirmation: () =>
      new Promise((resolve) => {
        onPoolKept = resolve;
      }),
  };
  const storage = slot && sqlite ? await openStore(sqlite, slot.name, mode, deps) : openInMemory(pool, deps);
  cause = "crash";
  served = serveChain({
    engine,
    storage,
    genesis: loaded,
    policy,
    newOpening,
    say,
    connect: (rpc, socket) => rpc.connect((text) => say({ type: "notification", socket, text })),
    onDamage: (damage) => fail("damage", damage),
  });
}

/** The worker's script calls this once. */
export function runWorker(loadGenesis: LoadGenesis): void {
  self.onmessage = ({ data }: MessageEvent<ToEthereum>) => {
    try {
      if (data.type === "open") void open(data, loadGenesis);
      else if (data.type === "poolKept") onPoolKept?.();
      else served?.take(data);
    } catch (error) {
      fail(cause, error);
    }
  };

  self.addEventListener("unhandledrejection", (event) => {
    event.preventDefault();
    fail(cause, event.reason);
  });
}
