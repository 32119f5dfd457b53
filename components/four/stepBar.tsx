"use client";
/** The bar while the four quarters are held: the step's sentence and its reason, with Back, Next and Go live. */
import { ChevronLeft, ChevronRight, Radio } from "lucide-react";
import { type Four, heightOf } from "@/components/four/state/four";
import type { HeldTogether } from "@/components/four/state/stepper";
import { useFour } from "@/components/four/state/useFour";
import { describeWhy } from "@/components/live/why";
import { RuleLinks } from "@/components/navigation/ruleLinks";
import { Button } from "@/components/ui/button";
import { stepCount } from "@/lib/page/selectors/roundSteps";

/** The type grows with the window, so that a projector of any resolution shows the same picture. */
const BAR =
  "grid min-h-[6.4em] grid-cols-[auto_1fr] items-start gap-x-[1.4em] gap-y-1 bg-frozen/10 px-3 py-[0.45em] text-[clamp(0.875rem,min(1.1vw,2.3vh),1.25rem)] min-[56rem]:grid-cols-[auto_1fr_auto]";
const SENTENCE = "font-semibold text-[1.3em]/[1.2] tracking-tight [overflow-wrap:anywhere]";
const WHY = "mt-[0.2em] text-[0.95em]/[1.25] text-muted";
const NOTE = "mt-[0.35em] whitespace-nowrap text-[0.9em]/[1.25] text-muted tabular-nums";
const BUTTON = "h-[2.3em]! text-[1em]!";

/** Whether a quarter's field has the focus, and a text that is not yet submitted. */
const isTyping = ({ activeElement }: Document = document): boolean =>
  activeElement instanceof HTMLIFrameElement &&
  activeElement.contentDocument?.activeElement?.matches("textarea:not(:placeholder-shown)") === true;

export function StepBar({ four, held }: { readonly four: Four; readonly held: HeldTogether }) {
  const { stepper } = four;
  const { at, explained } = held;
  const { steps, of, isOpen } = explained;
  const height = useFour(four, heightOf);
  const seats = useFour(four, ({ quarters }) => Math.max(...quarters.map(({ last }) => last?.validators.length ?? 1)));
  const isLast = at === steps.length - 1;
  const all = steps.map(({ text, topic }) => ({ text, why: describeWhy(topic, seats) }));
  return (
    <section aria-label="Held round" data-steps className={BAR}>
      <div className="pt-[0.15em]">
        <div className="flex gap-1.5">
          <Button className={BUTTON} aria-disabled={at === 0} data-repeats onClick={() => stepper.step(-1)}>
            <ChevronLeft /> Back
          </Button>
          {/* The control that had the focus has gone with the other bar. */}
          <Button
            autoFocus={!isTyping()}
            className={BUTTON}
            variant={isLast ? "secondary" : "primary"}
            aria-disabled={isLast}
            data-repeats
            onClick={() => stepper.step(1)}
          >
            Next <ChevronRight />
          </Button>
        </div>
        <p className={NOTE}>
          <b className="block font-semibold text-ink">{`Step ${at + 1}${stepCount(explained)}`}</b>
          {` Block #${of.height}, round ${steps[at]?.round}`}
        </p>
      </div>
      {/* The tallest step sets the height, so that the quarters stand still. */}
      <div className="grid *:col-start-1 *:row-start-1 max-[56rem]:order-last max-[56rem]:col-span-full">
        <div role="status">
          <p className={SENTENCE}>{all[at]?.text}</p>
          <p className={WHY}>
            <b className="mr-1 font-semibold text-ink">Why</b> <RuleLinks text={all[at]?.why ?? ""} />
          </p>
        </div>
        {all.map(({ text, why }) => (
          <div key={text} aria-hidden className="invisible *:before:content-[attr(data-text)]">
            <p data-text={text} className={SENTENCE} />
            <p data-text={why} className={`${WHY} indent-[2.8em]`} />
          </div>
        ))}
      </div>
      <div className="pt-[0.15em] text-right">
        <Button className={BUTTON} variant={isLast && !isOpen ? "primary" : "secondary"} onClick={stepper.live}>
          <Radio /> Go live
        </Button>
        <p className={`${NOTE} min-w-[8em]`}>
          {isLast && isOpen ? "The next step" : "The newest final"} <br />
          {isLast && isOpen ? "is still to come." : `block is #${height}.`}
        </p>
      </div>
    </section>
  );
}
