/** The user's preferences: motion, shortcuts, size, notifications, history. They are stored in the browser; next-themes stores the theme. */
import { useStore } from "zustand";
import { createStore } from "zustand/vanilla";

export const MOTIONS = ["system", "full", "reduced", "off"] as const;
export type Motion = (typeof MOTIONS)[number];

export interface Preferences {
  readonly motion: Motion;
  /** Single-key shortcuts can conflict with assistive tools, so the user can turn them off (WCAG 2.1.4). */
  readonly shortcuts: boolean;
  /** Whether to show browser notifications while the page is hidden. */
  readonly notify: boolean;
  /** Whether a table of version 3 keeps only its deduplication window, and not as much history as fits. */
  readonly prune: boolean;
  /** Custom shortcut keys, by command id. */
  readonly keys: Readonly<Record<string, string>>;
  /** Ids of the hidden and the pinned columns, by the name of the data grid. */
  readonly columns: Readonly<
    Record<string, { readonly hidden: readonly string[]; readonly pinned: readonly string[] }>
  >;
  /** Larger type, for a lecture hall. Not stored, because it is needed only for one occasion. */
  readonly projector: boolean;
}

const DEFAULTS: Preferences = {
  motion: "system",
  shortcuts: true,
  notify: false,
  prune: false,
  keys: {},
  columns: {},
  projector: false,
};
const KEY = "roundtable/preferences";

const store = createStore<Preferences>(() => DEFAULTS);

export const usePreferences = <T>(selector: (preferences: Preferences) => T): T => useStore(store, selector);

/** The shortcut key of a command, for texts that mention it. */
export const useKeyOf = (command: string, usual: string): string =>
  usePreferences(({ keys }) => keys[command] ?? usual);

export const currentPreferences = (): Preferences => store.getState();

/** Called after hydration, because server and browser must first render the same page. */
export function loadPreferences(memory: Pick<Storage, "getItem"> | null): void {
  store.setState(readPreferences(memory));
}

export function readPreferences(memory: Pick<Storage, "getItem"> | null): Preferences {
  try {
    const kept = JSON.parse(memory?.getItem(KEY) ?? "{}") as Partial<Record<keyof Preferences, unknown>> | null;
    return {
      ...DEFAULTS,
      motion: MOTIONS.find((motion) => motion === kept?.motion) ?? DEFAULTS.motion,
      shortcuts: typeof kept?.shortcuts === "boolean" ? kept.shortcuts : DEFAULTS.shortcuts,
      notify: kept?.notify === true,
      prune: kept?.prune === true,
      keys: keysIn(kept?.keys),
      columns: columnsIn(kept?.columns),
    };
  } catch {
    return DEFAULTS;
  }
}

/** The stored value is untrusted: another version of the page may have written it. */
const keysIn = (kept: unknown): Preferences["keys"] =>
  typeof kept === "object" && kept !== null
    ? Object.fromEntries(Object.entries(kept).filter(([, keys]) => typeof keys === "string"))
    : {};

function columnsIn(kept: unknown): Preferences["columns"] {
  if (typeof kept !== "object" || kept === null) return {};
  return Object.fromEntries(
    Object.entries(kept).map(([table, choice]: [string, { hidden?: unknown; pinned?: unknown } | null]) => [
      table,
      { hidden: wordsIn(choice?.hidden), pinned: wordsIn(choice?.pinned) },
    ]),
  );
}

const wordsIn = (kept: unknown): readonly string[] =>
  Array.isArray(kept) ? kept.filter((word) => typeof word === "string") : [];

export function setPreferences(
  change: Partial<Preferences>,
  memory: Pick<Storage, "getItem" | "setItem"> | null,
): void {
  store.setState(change);
  try {
    // Another tab may have stored other preferences since this page loaded.
    const { projector: _, ...kept } = { ...readPreferences(memory), ...change };
    memory?.setItem(KEY, JSON.stringify(kept));
  } catch {
    // Without storage, the preferences last until the page closes.
  }
}

/** Full animation, only the clock hand moving in steps, or no animation. */
export type MotionLevel = "full" | "reduced" | "off";

export const motionLevel = (motion: Motion, systemReduces: boolean): MotionLevel =>
  motion === "system" ? (systemReduces ? "reduced" : "full") : motion;
