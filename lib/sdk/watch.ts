/** Follows a stream of blocks: every height once and in order, over broken connections and restarts of the server. */

import type { WatchOptions } from "./api";
import { type BlocksDeps, createEventReader, readBlocks, readNamespace } from "./blocks";
import { RoundtableError } from "./error";
import { diverged } from "./heads";
import { probeStream } from "./heldBack";
import { notProven } from "./refusals";
import { LIST_MAX } from "./responses";
import { pause, waitAfter } from "./retry";
import type { Block, Checkpoint } from "./values";

export interface Watch extends WatchOptions {
  readonly from: number;
  /** All transactions if undefined. */
  readonly namespace: number | undefined;
}

/** If a tunnel holds the stream back, the watch polls every second, and tries the stream again after five minutes. */
const POLL_MS = 1_000;
const POLLS_MAX = 300;

/** @param open resolves when the table is known @returns a function that ends it */
export function watch(open: () => Promise<BlocksDeps>, { from, namespace, onBlock, onError }: Watch): () => void {
  const stopped = new AbortController();
  const { signal } = stopped;
  let next = from;
  /** With its certificate in `head` if it came from a stream. */
  let last: { readonly blockId: string; readonly head: Checkpoint | null } | null = null;
  let failed = 0;

  async function deliver(block: Block, head: Checkpoint | null): Promise<void> {
    if (signal.aborted) return;
    const { height, parentId } = block.header;
    if (height !== next) throw notProven(`expected block ${next} next, but got block ${height}`);
    if (last !== null && parentId !== last.blockId) {
      if (last.head !== null && head !== null) throw diverged(last.head, head);
      throw new RoundtableError(
        "diverged",
        `block ${height} has parent ${parentId}, but the previous block was ${last.blockId}`,
      );
    }
    await onBlock(block);
    [last, next] = [{ blockId: block.blockId, head }, next + 1];
  }

  async function follow(deps: BlocksDeps): Promise<void> {
    const readEvent = createEventReader(deps, namespace);
    const probe = probeStream(deps, next, signal);
    const query = { from: next, bodies: 1, namespace };
    try {
      for await (const event of deps.transport.events("stream/blocks", query, probe.signal, probe.stop)) {
        const { block, head } = await readEvent(event);
        await deliver(block, head);
        if (signal.aborted) return;
        failed = 0;
      }
    } catch (fault) {
      if (!probe.isHeldBack()) throw fault;
    } finally {
      probe.close();
    }
    for (let polls = 0; probe.isHeldBack() && polls < POLLS_MAX && !signal.aborted; polls++) {
      await poll(deps);
      failed = 0;
      await pause(POLL_MS, signal);
    }
  }

  /** A proxy that buffers, cuts or refuses streams still passes ordinary responses. */
  async function poll(opened: BlocksDeps): Promise<void> {
    const deps = { ...opened, transport: opened.transport.once(signal) };
    while (!signal.aborted) {
      const range = { from: next, count: LIST_MAX };
      const blocks = await (namespace === undefined ? readBlocks(deps, range) : readNamespace(deps, namespace, range));
      if (blocks.length === 0) return;
      for (const block of blocks) await deliver(block, null);
    }
  }

  async function run(): Promise<void> {
    let isStreamFailing = false;
    while (!signal.aborted) {
      const before = next;
      try {
        const deps = await open();
        // Polls and streams take turns, so that a fault of either one does not keep the other from being tried.
        if (isStreamFailing) {
          isStreamFailing = false;
          await poll(deps);
          continue;
        }
        await follow(deps).finally(() => {
          isStreamFailing = next === before;
        });
        // A server that closes its streams in order, as it does when it restarts, is there again in a moment.
        await pause(waitAfter(ENDED, failed++) ?? 0, signal);
      } catch (fault) {
        if (signal.aborted) return;
        const waitMs = waitAfter(fault, failed++);
        const error = fault instanceof Error ? fault : new Error(String(fault));
        if (waitMs === null) stopped.abort();
        if (onError !== undefined) onError(error);
        else if (waitMs === null) throw error;
        if (waitMs !== null) await pause(waitMs, signal);
      }
    }
  }

  void run();
  return () => stopped.abort();
}

const ENDED = new RoundtableError("unreachable", "the stream ended", true);
