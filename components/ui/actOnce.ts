/**
 * The rule that one gesture acts once, for every control of the page: the second click of a double click, and the repetitions
 * of a held Enter, reach no handler. A control that is meant to be pressed in quick succession has `data-repeats`, on itself or
 * on an ancestor.
 */

const CONTROLS = "button, a[target=_blank], [role=button], [role=menuitem], [role=option]";

/** Some browsers count no taps, and none counts key presses. Systems allow up to 500 ms between the clicks of a double click. */
export const REPEAT_WITHIN_MS = 400;

/** A control whose text or state has changed offers another action, as Stop does after Start. */
const STATES = ["aria-label", "aria-checked", "aria-pressed", "aria-expanded", "aria-selected"];

/** Returns a function that stops applying the rule. */
export function actOnce(page: EventTarget = window): () => void {
  const stop = new AbortController();
  const listen = (type: string, listener: (event: Event) => void) =>
    page.addEventListener(type, listener, { capture: true, signal: stop.signal });
  let last: { readonly control: Element; readonly offer: string; readonly atMs: number } | null = null;

  listen("click", (event) => {
    const control = guarded(event, CONTROLS);
    const now = control && { control, offer: offerOf(control), atMs: event.timeStamp };
    const isSame = last?.control === control && last.offer === now?.offer && now.atMs - last.atMs < REPEAT_WITHIN_MS;
    // The browser's count also covers a control that has taken the place of the first one, such as the next row of a list.
    if (control !== null && (isSame || (event as MouseEvent).detail > 1)) ignore(event);
    else last = now;
  });
  listen("keydown", (event) => {
    const { key, repeat } = event as KeyboardEvent;
    if (key !== "Enter" && key !== " ") last = null;
    if (key === "Enter" && repeat && guarded(event, `${CONTROLS}, input`) !== null) ignore(event);
  });
  // A person who has typed something means the next click.
  listen("input", () => {
    last = null;
  });
  return () => stop.abort();
}

function guarded({ target }: Event, selectors: string): Element | null {
  const control = (target as Partial<Element> | null)?.closest?.(selectors) ?? null;
  return control?.closest("[data-repeats]") ? null : control;
}

const offerOf = (control: Element): string =>
  [control.textContent, ...STATES.map((name) => control.getAttribute(name))].join("\n");

function ignore(event: Event): void {
  event.preventDefault();
  event.stopImmediatePropagation();
}
