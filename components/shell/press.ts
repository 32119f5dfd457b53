/** Decides whether a key press runs a shortcut. */
import type { Command } from "./command";

/** The part of a KeyboardEvent that is needed. */
export interface Press {
  readonly defaultPrevented: boolean;
  /** True for repetitions while the key is held down. */
  readonly repeat: boolean;
  readonly target: unknown;
  preventDefault(): void;
}

export function press(
  event: Press,
  { keys = "", repeats = false, run }: Pick<Command, "keys" | "repeats" | "run">,
): void {
  if (isTaken(event, keys)) return;
  event.preventDefault();
  // A repetition must not answer the question that the first press opened.
  if (repeats || !event.repeat) run();
}

/** Keys belong to text fields, dialogs and open menus; Space also belongs to a focused button. */
const TYPED_IN = "input, textarea, select, [contenteditable], [role=dialog], [role=menu], [role=listbox]";
const PRESSED_BY_SPACE = "button, a, summary, [role=button], [role=tab]";

function isTaken({ target, defaultPrevented }: Press, keys: string): boolean {
  if (defaultPrevented || !isElement(target)) return true;
  if (keys.startsWith("$mod")) return false;
  return target.closest(TYPED_IN) !== null || (keys === "Space" && target.closest(PRESSED_BY_SPACE) !== null);
}

/** The target may be the document, which has no `closest`. */
const isElement = (target: unknown): target is { closest(selectors: string): unknown } =>
  typeof target === "object" && target !== null && "closest" in target && typeof target.closest === "function";
