/** An action of the page. */

export const GROUPS = ["Go to", "Edge cases", "Validator", "View", "Table", "Page", "Whitepaper"] as const;

export interface Command {
  readonly id: string;
  readonly title: string;
  readonly group: (typeof GROUPS)[number];
  /** The keys in the syntax of tinykeys. */
  readonly keys?: string;
  /** The keys as they are displayed. */
  readonly shows?: string;
  /** True: repeats while its key is held down. */
  readonly repeats?: boolean;
  readonly run: () => void;
}
