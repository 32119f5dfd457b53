"use client";
/** The bar above every view: the table's name, the state of the round, this tab's seat, and general actions. */

import { CloudOff, EllipsisVertical, Pause, Play, Presentation, Search, Share2 } from "lucide-react";
import { DropdownMenu } from "radix-ui";
import { Fragment, useRef } from "react";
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
import { describeVoting, votingShare } from "@/lib/page/selectors/quorum";
import { setOwnPaused } from "@/lib/page/state/actions/pauses";
import { useKeyOf } from "@/lib/page/state/browser/preferences";
import { useIsBeside, useIsLed, useIsSplit } from "@/lib/page/state/four/useQuarter";
import { useVoting } from "@/lib/page/state/hooks/useVoting";
import { halves } from "@/lib/page/state/joining/roomCode";
import { useDisplayed, useTab, useTabState, useView } from "@/lib/page/state/useTab";
import { isAtStandstill } from "@/lib/trace/phase";
import { useCommands } from "./commands";
import { SelfMenu, SelfName } from "./selfMenu";
import { modKey } from "./spellings";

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

/** Indicators in the top bar: who is voting, and the signaling server. */
export function PeersChip() {
  const voting = useVoting();
  const { need, quorum } = voting;
  const hasLeft = useTabState(({ left }) => left);
  const isStill = useView(isAtStandstill);
  if (need === 0 || hasLeft || isStill) return null;
  if (voting.uncounted !== undefined)
    return (
      <span className="whitespace-nowrap text-muted text-sm tile:hidden @max-[22rem]:hidden">
        {describeVoting(voting)}
      </span>
    );
  const tone = quorum === "missing" ? "text-warn" : "text-muted";
  return (
    <>
      <span
        className={cn(
          "hidden overflow-hidden whitespace-nowrap text-center text-2xs leading-tight tile:text-sm @min-[22rem]:@max-[64rem]:block",
          tone,
        )}
      >
        <b className="block font-semibold text-xs tile:inline tile:text-sm">{votingShare(voting)}</b> voting
      </span>
      <span className={cn("hidden items-center gap-2 whitespace-nowrap text-sm @min-[64rem]:flex", tone)}>
        {quorum === "missing" && <b className="font-medium">no quorum</b>}
        {quorum === "present" && <span className="sr-only">quorum</span>}
        {quorum === "present" && <span aria-hidden className="size-1.5 rounded-full bg-final" />}
        <span>{describeVoting(voting)}</span>
      </span>
    </>
  );
}

/** Displayed only if the server is unreachable. */
function ServerChip() {
  const isLost = useTabState(({ online }) => online === false);
  if (!isLost) return null;
  return (
    <Tooltip label="The server is unreachable. Validators with direct links keep running. Links through the server, and new visitors, wait for it.">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: What a tooltip says must be reachable by keyboard. */}
      <span tabIndex={0} className="flex items-center gap-1.5 font-medium text-sm text-warn">
        <CloudOff className="size-4" aria-hidden />
        <span className="hidden @min-[80rem]:inline">server lost</span>
      </span>
    </Tooltip>
  );
}

/** The IDs of commands, in groups. */
const GROUPS = [
  ["share", "moment", "export"],
  ["seat-table", "split", "start-over"],
  ["display", "theme", "help", "search", "manual"],
] as const;

const ITEM =
  "touchable flex h-8 tile:h-6 cursor-default items-center justify-between gap-6 rounded-md px-2 outline-none data-highlighted:bg-chosen";

/** The table's menu: the actions that are too rare for a button of their own. */
function TableMenu() {
  const [isTile, routes] = [useIsTile(), useRoutes()];
  const chosen = useRef<(() => void) | null>(null);
  return (
    <DropdownMenu.Root modal={false}>
      <DropdownMenu.Trigger asChild>
        <Button variant="ghost" size="icon" aria-label="Table menu">
          <EllipsisVertical />
        </Button>
      </DropdownMenu.Trigger>
      <DropdownMenu.Portal>
        <DropdownMenu.Content
          align="end"
          sideOffset={6}
          collisionPadding={8}
          // In a low window the menu scrolls, and a region that scrolls must be focusable.
          tabIndex={0}
          // The command runs when the focus is back on the button, to which a dialog returns it.
          onCloseAutoFocus={() => {
            if (chosen.current !== null) queueMicrotask(chosen.current);
            chosen.current = null;
          }}
          className="z-50 max-h-(--radix-dropdown-menu-content-available-height) min-w-56 max-w-(--radix-dropdown-menu-content-available-width) tile:grid tile:grid-cols-[repeat(3,auto)] overflow-y-auto rounded-lg border border-line bg-raised p-1 text-sm shadow-pop"
        >
          <Items
            onChoose={(run) => {
              chosen.current = run;
            }}
          />
          {isTile && routes !== null && (
            <DropdownMenu.Item asChild className={ITEM}>
              <routes.HomeLink>Start page</routes.HomeLink>
            </DropdownMenu.Item>
          )}
        </DropdownMenu.Content>
      </DropdownMenu.Portal>
    </DropdownMenu.Root>
  );
}

function Items({ onChoose }: { readonly onChoose: (run: () => void) => void }) {
  const commands = useCommands();
  const views = commands.map(({ id }) => id).filter((id) => id.startsWith("view-"));
  // A tile has no other buttons for these.
  const all = useIsTile() ? [views, ["freeze", "present"], ...GROUPS] : GROUPS;
  const groups = all.map((ids) => ids.flatMap((id) => commands.filter((command) => command.id === id)));
  return groups
    .filter((group) => group.length > 0)
    .map((group, at) => (
      <Fragment key={group[0]?.id}>
        {at > 0 && <DropdownMenu.Separator className="col-span-full my-1 h-px bg-line" />}
        {group.map(({ id, title, shows, run }) => (
          <DropdownMenu.Item key={id} onSelect={() => onChoose(run)} className={ITEM}>
            {id === "display" ? "Display" : title}
            <span aria-hidden className="font-mono text-faint text-xs pointer-coarse:hidden">
              {shows}
            </span>
          </DropdownMenu.Item>
        ))}
      </Fragment>
    ));
}
