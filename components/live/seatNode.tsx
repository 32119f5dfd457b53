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
import { describeSeat, LINK_TEXTS, type SeatLink, type SeatSummary } from "@/lib/trace/selectors/seatSummary";
import { isCrowd, placeAt, seatSize } from "./ringFrame";
import { seatPoint } from "./ringPlan";
import { SeatLabel } from "./seatLabel";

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
