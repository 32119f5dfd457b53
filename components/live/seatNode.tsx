"use client";
/**
 * A seat on the ring, as a button. Its symbols have fixed places: its duties above, its votes below. A finality vote
 * and a nullify vote exclude each other and share a place (P16).
 */

import { type CSSProperties, memo } from "react";
import { Face } from "@/components/glyphs/face";
import { Glyph, type GlyphKind } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import { useContextMenu } from "@/components/ui/useContextMenu";
import { isSeatNumber } from "@/lib/trace/selectors/names";
import {
  describeSeat,
  LINK_TEXTS,
  type SeatLink,
  type SeatSummary,
  THROUGH_SERVER_TEXT,
} from "@/lib/trace/selectors/seatSummary";
import { isCrowd, placeAt, seatSize } from "./ringFrame";
import { seatAngle, seatPoint } from "./ringPlan";

export interface SeatNodeProps {
  readonly summary: SeatSummary;
  readonly n: number;
  readonly isSelected: boolean;
  readonly tabIndex: 0 | -1;
  /** The running scenario describes it. */
  readonly isFocus: boolean;
  /** The scenario has made it sign for both halves of a split table. */
  readonly isLiar?: boolean;
  /** This browser runs the validator, and it is paused. */
  readonly isPaused?: boolean;
  readonly linkText?: typeof LINK_TEXTS;
  readonly onSelect: (seat: number) => void;
  readonly onMenu: (seat: number, anchor: HTMLElement) => void;
}

const LINKS: Readonly<Record<SeatLink, string>> = {
  self: "border-ink",
  linked: "border-edge",
  linking: "border-edge border-dotted",
  suspect: "border-warn border-dashed",
  reported: "border-fault border-dashed",
  present: "border-edge border-dotted",
  away: "border-line border-dashed",
  unknown: "border-line border-dotted",
};

type SeatLabelProps = Pick<
  SeatSummary,
  "seat" | "name" | "link" | "isThroughServer" | "isPractice" | "isCommitter" | "isProposer"
> & {
  /** Its name is displayed at a crowded table too. */
  readonly isChosen: boolean;
  readonly isPaused: boolean;
  readonly isLiar: boolean;
  readonly linkText: typeof LINK_TEXTS;
  readonly n: number;
};

/** The name of a seat on the ring, with its duty in the round or the reason why it takes no part. */
const SeatLabel = memo(function SeatLabel(props: SeatLabelProps) {
  const { seat, name, link, isPractice, isChosen, isPaused, isCommitter, isProposer, n } = props;
  const isNormal = !isPaused && (link === "linked" || link === "self");
  const state = isPaused
    ? "paused"
    : link === "linked" && props.isThroughServer
      ? THROUGH_SERVER_TEXT
      : props.linkText[link];
  return (
    <span
      aria-hidden
      className={cn(
        // Where a name lies on the clock, the halo keeps it readable.
        "flex flex-col [--gap:calc(var(--seat)/2+0.6rem)] leading-tight [text-shadow:0_0_3px_var(--page),0_0_3px_var(--page),0_0_3px_var(--page)]",
        n > 10 ? "max-w-18 text-2xs" : "max-w-28 text-xs",
        n <= 8 && "presenting:max-w-[max(25cqw,8.5em)] presenting:text-[max(0.75rem,3.8cqw)]/[1.15]",
        isBeside(seat, n)
          ? "absolute left-(--gap) -translate-y-1/2 max-sm:@max-[20rem]:max-w-[min(4.25rem,26vw-1.5rem)]"
          : "mt-[calc(var(--seat)/-2+0.5rem)] items-center text-center",
        isOverClock(seat, n) && OVER_CLOCK[2 * seat < n ? "right" : "left"],
        outsideOf(seat, n),
        isCrowd(n) && "pointer-events-none z-20 rounded-md border border-line bg-raised px-1.5 py-0.5",
        isCrowd(n) && !isChosen && "invisible group-hover:visible group-has-focus-visible:visible",
      )}
    >
      <span
        className={cn("flex max-w-full items-baseline gap-1", isAtSide(seat, n) && "tiled:flat:max-[52rem]:contents")}
      >
        {!isSeatNumber(name, seat) && <span className="font-mono text-faint">{seat}</span>}
        <span
          className={cn(
            "truncate font-medium",
            isAtSide(seat, n) &&
              "tiled:flat:max-[52rem]:line-clamp-2 tiled:flat:max-[52rem]:w-min tiled:flat:max-[52rem]:max-w-full tiled:flat:max-[52rem]:whitespace-normal",
          )}
        >
          {name}
        </span>
        {props.isLiar && <span className="font-medium text-fault">liar</span>}
      </span>
      {/* Below the lowest seat there is room for one more line only. */}
      <span className={2 * seat === n && n <= 8 ? "flex w-max gap-1.5" : "contents"}>
        {/* A tile has room for one line below the name. */}
        {isCommitter && (
          <span className={cn("font-medium text-commit", (isProposer || !isNormal) && "tiled:hidden")}>committer</span>
        )}
        {isProposer && <span className={cn("font-medium text-propose", !isNormal && "tiled:hidden")}>proposer</span>}
        {(!(isCommitter || isProposer) || !isNormal) && (
          <span
            // A small ring and a presentation leave out the normal states.
            className={cn(
              "truncate",
              isNormal && "presenting:hidden @max-[25rem]:hidden",
              link === "self" && "tiled:inline",
              isPaused ? PAUSED : link === "suspect" ? "text-warn" : link === "reported" ? "text-fault" : "text-muted",
            )}
          >
            {state !== LINK_TEXTS.linked ? state : isPractice && "practice"}
          </span>
        )}
      </span>
    </span>
  );
});

const PAUSED = "keep-colors w-fit rounded-sm bg-pause px-1 font-semibold text-page [text-shadow:none]";

/** The topmost seat has the clock below it, so its label stands beside it, unless the table is crowded. */
const isBeside = (seat: number, n: number): boolean => seat === 0 && n <= 8;

/** Below these seats a label would lie on the clock. */
const isOverClock = (seat: number, n: number): boolean => seat > 0 && n <= 8 && Math.cos(seatAngle(seat, n)) > 0.1;

const OVER_CLOCK = {
  right: "roomy:absolute roomy:left-(--gap) roomy:mt-0 roomy:-translate-y-1/2 roomy:items-start roomy:text-left",
  left: "roomy:absolute roomy:right-(--gap) roomy:mt-0 roomy:-translate-y-1/2 roomy:items-end roomy:text-right",
} as const;

/** In a narrow tile, the names of the outermost seats take two lines. */
const isAtSide = (seat: number, n: number): boolean => Math.abs(Math.sin(seatAngle(seat, n))) > 0.85;

/** A tile is wider than its ring, so the labels stand outside. Those at the top and the bottom lean away from their neighbours. */
const outsideOf = (seat: number, n: number): string =>
  cn(
    "tiled:absolute tiled:mt-0 tiled:max-w-24 tiled:not-flat:max-w-32 tiled:leading-[1.1] tiled:[text-shadow:none]",
    2 * seat <= n
      ? "tiled:left-(--gap) tiled:items-start tiled:text-left"
      : "tiled:right-(--gap) tiled:items-end tiled:text-right",
    seat === 0 ? "tiled:-translate-y-[70%]" : 2 * seat === n ? "tiled:-translate-y-[30%]" : "tiled:-translate-y-1/2",
    isAtSide(seat, n) && "tiled:flat:max-[52rem]:max-w-16",
    n > 8 && "tiled:invisible tiled:group-hover:visible tiled:group-has-focus-visible:visible",
  );

export const SeatNode = memo(function SeatNode(props: SeatNodeProps) {
  const { summary, n, isSelected, tabIndex, isFocus, isLiar = false, isPaused = false, onSelect, onMenu } = props;
  const { seat, link, isCommitter, isProposer, nullified } = summary;
  const { linkText = LINK_TEXTS } = props;
  const menu = useContextMenu((anchor) => onMenu(seat, anchor));
  const isHere = link === "self" || link === "linked" || link === "present" || link === "linking";
  return (
    <div
      className="group absolute flex w-0 select-none flex-col items-center focus-within:z-20 hover:z-20 [--seat:var(--size)] tiled:[--seat:min(var(--size),var(--room))]"
      style={
        {
          ...placeAt(seatPoint(seat, n)),
          height: 0,
          "--size": seatSize(n),
          "--room": `${Math.min(16, 180 / n)}cqw`,
        } as CSSProperties
      }
    >
      <div className="-translate-y-1/2">
        <button
          type="button"
          data-seat={seat}
          tabIndex={tabIndex}
          aria-label={`${describeSeat(summary, linkText)}${isLiar ? ", liar" : ""}${isFocus ? ", the scenario is about it" : ""}`}
          aria-haspopup="menu"
          aria-pressed={isSelected}
          onClick={() => onSelect(seat)}
          {...menu}
          className={cn(
            "relative flex size-(--seat) items-center justify-center rounded-full border-2",
            isPaused
              ? "border-pause border-dashed"
              : isProposer
                ? "border-propose"
                : isCommitter
                  ? "border-commit border-dashed"
                  : LINKS[link],
            link === "self" && "shadow-[0_0_0_3px_var(--page),0_0_0_5px_var(--ink)]",
            (isFocus || isLiar) && "outline-3 outline-fault outline-offset-6",
            isSelected ? "bg-[color-mix(in_srgb,var(--ink)_18%,var(--page))]" : "bg-page",
          )}
        >
          <Face
            signingKey={summary.signingKey}
            head={summary.head}
            className={cn("w-[46%]", (!isHere || isPaused) && "opacity-35")}
          />
          <Sign n={n} place="-top-[12%] -left-[12%]" kind="commit" isOn={isCommitter} isDue={!summary.hasCommitted} />
          <Sign n={n} place="-top-[12%] -right-[12%]" kind="propose" isOn={isProposer} isDue={!summary.hasProposed} />
          <Sign n={n} place="-bottom-[12%] -left-[12%]" kind="attest" isOn={summary.attested} />
          <Sign
            n={n}
            place="-right-[12%] -bottom-[12%]"
            kind={nullified === null ? "finality" : "failed"}
            isOn={summary.votedFinal || nullified !== null}
          />
        </button>
      </div>
      <SeatLabel
        linkText={linkText}
        seat={seat}
        name={summary.name}
        link={link}
        isThroughServer={summary.isThroughServer}
        isPractice={summary.isPractice}
        isPaused={isPaused}
        isLiar={isLiar}
        isCommitter={isCommitter}
        isProposer={isProposer}
        isChosen={isSelected || isFocus}
        n={n}
      />
    </div>
  );
});

interface SignProps {
  readonly n: number;
  /** Tailwind classes of its place. */
  readonly place: string;
  readonly kind: GlyphKind;
  readonly isOn: boolean;
  /** It has to do this, and has not done it yet. */
  readonly isDue?: boolean;
}

/** A symbol at the edge of a seat. It lands like a stamp, and is toggled by visibility, so that nothing else moves. */
const Sign = memo(({ n, place, kind, isOn, isDue = false }: SignProps) => (
  <span
    aria-hidden
    className={cn(
      "absolute flex size-[42%] max-h-7 max-w-7 items-center justify-center rounded-full bg-page",
      isCrowd(n) ? "min-h-2 min-w-2 p-px" : "min-h-4 min-w-4 p-[3px] tiled:min-h-3 tiled:min-w-3 tiled:p-px",
      place,
      isOn ? "transition-[scale] duration-300 ease-out tiled:transition-none" : "invisible scale-200",
    )}
  >
    <Glyph kind={kind} className={cn("size-full", isDue && "opacity-45")} />
  </span>
));
