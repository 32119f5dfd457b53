/**
 * The load of `npm run chaos -- soak`: submits transactions through the SDK, and checks that each is finalized exactly
 * once. A few are sealed, and count as final only when they are opened.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { Client } from "@/extras/sdk/api";
import { messageOf } from "@/lib/base/messageOf";
import type { RoundtableFault, Submitted } from "@/lib/client/values";

export interface Traffic {
  readonly accepted: number;
  /** The number of transactions that are accepted but not final yet. */
  readonly waiting: number;
  /**
   * The number of transactions that were finalized twice or without being accepted. It briefly also includes
   * transactions whose block arrived before the response to their submission.
   */
  readonly strange: number;
  /** Rejections and errors, counted by message. */
  readonly faults: ReadonlyMap<string, number>;
  /** Stops submitting. Resolves when all transactions are final, or after `limitMs`. */
  settle(limitMs: number): Promise<void>;
}

type Outcomes = readonly (Submitted | RoundtableFault)[];

const NAMESPACE = 1;
/**
 * The interval between batches. Each block has a significant fixed cost, so the load is arranged to need few blocks.
 */
const BATCH_MS = 5_000;
const SEALED_PER_BATCH = 2;
const POLL_MS = 1_000;

/**
 * @param rate transactions per second
 * @param bytesMin shorter payloads are padded to this size
 */
export function startTraffic(client: Client, rate: number, bytesMin: number): Traffic {
  const faults = new Map<string, number>();
  // A block can arrive before the response to the submission of its transactions.
  const [waiting, early] = [new Set<string>(), new Set<string>()];
  const note = (error: string): void => void faults.set(error, (faults.get(error) ?? 0) + 1);
  let accepted = 0;
  let isOver = false;

  async function submit(): Promise<void> {
    for (let turn = 0; !isOver; turn++) {
      const nextMs = Date.now() + BATCH_MS;
      const length = (rate * BATCH_MS) / 1_000;
      const batch = Array.from({ length }, (_, i) => ({
        payload: `soak ${turn}/${i}`.padEnd(bytesMin),
        namespace: NAMESPACE,
      }));
      const results = [...(await answerTo(() => client.submitBatch(batch.slice(SEALED_PER_BATCH))))];
      for (const { payload } of batch.slice(0, SEALED_PER_BATCH))
        results.push(...(await answerTo(async () => [await client.submitSealed(payload, NAMESPACE)])));
      for (const result of results) {
        if (!("id" in result)) note(`${result.code}: ${result.detail}`);
        else {
          accepted++;
          if (!early.delete(result.id)) waiting.add(result.id);
        }
      }
      await pause(nextMs - Date.now());
    }
  }

  /**
   * Resubmits a batch whose response was lost, as a real client would. Identical transactions are finalized only once.
   */
  async function answerTo(send: () => Promise<Outcomes>): Promise<Outcomes> {
    for (;;)
      try {
        return await send();
      } catch (error) {
        note(messageOf(error));
        if (isOver) return [];
        await pause(POLL_MS);
      }
  }

  const submitting = submit();
  const stop = client.watchNamespace({
    namespace: NAMESPACE,
    onBlock: ({ txIds }) => {
      for (const id of txIds) if (!waiting.delete(id)) early.add(id);
    },
    onError(error) {
      note(error.message);
      if (!error.retryable) stop();
    },
  });
  return {
    get accepted() {
      return accepted;
    },
    get waiting() {
      return waiting.size;
    },
    get strange() {
      return early.size;
    },
    faults,
    async settle(limitMs) {
      isOver = true;
      await submitting;
      for (const endMs = Date.now() + limitMs; waiting.size > 0 && Date.now() < endMs; ) await pause(POLL_MS);
      stop();
    },
  };
}
