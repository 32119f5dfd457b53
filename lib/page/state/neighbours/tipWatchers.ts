/** The parts of a page that follow the highest final block of this browser's validators. */
import type { View } from "@/lib/trace/view";

interface TipWatchers {
  isWanted(): boolean;
  watch(emit: (height: number) => void): () => void;
  take(seats: readonly { readonly view: Partial<Pick<View, "tip">> }[]): void;
}

/** @param onChange called when a watcher has come or gone */
export function createTipWatchers(onChange: () => void): TipWatchers {
  /** Each watcher with the height that it has been told. A final block stays final when the tab that reported it closes. */
  const told = new Map<(height: number) => void, number>();
  return {
    isWanted: () => told.size > 0,
    watch(emit) {
      told.set(emit, 0);
      onChange();
      return () => {
        told.delete(emit);
        onChange();
      };
    },
    take(seats) {
      for (const [emit, known] of told) {
        const height = Math.max(...seats.map(({ view }) => view.tip?.height ?? 0));
        if (height <= known) continue;
        told.set(emit, height);
        emit(height);
      }
    },
  };
}
