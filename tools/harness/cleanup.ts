/** Ends processes and removes folders when this process exits, also after an interrupt. */
import { whenWeEnd } from "@/lib/cli/children";

const pending = new Set<() => void>();
let isListening = false;

/**
 * Steps run in reverse order, so that a process is ended before its folder is removed.
 * @returns a function that cancels the step
 */
export function atExit(step: () => void): () => void {
  if (!isListening)
    whenWeEnd(() => {
      for (const each of [...pending].reverse()) attempt(each);
    });
  isListening = true;
  pending.add(step);
  return () => void pending.delete(step);
}

function attempt(step: () => void): void {
  try {
    step();
  } catch {
    // The remaining processes must be ended even if a folder cannot be removed.
  }
}
