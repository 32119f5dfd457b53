/** Waits until accepted transactions are final, that is, until the archive has them. */
import type { TxId } from "@/lib/protocol/chain/ids";
import type { TxPlace } from "@/lib/validator/records/blocks";
import type { TableArchive } from "./archive/archive";
import type { GatewayTable } from "./table";

/** How long the last lookups may take once the time is over: a silent database must not hold the response back. */
const LAST_POLL_MS = 2_000;

/** The places of those transactions that are final when all of them are, or when `signal` aborts. Never throws. */
export async function untilFinal(
  archive: Pick<TableArchive, "find" | "tip">,
  grown: GatewayTable["grown"],
  ids: readonly TxId[],
  signal: AbortSignal,
): Promise<ReadonlyMap<TxId, TxPlace>> {
  const places = new Map<TxId, TxPlace>();
  let wake = (): void => {};
  let isOver = false;

  /** Transactions become final in order, so each new block costs one lookup that finds nothing. */
  async function find(id: TxId): Promise<TxPlace | null> {
    for (;;) {
      const isLast = signal.aborted;
      const woken = new Promise<void>((resolve) => {
        wake = resolve;
      });
      // The client must learn that its transaction is accepted, even while the archive fails.
      const place = await archive.find(id).catch(() => null);
      // In a shared archive another gateway may have written a block that this one cannot prove yet.
      if (place !== null && place.height <= archive.tip.height) return place;
      if (isLast) return null;
      await woken;
    }
  }

  async function findAll(): Promise<void> {
    for (const id of ids) {
      const place = isOver ? null : await find(id);
      if (place !== null) places.set(id, place);
    }
  }

  const stopListening = grown.add(() => wake());
  await new Promise<void>((resolve) => {
    let timer: NodeJS.Timeout | undefined;
    function hurry(): void {
      timer = setTimeout(resolve, LAST_POLL_MS);
      wake();
    }
    if (signal.aborted) hurry();
    else signal.addEventListener("abort", hurry);
    void findAll().then(() => {
      signal.removeEventListener("abort", hurry);
      clearTimeout(timer);
      resolve();
    });
  });
  isOver = true;
  stopListening();
  return places;
}
