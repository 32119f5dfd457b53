"use client";
/** The bar above every view: the table's name, the state of the round, this tab's seat, and general actions. */

import { Pause, Play, Presentation, Search, Share2 } from "lucide-react";
import { QuarterButtons } from "@/components/four/quarterButtons";
import { useRoutes } from "@/components/navigation/routes";
import { useShell } from "@/components/navigation/shellState";
import { PlaybackBar } from "@/components/playback/playbackBar";
import { PhasePill } from "@/components/rounds/phasePill";
import { Mark } from "@/components/theme/mark";
import { RoleBadge } from "@/components/tile/roleBadge";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Tooltip } from "@/components/ui/tooltip";
import { useIsTile } from "@/components/ui/useWide";
import { setOwnPaused } from "@/lib/page/state/actions/pauses";
import { useKeyOf } from "@/lib/page/state/browser/preferences";
import { useIsBeside, useIsLed, useIsSplit } from "@/lib/page/state/four/useQuarter";
import { halves } from "@/lib/page/state/joining/roomCode";
import { useDisplayed, useTab, useTabState, useView } from "@/lib/page/state/useTab";
import { PeersChip, ServerChip } from "./chips";
import { SelfMenu, SelfName } from "./selfMenu";
import { modKey } from "./spellings";
import { TableMenu } from "./tableMenu";

export function TopBar() {
  const { open } = useShell();
  const { replay, isSandbox } = useTab();
  const shareKey = useKeyOf("share", "s");
  const hasTable = useView(({ table }) => table !== null);
  // A recording has no validator, no peers, and no address to share.
  const isTable = replay === undefined;
  const isBeside = useIsBeside();
  if (useIsTile() && isTable && hasTable) return <TileBar />;
  return (
    // What there is room for is reckoned in the size of letters, which are larger in a presentation. With very large ones on a
    // phone the bar takes two lines.
    <div className="@container z-20 shrink-0">
      <header className="flex h-12 items-center gap-2 border-line border-b bg-page px-2 @max-[21rem]:h-auto @max-[21rem]:min-h-12 @min-[40rem]:gap-4 @max-[21rem]:flex-wrap @min-[40rem]:px-3">
        <Title />
        <PhasePill />
        {isTable && <PeersChip />}
        {isTable && <ServerChip />}
        <div className="ml-auto flex items-center gap-0.5">
          {/* A sandbox has its own controls, which move the table and not only the view. */}
          {!isSandbox && <PlaybackBar className="hidden @min-[64rem]:flex" />}
          {isTable && <PauseButton />}
          {isTable && <SelfMenu />}
          {isTable && hasTable && <PresentButton />}
          {/* On a phone, the bar of a started table leaves these to the menu. */}
          <span className={cn("flex gap-0.5", hasTable && "@max-[32rem]:hidden")}>
            {/* A sandbox has its own link to the moment. */}
            {isTable && !isSandbox && !isBeside && (
              <Tooltip label={`Share (${shareKey})`}>
                <Button variant="ghost" size="icon" aria-label="Share this table" onClick={() => open("share")}>
                  <Share2 />
                </Button>
              </Tooltip>
            )}
            <Tooltip label={`Search, and all actions (${modKey()} K)`}>
              <Button variant="ghost" size="icon" aria-label="Search" onClick={() => open("palette")}>
                <Search />
              </Button>
            </Tooltip>
          </span>
          <TableMenu />
          {hasTable && <QuarterButtons />}
        </div>
      </header>
    </div>
  );
}

/** Tiles stand side by side, so a tile's bar starts with its validator instead of the table. */
export function TileBar() {
  const { isPresenting } = useShell();
  const name = useView(({ table }) => table?.name);
  const hasLeft = useTabState(({ left }) => left);
  // The count of an earlier moment could contradict the notice below it, which is about the present.
  const isHeld = useDisplayed(({ held }) => held);
  const [isBeside, isLed, isSplit] = [useIsBeside(), useIsLed(), useIsSplit()];
  return (
    <header className="@container z-20 flex h-10 pointer-coarse:h-12 shrink-0 items-center gap-2 border-line border-b bg-page px-2 ample:h-12">
      <h1 className="sr-only">{name}</h1>
      {isBeside ? <SelfName /> : <SelfMenu isLarge />}
      {!hasLeft && <RoleBadge />}
      <div className="mr-1 ml-auto flex shrink-0 items-center gap-3">
        <ServerChip />
        {!isHeld && !isSplit && (
          <span className="contents slim:hidden">
            <PeersChip />
          </span>
        )}
      </div>
      {isPresenting && <PresentButton />}
      {!isLed && <PauseButton />}
      {!isBeside && <TableMenu />}
      <QuarterButtons />
    </header>
  );
}

export function PauseButton() {
  const tab = useTab();
  const canVote = useTabState(
    ({ view, left }) => !left && view.table !== null && view.seat !== null && view.mode.type !== "observing",
  );
  const isPaused = useTabState(({ view }) => view.mode.type === "paused");
  if (!canVote) return null;
  return (
    <Tooltip
      label={
        isPaused ? "Let your validator vote again" : "Stop your validator, which the others then see as not voting"
      }
    >
      <Button
        size="sm"
        variant={isPaused ? "pause" : "secondary"}
        className="@min-[34rem]:mr-1 @min-[34rem]:min-w-22 @max-[34rem]:px-2 @max-[34rem]:[&_svg]:hidden"
        onClick={() => setOwnPaused(tab, !isPaused)}
      >
        {isPaused ? <Play /> : <Pause />} {isPaused ? "Resume" : "Pause"}
      </Button>
    </Tooltip>
  );
}

function PresentButton() {
  const { isPresenting, present } = useShell();
  // An embedded page has no server for the presenter's phone.
  if (useRoutes() === null) return null;
  return (
    <Button
      size="sm"
      variant="ghost"
      className={cn(!isPresenting && "@max-[60rem]:hidden")}
      onClick={() => present(!isPresenting)}
    >
      <Presentation /> <span className="@max-[60rem]:sr-only">{isPresenting ? "Stop presenting" : "Present"}</span>
    </Button>
  );
}

function Title() {
  const { roomCode } = useTab();
  const routes = useRoutes();
  const name = useView(({ table }) => table?.name ?? null);
  const introduced = useTabState(({ room }) => room?.name ?? null);
  return (
    <div className="flex min-w-0 items-center gap-2.5">
      {routes === null ? (
        <Mark className="m-1.5 size-5 shrink-0" />
      ) : (
        <routes.HomeLink
          aria-label="Roundtable, start page"
          className="touchable flex shrink-0 items-center justify-center p-1.5"
        >
          <Mark />
        </routes.HomeLink>
      )}
      {/* In a lobby a phone has room for it, and somebody who has scanned a code sees where it led. */}
      <h1
        className={cn(
          "min-w-0 truncate font-semibold",
          name !== null && "sr-only @min-[48rem]:not-sr-only @min-[48rem]:truncate",
        )}
      >
        {name ?? introduced ?? `Table ${halves(roomCode)}`}
      </h1>
    </div>
  );
}
