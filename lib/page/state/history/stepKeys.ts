/** The keys that step through a held round. A presenter's clicker sends one of these pairs. */
export const STEP_KEYS: Readonly<Record<string, 1 | -1>> = {
  ArrowLeft: -1,
  ArrowUp: -1,
  PageUp: -1,
  ArrowRight: 1,
  ArrowDown: 1,
  PageDown: 1,
};
