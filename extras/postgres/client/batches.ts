/**
 * Batches many calls into few queries. Calls that arrive while a query is running wait, and share the next query. Each
 * call is therefore answered by a query that started after it, and under load each extra call adds little cost.
 */
interface Call<Q, A> {
  readonly question: Q;
  readonly resolve: (response: A) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * @param run resolves to one result per question, in the same order
 * @param sizeMax maximum number of questions per query
 */
export function createBatches<Q, A>(
  run: (questions: readonly Q[]) => Promise<readonly A[]>,
  sizeMax: number,
): (question: Q) => Promise<A> {
  let waiting: Call<Q, A>[] = [];
  let isRunning = false;

  async function runAll(): Promise<void> {
    isRunning = true;
    // Wait a microtask, so that calls made in the same turn of the event loop share the first query.
    await Promise.resolve();
    while (waiting.length > 0) {
      const batch = waiting.slice(0, sizeMax);
      waiting = waiting.slice(sizeMax);
      try {
        const responses = await run(batch.map(({ question }) => question));
        for (const [at, { resolve }] of batch.entries()) resolve(responses[at] as A);
      } catch (error) {
        for (const { reject } of batch) reject(error);
      }
    }
    isRunning = false;
  }

  return (question) =>
    new Promise((resolve, reject) => {
      waiting.push({ question, resolve, reject });
      if (!isRunning) void runAll();
    });
}
