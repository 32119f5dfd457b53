/** Follows the final blocks: every height once and in order, over broken connections and restarts of the server. */

import { RoundtableError } from "@/lib/client/error";
import type { WatchOptions } from "@/lib/client/options";
import { notProven } from "@/lib/client/refusals";
import { type BlocksDeps, createEventReader, type ProvenBlock, readHeaders, readPage } from "./blocks";
import { createBacklog } from "./catchUp";
import { diverged } from "./heads";
import { LIST_MAX } from "./responses";
import { pause, waitAfter } from "./retry";

export interface Watch extends Pick<WatchOptions, "onBlock"> {
  readonly from: number;
  readonly signal: AbortSignal;
  /** Called with each error after which the watch goes on. */
  readonly onRetry: WatchOptions["onError"];
  /** All transactions if undefined. */
  readonly namespace: number | undefined;
  /** Called instead of `onBlock` for the blocks of pages. */
  readonly onPagedBlock?: WatchOptions["onBlock"];
}

/** If a tunnel holds the stream back, the watch polls every second, and tries the stream again after five minutes. */
const POLL_MS = 1_000;
const POLLS_MAX = 300;
/** A browser that cannot open the table's socket polls too. The gateway may only be restarting, so it tries again sooner. */
const NO_SOCKET = { afterMs: 1_000, pollsMax: 10 };
/** After a shorter page, the watch is near the newest block or the blocks are large, and it returns to the stream. */
const PAGE_MIN = 16;

/**
 * Resolves after the signal has aborted, and rejects with an error that no retry can cure.
 * @param open resolves when the table is known
 */
export async function watch(open: () => Promise<BlocksDeps>, options: Watch): Promise<void> {
  const { signal, onRetry } = options;
  let failed = 0;
  let isStreamFailing = false;
  const reader = createReader(options, () => {
    failed = 0;
  });
  while (!signal.aborted) {
    const before = reader.next();
    try {
      const deps = await open();
      if (signal.aborted) return;
      // Polls and streams take turns, so that a fault of either one does not keep the other from being tried.
      if (isStreamFailing) {
        isStreamFailing = false;
        await reader.poll(deps);
        continue;
      }
      const end = await reader.follow(deps).finally(() => {
        isStreamFailing = reader.next() === before;
      });
      if (end === "behind") await reader.catchUp(deps);
      // A server that closes its streams in order, as it does when it restarts, is there again in a moment.
      else await pause(waitAfter(ENDED, failed++) ?? 0, signal);
    } catch (error) {
      if (signal.aborted) return;
      const waitMs = waitAfter(error, failed++);
      if (waitMs === null) throw error;
      onRetry?.(error as RoundtableError);
      await pause(waitMs, signal);
    }
  }
}

/** The ways to read on from the last delivered block. Each reads more only when the consumer has taken what it has. */
function createReader(options: Watch, onHealthy: () => void) {
  const { namespace, signal, onBlock, onPagedBlock = onBlock } = options;
  const backlog = createBacklog(signal);
  let next = options.from;
  let last: { readonly blockId: string; readonly head: ProvenBlock["head"] } | null = null;

  async function deliver({ block, head }: ProvenBlock, consume: Watch["onBlock"]): Promise<void> {
    if (signal.aborted) return;
    const { height, parentId } = block.header;
    if (height !== next) throw notProven(`expected block ${next} next, but got block ${height}`);
    if (last !== null && parentId !== last.blockId) throw diverged(last.head(), head());
    await consume(block);
    [last, next] = [{ blockId: block.blockId, head }, next + 1];
  }

  async function follow(deps: BlocksDeps): Promise<"behind" | "ended"> {
    const lasting = await deps.transport.lasting(NO_SOCKET.afterMs);
    if (lasting === null) return keepPolling(deps, NO_SOCKET.pollsMax);
    const readEvent = createEventReader(deps, namespace);
    const probe = probeStream(deps, next, signal);
    const query = { from: next, bodies: 1, namespace };
    let readyAtMs = performance.now();
    try {
      for await (const event of lasting.events("stream/blocks", query, probe.signal, probe.stop)) {
        const arrivedAtMs = performance.now();
        const proven = await readEvent(event);
        await deliver(proven, onBlock);
        if (signal.aborted) return "ended";
        onHealthy();
        const timing = { waitedMs: arrivedAtMs - readyAtMs, handledMs: performance.now() - arrivedAtMs };
        if (await backlog.isLong(deps.transport, proven.block, timing)) return "behind";
        readyAtMs = performance.now();
      }
    } catch (error) {
      if (!probe.isHeldBack()) throw error;
    } finally {
      probe.close();
    }
    return keepPolling(deps, probe.isHeldBack() ? POLLS_MAX : 0);
  }

  async function keepPolling(deps: BlocksDeps, pollsMax: number): Promise<"ended"> {
    for (let polls = 0; polls < pollsMax && !signal.aborted; polls++) {
      await poll(deps);
      onHealthy();
      await pause(POLL_MS, signal);
    }
    return "ended";
  }

  const nextPage = (deps: BlocksDeps) =>
    readPage({ ...deps, transport: deps.transport.once(signal) }, namespace, { from: next, count: LIST_MAX });

  async function deliverPages(read: () => Promise<readonly ProvenBlock[]>, lengthMin: number): Promise<void> {
    while (!signal.aborted) {
      const page = await read();
      for (const proven of page) await deliver(proven, onPagedBlock);
      if (page.length < lengthMin) return;
    }
  }

  /** A proxy that buffers, cuts or refuses streams still passes ordinary responses. */
  const poll = (deps: BlocksDeps) => deliverPages(() => nextPage(deps), 1);
  const catchUp = (deps: BlocksDeps) => deliverPages(() => backlog.take(next, nextPage(deps)), PAGE_MIN);

  return { next: () => next, follow, poll, catchUp };
}

const ENDED = new RoundtableError("unreachable", "the stream ended", true);

// Detects a tunnel that passes a response on only when it has ended. Silence alone does not show that, because the stream
// of a table without new blocks is silent until its first ping.

interface StreamProbe {
  /** For the stream's request. Aborts when the watch ends, or when the stream proves to be held back. */
  readonly signal: AbortSignal;
  isHeldBack(): boolean;
  /** Call when bytes of the stream have arrived. */
  stop(): void;
  /** Call when the stream has ended. */
  close(): void;
}

const PROBE_MS = 3_000;
/** The gateway's first ping is due after five probes. */
const PROBES_MAX = 6;

/** While the stream is silent, asks whether block `from`, which would be its first event, is final. */
function probeStream(deps: BlocksDeps, from: number, watch: AbortSignal): StreamProbe {
  const [stream, probing] = [new AbortController(), new AbortController()];
  let isHeldBack = false;
  const close = (): void => {
    watch.removeEventListener("abort", close);
    probing.abort();
    stream.abort();
  };
  watch.addEventListener("abort", close);
  if (watch.aborted) close();

  async function probe(signal: AbortSignal): Promise<void> {
    for (let probes = 1; !isHeldBack; probes++) {
      await pause(PROBE_MS, signal);
      if (signal.aborted) return;
      const headers = await readHeaders({ ...deps, transport: deps.transport.once(signal) }, { from, count: 1 });
      if (signal.aborted) return;
      isHeldBack = headers.length > 0 || probes === PROBES_MAX;
    }
    close();
  }

  // If ordinary requests fail too, the stream's own timeout reports that.
  probe(probing.signal).catch(() => undefined);
  return { signal: stream.signal, isHeldBack: () => isHeldBack, stop: () => probing.abort(), close };
}
