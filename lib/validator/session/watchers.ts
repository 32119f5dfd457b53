/** Subscriptions of scripts to event types; the worker is told whenever the set of types changes. */
import { createListeners, type Listeners } from "@/lib/base/listeners";
import type { TraceEvent } from "@/lib/trace/trace";

type Type = TraceEvent["type"];
type Handler = (event: TraceEvent) => void;

export interface Watchers {
  on(type: Type, handler: Handler): () => void;
  emit(events: readonly TraceEvent[]): void;
  /** Tells a new worker the subscribed types. */
  renew(): void;
}

export function createWatchers(post: (types: readonly Type[]) => void): Watchers {
  const handlers = new Map<Type, Listeners<TraceEvent>>();
  const renew = () => post([...handlers.keys()]);
  return {
    on(type, handler) {
      const ofType = handlers.get(type) ?? createListeners(logMistake);
      handlers.set(type, ofType);
      const remove = ofType.add(handler);
      if (ofType.size === 1) renew();
      return () => {
        remove();
        // Called a second time it must not end the subscriptions that others have made since.
        if (ofType.size > 0 || handlers.get(type) !== ofType) return;
        handlers.delete(type);
        renew();
      };
    },
    emit(events) {
      for (const event of events) handlers.get(event.type)?.emit(event);
    },
    renew,
  };
}

function logMistake(mistake: unknown): void {
  // biome-ignore lint/suspicious/noConsole: Whoever wrote the handler looks for its error there.
  console.error(mistake);
}
