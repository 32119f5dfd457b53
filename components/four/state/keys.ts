/** The keys of the four quarters' clock. They work in the page and in its frames. */
import { STEP_KEYS } from "@/lib/page/state/history/stepKeys";
import type { Stepper } from "./stepper";

const HAS_OWN_KEYS = "input, textarea, select, [role=dialog], [role=menu], [role=listbox]";
/** Space presses the button of the steps that has the focus. */
const STEP_BUTTON = "[data-steps] button";
/** The only button of a quarter without a frame, such as Reopen. It gets the focus by itself. */
const QUARTER_BUTTON = "[data-quarter] button";

/** The part of a KeyboardEvent that is needed. */
export type KeyPress = Pick<
  KeyboardEvent,
  | "type"
  | "key"
  | "repeat"
  | "target"
  | "shiftKey"
  | "altKey"
  | "ctrlKey"
  | "metaKey"
  | "preventDefault"
  | "stopPropagation"
>;

/** Takes `keydown` and `keyup` before any other listener, because Firefox presses a button when Space is released. */
export function pressKey(event: KeyPress, stepper: Stepper): void {
  const act = actOf(event, stepper);
  if (act === null) return;
  event.preventDefault();
  event.stopPropagation();
  if (event.type === "keydown" && !(event.repeat && event.key === " ")) act();
}

function actOf({ key, target, shiftKey, altKey, ctrlKey, metaKey }: KeyPress, stepper: Stepper): (() => void) | null {
  // An element of a frame is no instance of this page's `Element`.
  const isIn = (selector: string): boolean => Boolean((target as Partial<Element> | null)?.closest?.(selector));
  if (shiftKey || altKey || ctrlKey || metaKey || isIn(HAS_OWN_KEYS)) return null;
  if (key === " " && isIn(QUARTER_BUTTON)) return null;
  if (stepper.store.getState() === null) return key === " " ? () => stepper.freeze() : null;
  if (key === "Escape") return stepper.live;
  const step = key === " " && !isIn(STEP_BUTTON) ? 1 : STEP_KEYS[key];
  return step === undefined ? null : () => stepper.step(step);
}

/** @returns a function that stops listening */
export function listenForKeys(page: EventTarget, take: (event: KeyboardEvent) => void): () => void {
  const stop = new AbortController();
  for (const type of ["keydown", "keyup"])
    page.addEventListener(type, (event) => take(event as KeyboardEvent), { capture: true, signal: stop.signal });
  return () => stop.abort();
}
