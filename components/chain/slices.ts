/** Splits long work into time slices, so that the page can render and handle input between them. */
import { nextTask } from "@/lib/trace/nextTask";

/** Half a frame. */
const SLICE_MS = 8;

export interface Slices {
  /** True if the slice is used up. The caller should then await {@link next}. */
  isOver(): boolean;
  next(): Promise<void>;
}

export function createSlices(nowMs = () => performance.now(), pause = nextTask): Slices {
  let untilMs = nowMs() + SLICE_MS;
  return {
    isOver: () => nowMs() >= untilMs,
    async next() {
      await pause();
      untilMs = nowMs() + SLICE_MS;
    },
  };
}
