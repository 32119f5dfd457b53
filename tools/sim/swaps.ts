/** `npm run sim -- --swaps`: runs the four cases of extras/simulator/campaigns/swaps.ts, and reports them. */
import { runSwaps, SWAP_CASES, type SwapResult } from "@/extras/simulator/campaigns/swaps";
import { EXIT } from "./report";

export const runSwapCases = (seed: number, count: number): SwapResult[] =>
  SWAP_CASES.map((swapCase) => runSwaps(seed, count, swapCase));

export function swapLineOf({ isSealed, isLate, swaps, sandwiched, expected, lost }: SwapResult): string {
  const name = `${isSealed ? "sealed" : "unsealed"}${isLate ? ", proposing late" : ""}`;
  const percent = ((100 * lost) / expected).toFixed(1);
  return `${name}: ${sandwiched} of ${swaps} swaps sandwiched; the victims lost ${lost} of ${expected} tokens (${percent} %)`;
}

/** A sealed swap that lost anything is a safety violation. */
export const swapExitCodeOf = (results: readonly SwapResult[]): number =>
  results.some(({ isSealed, sandwiched, lost }) => isSealed && (sandwiched > 0 || lost > 0)) ? EXIT.safety : EXIT.ok;
