/** Requests that wait for the chain to reach some state. */

export function createWaits() {
  const waiting = new Map<(isMet: boolean) => void, () => boolean>();
  return {
    /** Resolves to false if the condition is not met in time, or the server closes. */
    until: (isMet: () => boolean, waitMs: number) =>
      new Promise<boolean>((resolve) => {
        if (isMet()) return resolve(true);
        const timer = setTimeout(end, waitMs, false);
        function end(result: boolean): void {
          clearTimeout(timer);
          waiting.delete(end);
          resolve(result);
        }
        waiting.set(end, isMet);
      }),
    /** Call when the chain has changed. */
    check(): void {
      for (const [end, isMet] of waiting) if (isMet()) end(true);
    },
    close(): void {
      for (const end of waiting.keys()) end(false);
    },
  };
}
