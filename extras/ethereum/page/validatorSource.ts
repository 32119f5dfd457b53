/** A tab's blocks for its Ethereum worker, and how far the worker has come. */
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import type { BlockSource, Supply } from "@/extras/ethereum/host/feed";
import { sessionBlocks } from "@/extras/ethereum/host/sessionBlocks";
import { NodeError } from "@/lib/client/nodeError";
import type { Presence } from "@/lib/network/signaling/presence";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import type { Session } from "@/lib/validator/session/session";
import { paramsIn, type TabState } from "@/lib/validator/session/state";
import type { EthereumState } from "./node";

export type Progress = Pick<EthereumState, "status" | "detail">;

export interface SourceDeps {
  readonly session: Pick<Session, "store" | "node" | "onEvent">;
  readonly genesis: Pick<EvmGenesis, "params">;
  onProgress(progress: Progress): void;
}

/** A node that has been level with the table stays live while it trails by at most this many blocks. */
const LIVE_BLOCKS = 16;
/** As in P34. The validators of a dead table send nothing, and a tab that trails may get blocks but no votes. */
const PEERS_MS = 15_000;

export function validatorSource(deps: SourceDeps, wake: () => void): BlockSource {
  const { session, onProgress } = deps;
  const source = sessionBlocks(session, deps.genesis, wake);
  let isLevel = false;
  /** The height that makes the node level. It does not follow the tip, which a busy tab may never reach. */
  let goal: number | null = null;
  /** True if the goal includes blocks that only the peers had. A busy validator may always lack the newest one. */
  let isGoalOfPeers = false;
  let unheardSinceMs: number | null = null;

  /** @param height the last block that the worker has or is about to get */
  function progressAt(height: number): Progress {
    const state = session.store.getState();
    unheardSinceMs = awaitsPeers(state) ? (unheardSinceMs ?? performance.now()) : null;
    const isBehind = state.view.behindBy > 0;
    const isOutdated = source.tip() - height > LIVE_BLOCKS || (!isLevel && isBehind && !isGoalOfPeers);
    if (unheardSinceMs !== null && performance.now() - unheardSinceMs < PEERS_MS) goal = null;
    else if (goal === null || isOutdated) [goal, isGoalOfPeers] = [source.tip(), isBehind];
    isLevel = goal !== null && height >= Math.min(goal, source.tip());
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
    if (source.height() === 0 && view.seat === null) return waiting(syncing(null));
    if (from > source.height()) return waiting(progressAt(from - 1));
    return Promise.resolve(source.read(from)).then(({ blocks, error }) => {
      if (blocks.length > 0) return { blocks, onSent: () => onProgress(progressWith(from - 1 + blocks.length)) };
      // Leaving fails a read that is in progress. The tab must still answer from the blocks that it has.
      return waiting(session.store.getState().left ? LEFT : withoutBlock(deps, from, error));
    });
  }

  const stop = session.store.subscribe(({ view, left }, before) => {
    if (view.behindBy !== before.view.behindBy || left !== before.left) wake();
    else if (view.checked.messages > 0 && before.view.checked.messages === 0) wake();
  });
  return {
    read,
    tip: source.tip,
    close() {
      stop();
      source.close();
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

function withoutBlock({ session, genesis }: SourceDeps, height: number, error: unknown): Progress {
  if (error === undefined) return syncing(`This tab is waiting for block ${height} of the table.`);
  if (!(error instanceof NodeError && error.code === "pruned"))
    return syncing(`This tab's validator cannot read block ${height} of the table at present.`);
  // E18: the worker loads a snapshot instead.
  const evm = paramsIn(session.store.getState())?.evm ?? genesis.params;
  return hasStateCertificates(evm) ? syncing(null) : pruned(height, error.first ?? height + 1);
}

const LIVE: Progress = { status: "live", detail: null };
const syncing = (detail: string | null): Progress => ({ status: "syncing", detail });
export const LEFT = syncing("This tab has left the table. The chain continues when the tab rejoins.");
const pruned = (from: number, first: number): Progress => ({
  status: "failed",
  detail: `This tab cannot execute the Ethereum chain: it needs block ${from} of the table, but its peers had pruned the blocks before ${first}. Use a gateway that has the whole archive.`,
});
