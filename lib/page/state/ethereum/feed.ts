/**
 * Gives the table's final blocks to the Ethereum worker: in order, and one list at a time. The blocks come from this tab's
 * validator, which has verified them, and which fetches blocks that it has not backfilled yet when they are read.
 */
import type { Presence } from "@/lib/network/signaling/presence";
import type { Timers } from "@/lib/page/state/browser/timers";
import type { WholeBlock } from "@/lib/port/ethereum";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import { NodeError } from "@/lib/validator/session/node";
import type { Session } from "@/lib/validator/session/session";
import type { TabState } from "@/lib/validator/session/state";
import { createSetFinder } from "./decidingSets";
import type { EthereumState } from "./node";

export type Progress = Pick<EthereumState, "status" | "detail">;

export interface FeedDeps {
  readonly session: Pick<Session, "store" | "node" | "onEvent">;
  readonly after: Timers["after"];
  append(blocks: readonly WholeBlock[], tableTip: number): void;
  onProgress(progress: Progress): void;
}

export interface Feed {
  /** The worker is ready for the blocks after this height. */
  appended(tableHeight: number): void;
  close(): void;
}

/** A block may become readable without an event: after backfill, a repair, or the end of a pause. */
const RETRY_MS = 1_000;
/** A node that has been level with the table stays live while it trails by at most this many blocks. */
const LIVE_BLOCKS = 16;

export function createFeed({ session, after, append, onProgress }: FeedDeps): Feed {
  /** The height that the worker waits for; null while the worker or the validator is busy. */
  let wanted: number | null = null;
  /** The newest final height that an event has announced. The view of a hidden tab is updated later than that. */
  let announced = 0;
  let cancelRetry = (): void => {};
  let isClosed = false;
  let isLevel = false;
  const withItsSet = createSetFinder(session);
  const tip = (): number => Math.max(announced, session.store.getState().view.tip.height);

  /** @param height the last block that the worker has or is about to get */
  function progressAt(height: number): Progress {
    const state = session.store.getState();
    const lacking = tip() + state.view.behindBy - height;
    isLevel = !awaitsPeers(state) && lacking <= (isLevel ? LIVE_BLOCKS : 0);
    return isLevel ? LIVE : syncing(null);
  }

  function wait(from: number, progress: Progress): void {
    wanted = from;
    if (progress.status !== "live") cancelRetry = after(RETRY_MS, wake);
    onProgress(progress);
  }

  async function supply(from: number): Promise<void> {
    wanted = null;
    cancelRetry();
    const { view, left, record } = session.store.getState();
    if (left) return wait(from, LEFT);
    if (record === null || view.table === null) return wait(from, syncing(null));
    // A tab that joins late must not present the genesis as the current state.
    if (tip() === 0 && view.seat === null) return wait(from, syncing(null));
    if (from > tip()) return wait(from, progressAt(from - 1));
    const read = await readBlocks(session, from, withItsSet);
    if (isClosed) return;
    if ("status" in read) return wait(from, read);
    append(read, tip() + view.behindBy);
    onProgress(progressAt(from - 1 + read.length));
  }

  function wake(): void {
    if (wanted !== null) void supply(wanted);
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
    appended: (tableHeight) => void (isClosed || supply(tableHeight + 1)),
    close() {
      isClosed = true;
      cancelRetry();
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
  session: FeedDeps["session"],
  from: number,
  withItsSet: (block: WholeBlock) => Promise<WholeBlock>,
): Promise<readonly WholeBlock[] | Progress> {
  try {
    const { blocks } = await session.node().ask({ type: "blocks", from });
    const usable: WholeBlock[] = [];
    for (const block of blocks) {
      if (block.header.height !== from + usable.length || !isWhole(block)) break;
      usable.push(await withItsSet(block));
    }
    return usable.length > 0 ? usable : syncing(`This tab is waiting for block ${from} of the table.`);
  } catch (fault) {
    if (fault instanceof NodeError && fault.code === "pruned") return pruned(from, fault.first ?? from + 1);
    return syncing(`This tab's validator cannot read block ${from} of the table at present.`);
  }
}

const isWhole = (block: StoredBlock): block is WholeBlock => block.body !== null;

const LIVE: Progress = { status: "live", detail: null };
const syncing = (detail: string | null): Progress => ({ status: "syncing", detail });
export const LEFT = syncing("This tab has left the table. The chain continues when the tab rejoins.");
const pruned = (from: number, first: number): Progress => ({
  status: "failed",
  detail: `This tab cannot execute the Ethereum chain: it needs block ${from} of the table, but its peers had pruned the blocks before ${first}. Use a gateway that has the whole archive.`,
});
