/** The names of a table's views in the address. */
export const VIEW_IDS = [
  "live",
  "timeline",
  "chain",
  "pool",
  "validators",
  "ethereum",
  "bridge",
  "lab",
  "events",
  "learn",
] as const;
export type ViewId = (typeof VIEW_IDS)[number];

/** The view that an address names, in either letter case and without the punctuation of a sentence; null if none. */
export function viewIdIn(text: string): ViewId | null {
  const word = text.toLowerCase().replace(/[^a-z]/g, "");
  return VIEW_IDS.find((id) => id === word) ?? null;
}
