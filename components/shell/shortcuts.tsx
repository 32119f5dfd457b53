"use client";
/** Runs commands by keyboard, except while somebody types, in dialogs and menus, or if shortcuts are switched off. */

import { useEffect, useLayoutEffect, useRef, useState } from "react";
import { createKeybindingsHandler } from "tinykeys";
import { useEscape } from "@/components/ui/useEscape";
import { usePreferences } from "@/lib/page/state/browser/preferences";
import { isStepping } from "@/lib/page/state/hooks/useRoundStepper";
import { usePlayer, useTab } from "@/lib/page/state/useTab";
import type { Command } from "./command";
import { useCommands } from "./commands";
import { signOf, spellings } from "./spellings";

export function Shortcuts() {
  const commands = useCommands();
  const { player, replay } = useTab();
  useEscape(usePlayer(({ mode }) => mode !== "live") && replay === undefined, player.live);
  const isOn = usePreferences(({ shortcuts }) => shortcuts);
  const latest = useRef(commands);
  useEffect(() => {
    latest.current = commands;
  });
  const known = useKeys(commands);
  // Before the first paint, so that a page which is visible loses no key.
  useLayoutEffect(() => {
    let pressed: KeyboardEvent | null = null;
    const run = (keys: string) => () => {
      // The arrows stop at the first and the last step of a held round.
      if (keys.startsWith("Arrow") && isStepping()) return;
      const command = latest.current.find((each) => each.keys === keys);
      if (command !== undefined && pressed !== null) press(pressed, command);
    };
    // Combinations with ⌘ or Ctrl also work if single keys are switched off.
    const used = known.filter((keys) => isOn || keys.startsWith("$mod"));
    const bound = used.flatMap((keys) => spellings(keys).map((spelling) => [spelling, run(keys)] as const));
    const handler = createKeybindingsHandler(Object.fromEntries(bound));
    const onKey = (event: KeyboardEvent): void => {
      // Autofill sends such an event without a key.
      if (!(event instanceof KeyboardEvent)) return;
      pressed = event;
      const sign = signOf(event);
      handler(sign === event.key ? event : written(sign, event));
    };
    window.addEventListener("keydown", onKey);
    return () => window.removeEventListener("keydown", onKey);
  }, [known, isOn]);
  return null;
}

/** The same event with another key. */
const written = (key: string, { code, ctrlKey, shiftKey, altKey, metaKey }: KeyboardEvent): KeyboardEvent =>
  new KeyboardEvent("keydown", { key, code, ctrlKey, shiftKey, altKey, metaKey });

/** The keys of all commands so far. Binding them again when one disappears would forget the "g" of "g c". */
function useKeys(commands: readonly Command[]): readonly string[] {
  const [known, setKnown] = useState<readonly string[]>([]);
  const fresh = commands.flatMap(({ keys }) => (keys === undefined || known.includes(keys) ? [] : [keys]));
  if (fresh.length > 0) setKnown([...known, ...fresh]);
  return known;
}

/** The part of a KeyboardEvent that is needed. */
interface Press {
  readonly defaultPrevented: boolean;
  /** True for repetitions while the key is held down. */
  readonly repeat: boolean;
  readonly target: unknown;
  preventDefault(): void;
}

/** Decides whether a key press runs a shortcut. */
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
