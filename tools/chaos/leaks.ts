/**
 * Tells a leak from a rise that ends. A cache that fills late looks like a leak for as long as it fills, so no formula can
 * tell the two apart. The run therefore goes on while a value rises: its length doubles, and the new half is judged.
 */
import { judgeSamples, type Sample } from "./soak";

export interface Watch {
  /** The number of samples if nothing rises. */
  readonly planned: number;
  /** How often the run may double. After two doublings, a rise may have lasted twice as long as the planned run. */
  readonly doublingsMax: number;
  readonly everyMs: number;
  /** Default: the judgement of a long run. */
  readonly judge?: typeof judgeSamples;
  /** Resolves to the next sample of each process, or to null to end the run early. @param count from 1 */
  take(count: number): Promise<ReadonlyMap<string, Sample> | null>;
  onExtended(rising: readonly string[]): void;
}

/** Resolves to the last trends, and to the values whose rise has not ended. */
export async function findLeaks({ planned, doublingsMax, everyMs, judge = judgeSamples, take, onExtended }: Watch) {
  const series = new Map<string, Sample[]>();
  let count = 0;
  /** Resolves to false if the run has ended early. */
  async function sampleUpTo(goal: number): Promise<boolean> {
    while (count < goal) {
      const samples = await take(++count);
      if (samples === null) return false;
      for (const [name, sample] of samples) series.set(name, [...(series.get(name) ?? []), sample]);
    }
    return true;
  }

  let earlier: readonly string[] | undefined;
  for (let doublings = 0; ; doublings++) {
    const isWhole = await sampleUpTo(planned * 2 ** doublings);
    const verdicts = Array.from(series, ([name, samples]) => judge(name, samples, everyMs));
    const [lines, rising] = [verdicts.flatMap((each) => each.lines), verdicts.flatMap((each) => each.rising)];
    if (!isWhole || rising.length === 0) return { lines, leaks: rising };
    // A value that was level for as long as the planned run has not kept rising. Each process has such single steps.
    if (doublings === doublingsMax) return { lines, leaks: rising.filter((each) => earlier?.includes(each) ?? true) };
    onExtended(rising);
    earlier = rising;
  }
}
