/**
 * Takes the place of Node's streams under simple-peer in validator.js, which saves a tenth of the download. A link uses only the
 * peer's events, because it bypasses the stream (lib/network/links/link.ts).
 */
type Listener = (...values: unknown[]) => void;

export class Duplex {
  /** simple-peer ends a stream that says it has not ended. */
  readonly _readableState = { ended: true };
  readonly _writableState = { finished: true };
  readonly #listeners = new Map<string, Map<Listener, { readonly isOnce: boolean }>>();

  on(type: string, listener: Listener, isOnce = false): void {
    this.#listeners.set(type, (this.#listeners.get(type) ?? new Map()).set(listener, { isOnce }));
  }

  once(type: string, listener: Listener): void {
    this.on(type, listener, true);
  }

  removeListener(type: string, listener: Listener): void {
    this.#listeners.get(type)?.delete(listener);
  }

  emit(type: string, ...values: unknown[]): void {
    for (const [listener, { isOnce }] of [...(this.#listeners.get(type) ?? [])]) {
      if (isOnce) this.removeListener(type, listener);
      listener(...values);
    }
  }
}
