"use client";
/**
 * The table as a ring: seats in order, with the clock of the round in the middle. Seats and links are
 * buttons; arrow keys move between seats. Geometry and animation are in components/live/animation.
 */
import { useCallback, useMemo, useRef, useState } from "react";
import { isCutBetween } from "@/components/faults/links";
import { SeatMenu, SplitDialog } from "@/components/faults/parts";
import { Glyph, SIGNS } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/navigation/address";
import { useShownSign } from "@/components/rounds/phasePill";
import { cn } from "@/components/ui/cn";
import { usePausedSeats } from "@/lib/page/state/actions/pauses";
import { useLinkText } from "@/lib/page/state/hooks/useLinkText";
import { useShown, useShownSeats } from "@/lib/page/state/hooks/useShown";
import { useLab, useLiveView, useSeatSummaries, useTab, useView } from "@/lib/page/state/useTab";
import { presentUnknown } from "@/lib/trace/phase";
import { isSeatNumber } from "@/lib/trace/selectors/names";
import { isFailure } from "@/lib/trace/selectors/rounds";
import type { SeatSummary } from "@/lib/trace/selectors/seatSummary";
import { isShort } from "@/lib/trace/selectors/seatSummary";
import { roundsBefore } from "@/lib/trace/selectors/shownRound";
import { AnimationCanvas } from "./animationCanvas";
import { IslandsSvg, LinksSvg } from "./linksSvg";
import { Needle } from "./needle";
import { isCrowd, placeAt, RingFrame } from "./ringFrame";
import { onCircle, seatAngle } from "./ringPlan";
import { Clock, Gauges } from "./roundLayers";
import { SeatNode } from "./seatNode";

interface Asked {
  readonly seat: number;
  readonly anchor: HTMLElement;
}

interface RingProps {
  readonly className?: string;
  /** False where the signatures are counted beside the ring. It then has no gauges, and no marks of messages on its clock. */
  readonly hasTallies?: boolean;
}

export function Ring({ className, hasTallies = true }: RingProps) {
  const [selection, select] = useSelection();
  const selected = selection?.type === "validator" ? selection.seat : null;
  const onSeat = useCallback((seat: number) => select({ type: "validator", seat }), [select]);
  const [asked, setAsked] = useState<Asked | null>(null);
  const [isSplitting, setSplitting] = useState(false);
  const onMenu = useCallback((seat: number, anchor: HTMLElement) => setAsked({ seat, anchor }), []);
  return (
    <RingFrame className={className}>
      <Drawing hasTallies={hasTallies} />
      <Needle />
      <AnimationCanvas />
      <Seats selected={selected} onSelect={onSeat} onMenu={onMenu} />
      <Centre />
      {asked !== null && (
        <SeatMenu {...asked} onSelect={onSeat} onSplit={() => setSplitting(true)} onClose={() => setAsked(null)} />
      )}
      {isSplitting && <SplitDialog onClose={() => setSplitting(false)} />}
    </RingFrame>
  );
}

/** Three layers, each with its own state, so that a vote renders only its layer. */
const Drawing = ({ hasTallies }: { readonly hasTallies: boolean }) => (
  <svg aria-hidden viewBox="0 0 1000 1000" className="absolute inset-0 size-full">
    <Links />
    <Clock hasPins={hasTallies} />
    {hasTallies && <Gauges />}
  </svg>
);

function Links() {
  const { faults } = useTab();
  const links = useSeatSummaries(({ link }) => link);
  const self = useView(({ seat }) => seat);
  const q = useView(({ table }) => table?.q ?? 0);
  const displayedFaults = useView((view) => view.faults);
  // The displayed moment may be an earlier one, but a click changes the links as they are now.
  const now = useLiveView((view) => view.faults);
  const cutBy = (some: typeof now) =>
    links.flatMap((_, seat) => (self !== null && isCutBetween(some, self, seat) !== undefined ? [seat] : []));
  const toggle = (seat: number) => {
    if (self === null) return;
    const known = isCutBetween(now, self, seat);
    // A refusal is not shown here; the menu of the seat shows its reason.
    const done = known === undefined ? faults.inject({ type: "cut", seats: [seat] }, self) : faults.heal(known);
    done.catch(() => undefined);
  };
  return (
    <>
      {isShort(links, q) && <IslandsSvg links={links} />}
      <LinksSvg
        links={links}
        self={self}
        cut={cutBy(displayedFaults)}
        restorable={cutBy(now)}
        onToggle={self !== null && faults.seats().includes(self) ? toggle : null}
      />
    </>
  );
}

interface SeatsProps {
  readonly selected: number | null;
  readonly onSelect: (seat: number) => void;
  readonly onMenu: (seat: number, anchor: HTMLElement) => void;
}

/** The seats have one tab stop; arrow keys move between them. */
function Seats({ selected, onSelect, onMenu }: SeatsProps) {
  const seats = useShownSeats();
  const linkText = useLinkText();
  // A seat behind a cut link may well be voting.
  const cutText = useMemo(() => ({ ...linkText, suspect: "cut off" }), [linkText]);
  const cut = useView(({ seat: self, faults }) =>
    seats.flatMap(({ seat }) => (self !== null && isCutBetween(faults, self, seat) !== undefined ? [seat] : [])),
  );
  const liars = useLab(({ play }) => play?.chains?.liars);
  const focus = useLab(({ play }) => (play?.state === "running" ? play.focus : null));
  const paused = usePausedSeats();
  const group = useRef<HTMLDivElement>(null);
  const current = useRef(0);
  const stop = selected ?? seats.find(({ link }) => link === "self")?.seat ?? 0;

  function move(key: string): boolean {
    const step = key === "ArrowRight" || key === "ArrowDown" ? 1 : key === "ArrowLeft" || key === "ArrowUp" ? -1 : 0;
    if (step === 0) return false;
    current.current = (current.current + step + seats.length) % seats.length;
    group.current?.querySelector<HTMLButtonElement>(`[data-seat="${current.current}"]`)?.focus();
    return true;
  }

  return (
    // biome-ignore lint/a11y/useSemanticElements: A fieldset is for a form; this is a group of buttons on a drawing.
    <div
      ref={group}
      role="group"
      aria-label="Validators"
      onFocus={({ target }) => {
        current.current = Number(target.dataset.seat ?? 0);
      }}
      onKeyDown={(event) => move(event.key) && event.preventDefault()}
    >
      {isCrowd(seats.length) && <CrowdLabels seats={seats} />}
      {seats.map((summary) => (
        <SeatNode
          key={summary.seat}
          summary={summary}
          linkText={cut.includes(summary.seat) ? cutText : linkText}
          n={seats.length}
          isSelected={summary.seat === selected}
          isLiar={liars?.includes(summary.seat) === true}
          isFocus={summary.seat === focus}
          isPaused={paused.includes(summary.seat)}
          tabIndex={summary.seat === stop ? 0 : -1}
          onSelect={onSelect}
          onMenu={onMenu}
        />
      ))}
    </div>
  );
}

/** The middle of the ring: height, round and phase. */
export function Centre() {
  const { sign, words } = useShownSign();
  const isUnknown = useView(presentUnknown) !== null;
  const { height, round, failed, skipped } = useShown((it, view) => {
    const before = it === undefined ? [] : roundsBefore(view, it);
    const failed = before.filter(isFailure).length;
    return { height: it?.height ?? view.height, round: it?.round ?? 0, failed, skipped: before.length - failed };
  });
  return (
    <div className="absolute top-1/2 left-1/2 flex w-[31cqw] -translate-x-1/2 -translate-y-1/2 flex-col items-center text-center tiled:leading-tight">
      {!isUnknown && (
        <>
          <span className="text-[clamp(0.6875rem,2.1cqw,0.8125rem)] text-muted tiled:@max-[13rem]:sr-only presenting:text-[max(0.6875rem,2.7cqw)]">
            round {round}
            {/* A small ring has no room for them. */}
            <span className="@max-[27rem]:sr-only">
              {failed > 0 && <span className="text-fail">{` · ${failed} failed`}</span>}
              {skipped > 0 && ` · ${skipped} skipped`}
            </span>
          </span>
          <span className="font-semibold text-[clamp(1.25rem,6.6cqw,2.5rem)] leading-none tracking-tight presenting:text-[7.6cqw]">
            #{height}
          </span>
        </>
      )}
      <span
        className={cn(
          "mt-1 tiled:mt-0 tiled:@max-[11rem]:sr-only flex items-center gap-1 font-medium text-[clamp(0.6875rem,2.3cqw,0.875rem)] presenting:text-[max(0.6875rem,3.2cqw)]",
          SIGNS[sign].color,
        )}
      >
        <Glyph kind={sign} className="size-[1em]" />
        {words}
      </span>
    </div>
  );
}

const NUMBER_RADIUS = 455;

/** The labels of a ring that has no room for names: a number at each seat, and the committer and proposer in the corners. */
const CrowdLabels = ({ seats }: { readonly seats: readonly SeatSummary[] }) => (
  <div aria-hidden className="pointer-events-none text-[clamp(0.6875rem,2.7cqw,1.125rem)] leading-tight">
    {seats.map(({ seat, isCommitter, isProposer }) => (
      <span
        key={seat}
        style={placeAt(onCircle(seatAngle(seat, seats.length), NUMBER_RADIUS))}
        className={cn(
          "absolute -translate-1/2 rounded-sm px-0.5 font-mono text-[0.9em]",
          isProposer
            ? "bg-propose font-semibold text-page"
            : isCommitter
              ? "bg-commit font-semibold text-page"
              : "text-faint",
        )}
      >
        {seat}
      </span>
    ))}
    <Duty kind="commit" of={seats.find(({ isCommitter }) => isCommitter)} />
    <Duty kind="propose" of={seats.find(({ isProposer }) => isProposer)} />
  </div>
);

function Duty({ kind, of }: { readonly kind: "commit" | "propose"; readonly of: SeatSummary | undefined }) {
  if (of === undefined) return null;
  return (
    <div
      className={cn(
        "absolute top-0 flex max-w-[28cqw] flex-col font-medium",
        kind === "commit" ? "left-0 text-commit" : "right-0 items-end text-propose",
      )}
    >
      <span className="max-w-full truncate text-ink">
        {isSeatNumber(of.name, of.seat) ? of.name : `${of.seat} ${of.name}`}
      </span>
      <span className="flex items-center gap-1">
        <Glyph kind={kind} className="size-[1em]" />
        {kind === "commit" ? "committer" : "proposer"}
      </span>
    </div>
  );
}
