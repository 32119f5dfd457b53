/**
 * A watch that opens envelopes. A block with an envelope is held back, and with it all later blocks, until a second
 * stream has brought the answers. That stream starts with the first envelope, and ends when envelopes stop coming.
 * While the watch reads pages, it reads the answers in pages too.
 */

import { type BlocksDeps, readNamespace } from "@/extras/sdk/blocks";
import { pageOrNone } from "@/extras/sdk/catchUp";
import { LIST_MAX } from "@/extras/sdk/responses";
import { type Watch, watch } from "@/extras/sdk/watch";
import { onAbort } from "@/lib/client/abort";
import type { Block } from "@/lib/client/values";
import { ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";
import { ANSWERS_PAGE, type AnswersAt, openBlock } from "./opening";

type Open = () => Promise<BlocksDeps>;

/** Ends as {@link watch} does. */
export async function watchOpened(open: Open, options: Watch): Promise<void> {
  const { signal, onRetry } = options;
  const feed = createAnswerFeed(open, onRetry);
  /** Blocks of answers above the last delivered height. */
  const paged = new Map<number, Block>();
  /** After a failed page, the answers below this height come from the stream. */
  let pagesFrom = 0;
  const fromStream: AnswersAt = (height) => (signal.aborted ? Promise.reject(STOPPED) : feed.at(height));
  const fromPages: AnswersAt = async (height) => {
    if (!paged.has(height) && height >= pagesFrom) {
      const deps = await open();
      const range = { from: height, count: ANSWERS_PAGE };
      const page = readNamespace({ ...deps, transport: deps.transport.once(signal) }, ANSWERS_NAMESPACE, range);
      const blocks = await pageOrNone(page, signal);
      if (blocks === null) pagesFrom = height + LIST_MAX;
      for (const block of blocks ?? []) paged.set(block.header.height, block);
    }
    return paged.get(height) ?? fromStream(height);
  };
  const deliverWith = (answersAt: AnswersAt) => async (block: Block) => {
    const opened = await openBlock(await open(), block, answersAt);
    if (signal.aborted) return;
    await options.onBlock(opened);
    paged.delete(block.header.height);
    feed.release(block.header.height);
  };
  const unlisten = onAbort(signal, feed.close);
  try {
    await watch(open, { ...options, onBlock: deliverWith(fromStream), onPagedBlock: deliverWith(fromPages) });
  } finally {
    unlisten();
    feed.close();
  }
}

const STOPPED = new Error("the watch was stopped");
/** The stream of answers ends when no answer has been needed for this long. */
const IDLE_MS = 3_000;
/** How many blocks the stream of answers may be ahead of the reader. */
const AHEAD = 16;

interface Stream {
  readonly blocks: Map<number, Block>;
  next: number;
  /** The greatest height that the reader has reached. */
  reached: number;
  error: unknown;
  readonly waiting: (() => void)[];
  stop(): void;
}

const changed = ({ waiting }: Stream): Promise<void> => new Promise((wake) => waiting.push(wake));

function wake({ waiting }: Stream): void {
  for (const each of waiting.splice(0)) each();
}

function createAnswerFeed(open: Open, onRetry: Watch["onRetry"]) {
  let stream: Stream | null = null;
  let idle: ReturnType<typeof setTimeout> | undefined;

  function close(): void {
    clearTimeout(idle);
    if (stream === null) return;
    stream.stop();
    stream.error ??= STOPPED;
    wake(stream);
    stream = null;
  }

  const at: AnswersAt = async (height) => {
    clearTimeout(idle);
    if (stream !== null && !stream.blocks.has(height) && (height < stream.next || height > stream.next + AHEAD))
      close();
    stream ??= startStream(open, height, onRetry);
    const own = stream;
    own.reached = Math.max(own.reached, height);
    wake(own);
    for (; ; await changed(own)) {
      const block = own.blocks.get(height);
      if (block !== undefined) {
        if (own === stream) idle = setTimeout(close, IDLE_MS);
        return block;
      }
      if (own.error !== null) {
        close();
        throw own.error;
      }
    }
  };

  /** The reader has delivered this height, so it needs only later answers. */
  function release(height: number): void {
    if (stream === null) return;
    for (const kept of stream.blocks.keys()) if (kept <= height) stream.blocks.delete(kept);
    stream.reached = Math.max(stream.reached, height);
    wake(stream);
  }

  return { at, release, close };
}

function startStream(open: Open, from: number, onRetry: Watch["onRetry"]): Stream {
  const stopped = new AbortController();
  const stop = (): void => stopped.abort();
  const stream: Stream = { blocks: new Map(), next: from, reached: from, error: null, waiting: [], stop };
  async function onBlock(block: Block): Promise<void> {
    stream.blocks.set(stream.next++, block);
    wake(stream);
    while (stream.next > stream.reached + AHEAD && stream.error === null) await changed(stream);
  }
  watch(open, { from, namespace: ANSWERS_NAMESPACE, signal: stopped.signal, onBlock, onRetry }).catch(
    (error: unknown) => {
      // The reader throws the error when it needs the missing block, which ends the first stream too.
      stream.error = error;
      wake(stream);
    },
  );
  return stream;
}
