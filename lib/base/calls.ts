/** Requests that wait for the response of another thread or process. A response has its request's ID. */
export interface Calls<T> {
  /** The number of requests that are waiting. */
  readonly size: number;
  /** Calls `send` with a new ID, and resolves to the response. Rejects if `send` throws. */
  ask(send: (id: number) => void): Promise<T>;
  /** Ignores an ID that is not waiting, as does `fail`. */
  settle(id: number, response: T): void;
  settleAll(response: T): void;
  fail(id: number, error: Error): void;
  failAll(error: Error): void;
}

export function createCalls<T>(): Calls<T> {
  const open = new Map<number, { resolve(response: T): void; reject(error: Error): void }>();
  let lastId = 0;
  function take(id: number) {
    const call = open.get(id);
    open.delete(id);
    return call;
  }
  return {
    get size() {
      return open.size;
    },
    ask: (send) =>
      new Promise((resolve, reject) => {
        const id = ++lastId;
        open.set(id, { resolve, reject });
        try {
          send(id);
        } catch (error) {
          open.delete(id);
          throw error;
        }
      }),
    settle: (id, response) => take(id)?.resolve(response),
    settleAll(response) {
      for (const id of open.keys()) take(id)?.resolve(response);
    },
    fail: (id, error) => take(id)?.reject(error),
    failAll(error) {
      for (const id of open.keys()) take(id)?.reject(error);
    },
  };
}
