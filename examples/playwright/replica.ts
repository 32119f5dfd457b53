/** Derives the shop's state from the verified final blocks of one namespace, and keeps it in a file. */
import { EventEmitter, once } from "node:events";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { type Block, type Checkpoint, createClient, RoundtableError } from "roundtable/sdk";
import { apply, EMPTY_SHOP, type Shop } from "./shop.js";

/** The shop after the block at `height`. */
export type State = Shop & { readonly height: number };

interface Saved {
  readonly namespace: number;
  readonly state: State;
  /** The newest verified block. With it, the client refuses another table, or another history of this table. */
  readonly checkpoint: Checkpoint | null;
}

/** Empty blocks change nothing and can be read again after a restart, so few of them are worth a write. */
const SAVE_EVERY_BLOCKS = 100;

/** Resolves when the state has caught up with the chain. */
export async function startReplica(link: string, namespace: number, file: string) {
  let { state, checkpoint } = load(file, namespace);
  console.log(`Reading from block ${state.height + 1}`);
  const client = createClient(link, {
    checkpoint: {
      load: () => checkpoint,
      save(newer) {
        checkpoint = newer;
      },
    },
  });
  const applied = new EventEmitter().setMaxListeners(0);
  /** True from a failure of the watch until the state has caught up with the chain again. */
  let mayBeStale = true;

  function onBlock({ header: { height }, body }: Block): void {
    const next = { ...body.reduce<Shop>((shop, { payload }) => apply(shop, payload), state), height };
    if (body.length > 0 || height % SAVE_EVERY_BLOCKS === 0) save(file, { namespace, state: next, checkpoint });
    state = next;
    applied.emit("block");
  }

  async function stateAt(height: number, signal?: AbortSignal): Promise<State> {
    while (state.height < height) await once(applied, "block", { signal });
    return state;
  }

  async function currentState(signal?: AbortSignal): Promise<State> {
    if (!mayBeStale) return state;
    try {
      await stateAt((await client.getHead({ signal })).header.height, signal);
    } catch (error) {
      // A new table has no final block yet.
      if (!(error instanceof RoundtableError && error.code === "not-final")) throw error;
    }
    mayBeStale = false;
    return state;
  }

  client.watchNamespace({
    namespace,
    from: state.height + 1,
    onBlock,
    onError(error) {
      // The watch has ended, so the state would stay stale. This ends the process, which a supervisor can restart.
      if (!error.retryable) throw error;
      mayBeStale = true;
      console.warn(`Retrying after ${error.message}`);
    },
  });

  await currentState();

  return {
    /** While the watch is failing, this waits, and rejects when the signal aborts. */
    currentState,
    /** Resolves to the transaction's ID. The state changes only when the transaction arrives in a final block. */
    submit: async (payload: Uint8Array, salt: Uint8Array, signal: AbortSignal) =>
      (await client.submit(payload, namespace, salt, { signal })).id,
    /** Resolves when the transaction is final, and the state includes its block. */
    stateAfter: async (id: string, signal: AbortSignal) =>
      stateAt((await client.waitForReceipt({ id, signal })).height, signal),
  };
}

function load(file: string, namespace: number): Saved {
  if (!existsSync(file)) return { namespace, state: { ...EMPTY_SHOP, height: 0 }, checkpoint: null };
  const saved: Saved = JSON.parse(readFileSync(file, "utf8"));
  if (saved.namespace !== namespace) throw new Error(`${file} belongs to namespace ${saved.namespace}.`);
  return saved;
}

/** The rename is atomic, so a kill leaves either the old state with its height, or the new state with its height. */
function save(file: string, saved: Saved): void {
  // Another backend may use the same file. All backends derive the same states, so a save of either one is valid.
  const temporary = `${file}.${process.pid}.new`;
  writeFileSync(temporary, JSON.stringify(saved), { flush: true });
  renameSync(temporary, file);
}
