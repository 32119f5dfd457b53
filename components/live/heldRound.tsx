"use client";
/** The displayed step of a held round, with Back, Next and Go live. */
import { ChevronLeft, ChevronRight, Radio } from "lucide-react";
import { useEffect } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/shell/address";
import { Button } from "@/components/ui/button";
import { handFocusOn } from "@/components/ui/focusReturn";
import { quorumOf } from "@/lib/page/selectors/quorum";
import { useCountedAsStepping } from "@/lib/page/state/history/useWalk";
import type { Held } from "@/lib/page/state/history/walk";
import { isStopped } from "@/lib/page/state/lab/edgeCases";
import { usePausable } from "@/lib/page/state/neighbours/pauses";
import { useTab, useTabState } from "@/lib/page/state/useTab";

export function HeldRound({ held, hasDetails }: { readonly held: Held; readonly hasDetails: boolean }) {
  const { walk } = useTab();
  const [, select] = useSelection();
  const { height, round, of, failure, steps, at, isOpen } = held;
  const hasFailed = failure !== null && round === of.round;
  const isLast = at === steps.length - 1;
  useCountedAsStepping();
  useStepKeys();
  return (
    <>
      <div className="flex items-start gap-1.5">
        {hasFailed && <Glyph kind="failed" className="mt-0.5 size-4 shrink-0" />}
        <h3 className="min-w-0 flex-1 font-semibold">{`#${height} round ${round}${hasFailed ? ` · ${failure}` : ""}`}</h3>
        {hasDetails && hasFailed && (
          <Button
            variant="ghost"
            size="sm"
            className="-my-1 max-md:hidden"
            onClick={() => select({ type: "round", ...of })}
          >
            Details
          </Button>
        )}
      </div>
      {/* The height is reserved, so that the buttons stay under the pointer. */}
      <p role="status" className="@md:min-h-[2lh] min-h-[3lh]">
        <span className="text-muted">{`Step ${at + 1}${isOpen && failure === null ? "" : ` of ${steps.length + Number(isOpen)}`}: `}</span>
        {steps[at]?.text}
      </p>
      <div ref={handFocusOn} className="flex flex-wrap items-center gap-x-1.5 gap-y-1">
        <Button size="sm" aria-disabled={at === 0} onClick={() => walk.step(-1)}>
          <ChevronLeft /> Back
        </Button>
        <Button
          size="sm"
          variant={isLast ? "secondary" : "primary"}
          aria-disabled={isLast}
          onClick={() => walk.step(1)}
        >
          Next <ChevronRight />
        </Button>
        <Meanwhile />
        <Button size="sm" variant={isLast && !isOpen ? "primary" : "secondary"} className="ml-auto" onClick={walk.live}>
          <Radio /> Go live
        </Button>
      </div>
    </>
  );
}

function Meanwhile() {
  const tab = useTab();
  const controlled = usePausable();
  const text = useTabState((state) => {
    const { height, mode } = state.view;
    if (state.left) return null;
    if (mode.type === "paused") return `Your validator is paused at #${height}.`;
    const isWaiting = isStopped(tab) || quorumOf({ ...state, controlled }) === "missing";
    return isWaiting ? `The table waits at #${height}.` : `The table runs on, and is at #${height}.`;
  });
  return <p className="@md:order-none order-last @md:flex-1 basis-full @md:text-center text-muted text-xs">{text}</p>;
}

const STEPS: Readonly<Record<string, 1 | -1>> = {
  ArrowLeft: -1,
  ArrowUp: -1,
  PageUp: -1,
  ArrowRight: 1,
  ArrowDown: 1,
  PageDown: 1,
};
const HAS_OWN_KEYS = "input, textarea, select, [role=dialog], [role=menu], [role=listbox], [role=slider], [role=tab]";

/** The keys of a presenter's clicker. Beyond the first and the last step they are left to the lesson or the slides. */
function useStepKeys(): void {
  const { walk } = useTab();
  useEffect(() => {
    function onKey(event: KeyboardEvent): void {
      const { key, target, shiftKey, altKey, ctrlKey, metaKey } = event;
      const step = shiftKey || altKey || ctrlKey || metaKey ? undefined : STEPS[key];
      if (step === undefined || (target instanceof Element && target.closest(HAS_OWN_KEYS)) || !walk.step(step)) return;
      event.preventDefault();
      event.stopPropagation();
    }
    window.addEventListener("keydown", onKey, true);
    return () => window.removeEventListener("keydown", onKey, true);
  }, [walk]);
}
