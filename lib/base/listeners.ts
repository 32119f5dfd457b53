/** Who is told of something. A listener that throws silences no other, and does not interrupt who tells. */

export interface Listeners<E> {
  readonly size: number;
  /** Returns how to remove it. */
  add(listener: (event: E) => void): () => void;
  /** Tells those who listen at this moment, in the order in which they were added. */
  emit(event: E): void;
  clear(): void;
}

/** @param report takes what a listener has thrown */
export function createListeners<E = void>(report: (mistake: unknown) => void): Listeners<E> {
  const listeners = new Set<(event: E) => void>();
  return {
    get size() {
      return listeners.size;
    },
    add(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    emit(event) {
      for (const listener of [...listeners]) {
        try {
          listener(event);
        } catch (mistake) {
          report(mistake);
        }
      }
    },
    clear: () => listeners.clear(),
  };
}
