/** When the ring is painted: in the next frame, or after a pause. */

/** The clocks and timers of the painter's thread, replaced in tests. */
export interface FrameClock {
  /** Runs before the next frame; a hidden page has no frames. */
  onFrame(run: () => void): void;
  /** Returns how to cancel it. */
  after(delayMs: number, run: () => void): () => void;
}

export interface Frames {
  /** Paints in the next frame, or when the pause is over. */
  request(): void;
  /** The same after this pause, which no request cuts short. */
  follow(pauseMs: number): void;
  /** Paints after this delay; null: not before the next request. */
  later(delayMs: number | null): void;
}

export function createFrames(clock: FrameClock, paint: () => void): Frames {
  let isRequested = false;
  let isPausing = false;
  let cancelTimer: (() => void) | null = null;

  function request(): void {
    if (isRequested || isPausing) return;
    isRequested = true;
    clock.onFrame(() => {
      isRequested = false;
      paint();
    });
  }

  function later(delayMs: number | null): void {
    cancelTimer?.();
    cancelTimer = null;
    isPausing = false;
    if (delayMs !== null)
      cancelTimer = clock.after(delayMs, () => {
        isPausing = false;
        request();
      });
  }

  return {
    request,
    later,
    follow(pauseMs) {
      if (pauseMs === 0) return request();
      later(pauseMs);
      isPausing = true;
    },
  };
}
