"use client";
/** The Live view: the current round, its explanation, and own transactions. */
import { Circle } from "lucide-react";
import { type ReactNode, useEffect, useRef } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { COMPOSER_ID, useShell } from "@/components/navigation/shellState";
import { Composer } from "@/components/submit/composer";
import { Tracker } from "@/components/submit/tracker";
import { BelowButton } from "@/components/tile/below";
import { CatchingUp, Paused, Withholds } from "@/components/tile/cards";
import { HeldPart } from "@/components/tile/heldPart";
import { useIsInSight } from "@/components/tile/useIsInSight";
import { Votes } from "@/components/tile/votes";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Guarded } from "@/components/ui/errorBoundary";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { useIsTile, useWide } from "@/components/ui/useWide";
import { countOf } from "@/lib/base/format";
import { withholding } from "@/lib/page/selectors/withholding";
import { useIsBeside } from "@/lib/page/state/four/useQuarter";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import { useShown } from "@/lib/page/state/hooks/useShown";
import { useDisplayed, usePhase, useTab, useTabState, useView } from "@/lib/page/state/useTab";
import { PRESETS } from "@/lib/protocol/chain/params";
import { currentRound, isCatchingUp, isIdle, type Phase, skippedNow } from "@/lib/trace/phase";
import { describeMissingVote, tallyOf } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";
import { FailureCard } from "./failureCard";
import { LivePanel, usePresentedWidth } from "./livePanel";
import { Ring } from "./ring";
import { Sentence } from "./sentence";

const SeatTable = later(() => import("./seatTable").then((it) => it.SeatTable), <Loading what="the list of seats" />);

/**
 * A tile has the ring beside the text, or above it in a tall window. Its first screen ends above the panel. No size depends on
 * the content, because the browser would then lay out the ring several times for each changed word.
 */
const TILE = "relative h-full min-h-36 [--text:max(min(21.5rem,52%),45%)] slim:[--text:calc(100%-0.5rem)]";
const TILE_RING =
  "absolute inset-0 px-15 py-1 contain-layout not-flat:bottom-56 flat:right-(--text) flat:left-2 slim:hidden";
const TILE_TEXT =
  "absolute inset-x-2 bottom-0 mx-auto flex h-56 max-w-md flex-col justify-center-safe overflow-y-auto px-1 contain-strict [scrollbar-width:none] ample:right-3 flat:left-[calc(100%-var(--text))] flat:h-full";

/** A round may be held while the person types. */
const UNLESS_TYPING = "not-has-[textarea:focus:not(:placeholder-shown)]:hidden";

export function LiveView() {
  const { isSeatTable, isPresenting } = useShell();
  const place = useRoundStepper(({ held }) => held && `${held.height}/${held.round}`);
  const isHeld = place !== null;
  const [isWide, isTile, isBeside] = [useWide(), useIsTile(), useIsBeside()];
  const presentedWidth = usePresentedWidth();
  useKeptPace();
  const takesAny = useTab().replay === undefined && !isPresenting;
  const scroller = useRef<HTMLDivElement>(null);
  const panel = useRef<HTMLDivElement>(null);
  // Below the first screen of a tile, the grid would cost CPU at every vote.
  const isPanelInSight = useIsInSight(panel, isTile);
  // In a small window the held round's card is at the top, and the press that held the round was far below.
  useEffect(() => {
    if (place !== null) for (const part of [window, scroller.current]) part?.scrollTo({ top: 0 });
  }, [place]);
  // Both layouts have the field for a transaction at the same place in the tree, so that its text survives a resize.
  return (
    <div
      ref={scroller}
      className={cn(
        "min-h-0 flex-1",
        isTile ? "relative overflow-y-auto contain-strict [scrollbar-width:thin]" : "flex flex-col md:flex-row",
      )}
    >
      <div
        data-presenting={isPresenting || undefined}
        data-tiled={isTile || undefined}
        className={
          isTile
            ? isSeatTable
              ? "px-3"
              : TILE
            : "flex min-h-0 min-w-0 flex-1 flex-col px-4 pt-2 pb-3 md:overflow-y-auto"
        }
      >
        {!isTile && (
          <div className={cn("@container shrink-0", isHeld && "upright:hidden")}>
            <Sentence />
          </div>
        )}
        {isSeatTable ? <AsTable /> : isTile ? <TileRing /> : <AsRing isHeld={isHeld} />}
        <div className={isTile && !isSeatTable ? TILE_TEXT : "contents"}>
          {isTile && (isHeld ? <TileStep /> : <TileRound />)}
          <div
            className={cn(
              "mx-auto w-full max-w-3xl shrink-0 md:mt-2 low:max-w-none",
              isTile && isHeld && UNLESS_TYPING,
            )}
          >
            <OwnTransactions takesAny={takesAny}>
              {isTile && !isBeside && <BelowButton panel={panel} />}
            </OwnTransactions>
          </div>
        </div>
      </div>
      {/* A wide page has it in the side panel. */}
      {!isWide && !isBeside && (
        <LivePanel
          ref={panel}
          hasGrid={!isTile || isPanelInSight}
          className={
            isTile
              ? "min-h-full px-3 py-2"
              : cn(
                  "upright:contents shrink-0 overflow-y-auto border-line border-l bg-panel px-4 py-3 upright:*:mx-4 upright:*:mb-3",
                  isPresenting ? presentedWidth : "w-[44%]",
                )
          }
        />
      )}
    </div>
  );
}

/** A paused validator's ring shows an old round, so it loses its colours. */
function TileRing() {
  const isPaused = useView(({ mode }) => mode.type === "paused");
  return <Ring className={cn(TILE_RING, isPaused && "grayscale")} hasTallies={false} />;
}

/** The bar above four quarters has the steps, so each quarter shows only its own part. */
function TileStep() {
  const held = useRoundStepper((state) => state.held);
  return useIsBeside() && held !== null ? <HeldPart held={held} /> : <FailureCard />;
}

/** A card takes the place of the round without moving anything. */
function TileRound() {
  const isPaused = useView(({ mode }) => mode.type === "paused");
  const hasLeft = useTabState(({ left }) => left);
  const isBehind = useView(isCatchingUp) && !hasLeft;
  const withheld = useView(withholding);
  return (
    <div className="flex max-h-40 min-h-20 grow flex-col justify-evenly py-1.5 [container:round/size] ample:max-h-52 ample:py-3">
      {isPaused ? (
        <Paused />
      ) : isBehind ? (
        <CatchingUp />
      ) : withheld !== null ? (
        <Withholds {...withheld} />
      ) : (
        <>
          <Sentence size="tile" className="" />
          <Votes />
        </>
      )}
    </div>
  );
}

/** The counters stand in the ring's corners, or below it where the view is too narrow for that. */
const AsRing = ({ isHeld }: { readonly isHeld: boolean }) => (
  <div className="@container relative flex flex-1 flex-col md:min-h-80">
    <Ring
      className={cn(
        "aspect-square w-full presenting:mb-7 md:mb-5 md:aspect-auto md:max-h-none md:flex-1",
        // On a phone, the card of a held round stands above the ring.
        isHeld
          ? "max-h-[min(100vw-1rem,max(16rem,100dvh-28.5rem))]"
          : "max-h-[min(100vw-1rem,max(19rem,100dvh-20rem))]",
      )}
    />
    <div className="flex justify-between gap-4 pt-3 *:max-w-48 md:pointer-events-none md:inset-x-0 md:bottom-0 md:pt-0 md:@max-[38rem]:-mt-7 md:@max-[38rem]:h-19 md:@min-[38rem]:absolute">
      <TallyCaption kind="attest" />
      <TallyCaption kind="finality" className="items-end text-right" />
    </div>
  </div>
);

function AsTable() {
  const { showSeatTable } = useShell();
  return (
    <div className="mx-auto flex w-full max-w-3xl flex-1 flex-col gap-2 pb-6 max-sm:[&_:is(td,th)]:px-1">
      <Button variant="ghost" size="sm" className="self-end" onClick={() => showSeatTable(false)}>
        <Circle /> Ring view
      </Button>
      <Guarded what="The list of seats">
        <SeatTable />
      </Guarded>
    </div>
  );
}

/** The field for a transaction, and how far the newest own one is; a recording accepts none. */
const OwnTransactions = ({ takesAny, children }: { readonly takesAny: boolean; readonly children: ReactNode }) => (
  <div className="@container">
    <div className="flex flex-col gap-1.5 tiled:gap-0.5 low:@min-[54rem]:flex-row low:@min-[54rem]:items-center low:@min-[54rem]:gap-6 [&>*]:low:@min-[54rem]:basis-1/2">
      {takesAny && (
        <div className="tiled:block hidden md:block">
          <Composer id={COMPOSER_ID} />
        </div>
      )}
      <div className="tiled:flex min-w-0 gap-3">
        {takesAny && <Tracker />}
        {children}
      </div>
    </div>
  </div>
);

interface TallyCaptionProps {
  readonly kind: "attest" | "finality";
  readonly className?: string;
}

const OVER: ReadonlySet<Phase> = new Set(["overdue", "givenUp"]);

/** The tally of a vote in words: the count, the quorum, and who signed. */
export function TallyCaption({ kind, className }: TallyCaptionProps) {
  const phase = usePhase();
  const tally = useShown((round, view) => {
    if (round === undefined) return null;
    const { count, of, need, isReached } = tallyOf(view, kind === "attest" ? round.attested : round.finality);
    return {
      count,
      of,
      need,
      isReached,
      rest: describeMissingVote(
        view,
        round,
        kind,
        round.outcome !== null || OVER.has(phase) || skippedNow(view) !== undefined,
      ),
    };
  });
  if (tally === null) return null;
  return (
    <div className={cn("flex min-w-0 flex-col text-sm", className)}>
      <span className="flex items-center gap-1.5">
        <Glyph kind={kind} className="size-3.5" />
        <span className="font-medium">{kind === "attest" ? "Attestations" : "Finality votes"}</span>
      </span>
      <span className="text-muted">
        {tally.isReached ? (
          <>
            <b className="font-semibold text-final">Quorum</b>
            {` · ${countOf(tally.count, "signature")}`}
          </>
        ) : (
          <>
            <b className="font-mono font-semibold text-ink">{`${tally.count}/${tally.of}`}</b>
            {` signatures · need ${tally.need}`}
          </>
        )}
      </span>
      {/* Two elements, because a flex item cannot be clamped. */}
      <span className="min-h-8 text-faint text-xs">
        <span className="line-clamp-2">{tally.rest}</span>
      </span>
    </div>
  );
}

// P14: a table whose pace is meant for people stays out of idle mode while a validator's tab shows its rounds.

/** Fewer than the blocks of a minute, after which idle mode begins. */
const HEIGHTS_APART = 8;

/** The displayed view of a hidden tab stands still, so a table that no tab shows becomes idle. */
function useKeptPace(): void {
  const { session, isSandbox } = useTab();
  const occasion = useDisplayed(({ view, held }) => (held || isSandbox ? null : wakingOccasion(view)));
  useEffect(() => {
    if (occasion !== null) session.exitIdle();
  }, [occasion, session]);
}

/** A value that changes whenever idle mode must be put off again; null if the table may become idle. */
export function wakingOccasion(view: View): number | "idle" | null {
  const round = currentRound(view);
  const isForPeople = (view.table?.params.clearingMs ?? 0) >= PRESETS.lecture.clearingMs;
  if (!isForPeople || round === undefined || view.mode.type !== "validating") return null;
  return isIdle(view, round) ? "idle" : Math.floor(view.height / HEIGHTS_APART);
}
