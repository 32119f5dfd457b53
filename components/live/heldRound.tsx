"use client";
/** The displayed step of a held round, with Back, Next and Go live. */

import { ChevronLeft, ChevronRight, Radio, ShieldCheck } from "lucide-react";
import { useEffect } from "react";
import { askToVerify } from "@/components/chain/verifyRequest";
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/navigation/address";
import { useChainPage } from "@/components/navigation/chainAddress";
import { Button } from "@/components/ui/button";
import { quorumOf } from "@/lib/page/selectors/quorum";
import { stepCount } from "@/lib/page/selectors/roundSteps";
import { isStopped } from "@/lib/page/state/actions/edgeCases";
import { usePausable } from "@/lib/page/state/actions/pauses";
import type { Held } from "@/lib/page/state/history/roundStepper";
import { STEP_KEYS } from "@/lib/page/state/history/stepKeys";
import { useCountedAsStepping } from "@/lib/page/state/hooks/useRoundStepper";
import { useTab, useTabState, useView } from "@/lib/page/state/useTab";
import { presentUnknown } from "@/lib/trace/phase";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { describeWhy, Why } from "./why";

export function HeldRound({ held, hasDetails }: { readonly held: Held; readonly hasDetails: boolean }) {
  const { roundStepper, replay } = useTab();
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
        {hasDetails && !hasFailed && !isOpen && <Verify height={height} />}
      </div>
      <Step held={held} />
      <div className="flex flex-wrap items-center gap-x-1.5 gap-y-1">
        <Button size="sm" aria-disabled={at === 0} data-repeats onClick={() => roundStepper.step(-1)}>
          <ChevronLeft /> Back
        </Button>
        <Button
          size="sm"
          variant={isLast ? "secondary" : "primary"}
          aria-disabled={isLast}
          data-repeats
          onClick={() => roundStepper.step(1)}
        >
          Next <ChevronRight />
        </Button>
        <Meanwhile isAwaited={isLast && isOpen} />
        <Button
          size="sm"
          variant={isLast && !isOpen ? "primary" : "secondary"}
          className="ml-auto"
          onClick={roundStepper.live}
        >
          <Radio /> {replay === undefined ? "Go live" : "To the end"}
        </Button>
      </div>
    </>
  );
}

/** The sentence of the displayed step, and its reason. The tallest step sets the height, so that the buttons stay under the pointer. */
function Step({ held }: { readonly held: Held }) {
  const { height, steps, at } = held;
  const seats = useView((view) => asOf(view, height).table?.n ?? 1);
  const count = stepCount(held);
  const all = steps.map(({ text, topic }, index) => ({
    number: `Step ${index + 1}${count}: `,
    text,
    why: describeWhy(topic, seats),
  }));
  const shown = all[at];
  return (
    <div className="grid *:col-start-1 *:row-start-1">
      <div role="status">
        <p>
          <span className="text-muted">{shown?.number}</span>
          {shown?.text}
        </p>
        <Why text={shown?.why ?? ""} />
      </div>
      {all.map(({ number, text, why }) => (
        <div key={number} aria-hidden className="invisible *:before:content-[attr(data-text)]">
          <p data-text={number + text} />
          <p data-text={why} className="mt-1 indent-9 text-xs tiled:cramped:hidden" />
        </div>
      ))}
    </div>
  );
}

function Verify({ height }: { readonly height: number }) {
  const { roundStepper } = useTab();
  const [, open] = useChainPage();
  const [, select] = useSelection();
  function verify(): void {
    // At an earlier step the block is not final yet.
    roundStepper.live();
    askToVerify(height);
    open({ type: "block", height });
    // The block's details would replace the grid when the user returns.
    select(null);
  }
  return (
    <Button variant="ghost" size="sm" className="-my-1" aria-label={`Verify block #${height}`} onClick={verify}>
      <ShieldCheck /> Verify
    </Button>
  );
}

/** @param isAwaited true if the next step has not happened yet */
function Meanwhile({ isAwaited }: { readonly isAwaited: boolean }) {
  const tab = useTab();
  const controlled = usePausable();
  const text = useTabState((state) => {
    const { height, mode } = state.view;
    if (state.left) return null;
    if (mode.type === "paused") return `Your validator is paused at #${height}.`;
    const quorum = isStopped(tab) ? "missing" : quorumOf({ ...state, controlled });
    if (quorum === "unknown" || presentUnknown(state.view) !== null) return `This tab is at #${height}.`;
    if (quorum === "missing") return `The table waits at #${height}.`;
    return isAwaited ? "Waiting for the next step to happen." : `The table runs on, and is at #${height}.`;
  });
  return <p className="@md:order-none order-last @md:flex-1 basis-full @md:text-center text-muted text-xs">{text}</p>;
}

const HAS_OWN_KEYS = "input, textarea, select, [role=dialog], [role=menu], [role=listbox], [role=slider], [role=tab]";
/** There, the up and down arrows lead to the marks. */
const IN_GRID = "[aria-label=Rounds]";

/** The keys of a presenter's clicker. Beyond the first and the last step they are left to the lesson or the slides. */
function useStepKeys(): void {
  const { roundStepper } = useTab();
  useEffect(() => {
    function onKey(event: KeyboardEvent): void {
      const { key, target, shiftKey, altKey, ctrlKey, metaKey } = event;
      const step = shiftKey || altKey || ctrlKey || metaKey ? undefined : STEP_KEYS[key];
      const own = key === "ArrowUp" || key === "ArrowDown" ? `${HAS_OWN_KEYS}, ${IN_GRID}` : HAS_OWN_KEYS;
      if (step === undefined || (target instanceof Element && target.closest(own)) || !roundStepper.step(step)) return;
      event.preventDefault();
      event.stopPropagation();
    }
    window.addEventListener("keydown", onKey, true);
    return () => window.removeEventListener("keydown", onKey, true);
  }, [roundStepper]);
}
