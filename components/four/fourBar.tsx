"use client";
/** The bar above the four quarters, with what concerns the whole table: failures, Freeze, sample payments and the invitation. */
import { Cable, ChevronLeft, ChevronRight, Radio, Snowflake, Unplug, UserPlus } from "lucide-react";
import { type Four, heightOf, tableOf } from "@/components/four/state/four";
import type { FourState } from "@/components/four/state/fourState";
import { halvesOf, isSplit } from "@/components/four/state/split";
import type { HeldTogether } from "@/components/four/state/stepper";
import { useFour, useHeld, useIsPaying } from "@/components/four/state/useFour";
import { Glyph } from "@/components/glyphs/glyph";
import { describeWhy } from "@/components/live/why";
import { RuleLinks } from "@/components/navigation/ruleLinks";
import { Mark } from "@/components/theme/mark";
import { ThemeToggle } from "@/components/theme/themeToggle";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Opened } from "@/components/ui/errorBoundary";
import { later } from "@/components/ui/later";
import { LoadingAbove } from "@/components/ui/loading";
import { Switch } from "@/components/ui/switch";
import { stepCount } from "@/lib/page/selectors/roundSteps";
import { edgeHint, FOUR_BUTTONS } from "@/lib/page/state/lab/edgeButtons";

const InviteDialog = later(
  () => import("./inviteDialog").then((it) => it.InviteDialog),
  <LoadingAbove what="the invitation" />,
);

interface FourBarProps {
  readonly four: Four;
  readonly code: string;
  readonly className: string;
}

export function FourBar({ four, code, className }: FourBarProps) {
  const { store } = four;
  const held = useHeld(four, (it) => it);
  const identity = useFour(four, (state) => tableOf(state)?.identity);
  const isInviting = useFour(four, (state) => state.isInviting);
  const stopInviting = () => store.setState({ isInviting: false });
  return (
    <header className={cn("sticky top-0 z-10 shrink-0 bg-panel", className)}>
      <h1 className="sr-only">Four validators side by side</h1>
      {held === null ? (
        <Controls four={four} canInvite={identity !== undefined} />
      ) : (
        <StepBar four={four} held={held} />
      )}
      {isInviting && identity !== undefined && (
        <Opened what="The invitation" onClose={stopInviting}>
          <InviteDialog code={code} identity={identity} onClose={stopInviting} />
        </Opened>
      )}
    </header>
  );
}

function Controls({ four, canInvite }: { readonly four: Four; readonly canInvite: boolean }) {
  const isPaying = useIsPaying(four);
  const canFreeze = useFour(four, ({ quarters }) => quarters.some(({ report }) => report?.hasRound));
  return (
    <div className="flex min-h-11 flex-wrap items-center gap-x-3 px-3">
      <a href="/" aria-label="Roundtable, start page" className="flex h-10 items-center gap-2.5 font-semibold">
        <Mark /> <span className="max-[90rem]:hidden">Roundtable</span>
      </a>
      <Failures four={four} />
      <Button size="sm" disabled={!canFreeze} title="Step through the newest round (Space)" onClick={four.freeze}>
        <Snowflake /> Freeze
      </Button>
      <Switch
        label="Sample payments"
        title="The validators take turns to submit a text such as “Ada pays Ben 5”, one for each block."
        isOn={isPaying}
        disabled={false}
        onChange={four.samples.set}
      />
      <div className="flex items-center gap-1">
        <Button size="sm" disabled={!canInvite} onClick={() => four.store.setState({ isInviting: true })}>
          <UserPlus /> Invite
        </Button>
        <ThemeToggle />
      </div>
    </div>
  );
}

const PRESSED = "aria-pressed:border-ink aria-pressed:bg-chosen";
const SPLIT_TEXT = "Neither half has a quorum: a block needs 3 of the 4, so payments wait.";

/** A second press cancels the edge case that runs, and heals the split. */
function Failures({ four }: { readonly four: Four }) {
  const running = useFour(four, (state) => playingIn(state)?.id);
  const wait = useFour(four, (state) => playingIn(state)?.wait);
  const isCut = useFour(four, isSplit);
  const obstacle = useFour(four, (state) => (isSplit(state) ? SPLIT_TEXT : obstacleIn(state)));
  const error = useFour(four, ({ edgeError }) => edgeError);
  const hasHalves = useFour(four, (state) => halvesOf(state) !== null);
  const hasPaused = useFour(four, ({ quarters }) => quarters.some(({ report }) => report?.isPaused));
  return (
    <>
      {/* biome-ignore lint/a11y/useSemanticElements: A fieldset is for a form; these buttons do something at once. */}
      <div role="group" aria-label="Edge cases" className="flex flex-wrap gap-1.5">
        {FOUR_BUTTONS.map(({ id, label, sign }) => (
          <Button
            key={id}
            size="sm"
            disabled={obstacle !== null && id !== running}
            aria-pressed={id === running}
            className={PRESSED}
            onClick={() => four.play(id === running ? null : id)}
          >
            <Glyph kind={sign} /> {label}
          </Button>
        ))}
        <Button
          size="sm"
          disabled={!isCut && (obstacle !== null || !hasHalves)}
          aria-pressed={isCut}
          title={isCut ? "Heal the split" : "Cut the links between the upper and the lower quarters"}
          className="aria-pressed:border-fault aria-pressed:bg-fault aria-pressed:text-page"
          onClick={() => four.split(!isCut)}
        >
          {isCut ? <Cable /> : <Unplug className="text-fault" />} {isCut ? "Heal the split" : "Split"}
        </Button>
      </div>
      <p
        className={cn("min-w-40 flex-1 basis-0 text-sm leading-4 tabular-nums", isCut ? "font-semibold" : "text-muted")}
      >
        {error !== null && !isCut ? (
          <span role="status" className="text-warn">
            {error}
          </span>
        ) : (
          (obstacle ?? (running === undefined ? edgeHint(hasPaused) : wait))
        )}
      </p>
    </>
  );
}

const playingIn = ({ quarters }: FourState) => quarters.find(({ report }) => report?.playing)?.report?.playing;

function obstacleIn({ quarters }: FourState): string | null {
  const reports = quarters.flatMap(({ report }) => report ?? []);
  if (reports.some(({ obstacle }) => obstacle === null)) return null;
  if (quarters.some(({ place }) => place === "blocked")) return "A validator's frame could not load.";
  if (quarters.some(({ place, report }) => place === "here" && !report?.table)) return "The validators are joining.";
  return reports.find(({ isPaused }) => !isPaused)?.obstacle ?? "Edge cases need a running validator in this window.";
}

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

/** The bar while the four quarters are held: the step's sentence and its reason, with Back, Next and Go live. */
function StepBar({ four, held }: { readonly four: Four; readonly held: HeldTogether }) {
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
