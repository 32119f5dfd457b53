"use client";
/** Whether the mouse or the keyboard's focus is on a round of the grid. */
import { type FocusEvent, type PointerEvent, useState } from "react";

const isRound = (target: EventTarget): target is Element =>
  target instanceof Element && target.closest("[data-round]") !== null;

export function useAim() {
  const [isPointed, setPointed] = useState(false);
  const [isFocused, setFocused] = useState(false);
  return {
    isAimedAt: isPointed || isFocused,
    handlers: {
      // A finger leaves no pointer behind. A mouse that rests where the grid appears does not point at it.
      onPointerMove: ({ target, pointerType }: PointerEvent) => setPointed(pointerType !== "touch" && isRound(target)),
      onPointerLeave: () => setPointed(false),
      // A press leaves the focus on a round too, but the person has moved on.
      onFocusCapture: ({ target }: FocusEvent) => setFocused(isRound(target) && !target.matches(":hover")),
      onBlur: () => setFocused(false),
    },
  };
}
