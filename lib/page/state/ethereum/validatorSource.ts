/**
 * A tab's blocks for its Ethereum worker, and how far the worker has come. The blocks come from this tab's validator, which
 * has verified them, and which fetches blocks that it has not backfilled yet when they are read.
 */
import { present } from "@/lib/base/assert";
import { type FedBlock, tableBlockOf } from "@/lib/evm/chain/tableBlock";
import type { EvmGenesis } from "@/lib/evm/chain/types";
import type { BlockSource, Supply } from "@/lib/evm/host/feed";
import type { Presence } from "@/lib/network/signaling/presence";
import { NodeError } from "@/lib/validator/session/node";
import type { Session } from "@/lib/validator/session/session";
import type { TabState } from "@/lib/validator/session/state";
import { createSetFinder } from "./decidingSets";
import type { EthereumState } from "./node";

export type Progress = Pick<EthereumState, "status" | "detail">;

export interface SourceDeps {
  readonly session: Pick<Session, "store" | "node" | "onEvent">;
  readonly genesis: Pick<EvmGenesis, "params" | "sealing">;
  onProgress(progress: Progress): void;
}

/** A node that has been level with the table stays live while it trails by at most this many blocks. */
const LIVE_BLOCKS = 16;

export function validatorSource(deps: SourceDeps, wake: () => void): BlockSource {
  const { session, onProgress } = deps;
  /** The newest final height that an event has announced. The view of a hidden tab is updated later than that. */
  let announced = 0;
  let isLevel = false;
  const setOf = createSetFinder(session);
  const tip = (): number => Math.max(announced, session.store.getState().view.tip.height);

  /** @param height the last block that the worker has or is about to get */
  function progressAt(height: number): Progress {
    const state = session.store.getState();
    const lacking = tip() + state.view.behindBy - height;
    isLevel = !awaitsPeers(state) && lacking <= (isLevel ? LIVE_BLOCKS : 0);
    return isLevel ? LIVE : syncing(null);
  }

  /** The worker answers requests while it executes, so a tab becomes live only when the blocks that made it level are done. */
  function progressWith(height: number): Progress {
    const wasLevel = isLevel;
    const progress = progressAt(height);
    return wasLevel ? progress : syncing(null);
  }

  const waiting = (progress: Progress): Supply => ({
    blocks: [],
    willWake: progress.status === "live",
    onSent: () => onProgress(progress),
  });

  function read(from: number): Supply | Promise<Supply> {
    const { view, left, record } = session.store.getState();
    if (left) return waiting(LEFT);
    if (record === null || view.table === null) return waiting(syncing(null));
    // A tab that joins late must not present the genesis as the current state.
    if (tip() === 0 && view.seat === null) return waiting(syncing(null));
    if (from > tip()) return waiting(progressAt(from - 1));
    return readBlocks(deps, from, setOf).then((blocks) => {
      // Leaving fails a read that is in progress. The tab must still answer from the blocks that it has.
      if ("status" in blocks) return waiting(session.store.getState().left ? LEFT : blocks);
      return { blocks, onSent: () => onProgress(progressWith(from - 1 + blocks.length)) };
    });
  }

  const stops = [
    session.onEvent("final", (event) => {
      if (event.type === "final") announced = Math.max(announced, event.block.height);
      wake();
    }),
    session.store.subscribe(({ view, left }, before) => {
      // A validator that restarts may have stored fewer blocks than it had announced.
      if (view.tip.height < before.view.tip.height) announced = 0;
      if (view.tip !== before.view.tip || view.behindBy !== before.view.behindBy || left !== before.left) wake();
      else if (view.checked.messages > 0 && before.view.checked.messages === 0) wake();
    }),
  ];
  return {
    read,
    tip: () => tip() + session.store.getState().view.behindBy,
    close() {
      for (const stop of stops) stop();
    },
  };
}

/** After a start or a reload, the validator's view says that it is not behind until a peer has told it otherwise. */
function awaitsPeers({ view, room, members, online, self, networkId }: TabState): boolean {
  if (view.checked.messages > 0 || (view.seat !== null && view.table?.n === 1)) return false;
  if (online === false) return view.peers.length > 0;
  const isOther = (member: Presence) =>
    member.session !== self?.session && (member.networkId ?? networkId) === networkId;
  return room === null || members.some((member) => member.role !== "observer" && isOther(member));
}

/** At least one block, or the reason why the validator has none. */
async function readBlocks(
  { session, genesis }: SourceDeps,
  from: number,
  setOf: ReturnType<typeof createSetFinder>,
): Promise<readonly FedBlock[] | Progress> {
  try {
    const { blocks } = await session.node().ask({ type: "blocks", from });
    const usable: FedBlock[] = [];
    for (const { body, ...block } of blocks) {
      if (block.header.height !== from + usable.length || body === null) break;
      const set = await setOf(block.header, body);
      usable.push(tableBlockOf({ ...block, body }, genesis, () => present(set, "the set of a block with an envelope")));
    }
    return usable.length > 0 ? usable : syncing(`This tab is waiting for block ${from} of the table.`);
  } catch (fault) {
    if (fault instanceof NodeError && fault.code === "pruned") return pruned(from, fault.first ?? from + 1);
    return syncing(`This tab's validator cannot read block ${from} of the table at present.`);
  }
}

const LIVE: Progress = { status: "live", detail: null };
const syncing = (detail: string | null): Progress => ({ status: "syncing", detail });
export const LEFT = syncing("This tab has left the table. The chain continues when the tab rejoins.");
const pruned = (from: number, first: number): Progress => ({
  status: "failed",
  detail: `This tab cannot execute the Ethereum chain: it needs block ${from} of the table, but its peers had pruned the blocks before ${first}. Use a gateway that has the whole archive.`,
});
