"use client";
/** The layout of a table's page: top bar, view, chain, details, and dialogs. */
import { useEffect, useState } from "react";
import { exportTrace } from "@/components/events/exportTrace";
import { SplitDialog } from "@/components/faults/splitDialog";
import { prepareRingThread } from "@/components/live/ringThread";
import { Lobby } from "@/components/lobby/lobby";
import { useViewId } from "@/components/navigation/address";
import { ShellProvider, useShell } from "@/components/navigation/shellState";
import { FreezeButton } from "@/components/playback/playbackBar";
import { Scrubber } from "@/components/playback/scrubber";
import { useMoment } from "@/components/playback/useMoment";
import { StartOverDialog } from "@/components/seats/startOver";
import { Composer } from "@/components/submit/composer";
import { Steps } from "@/components/submit/tracker";
import { ROW_FRAME } from "@/components/tile/blockRow";
import { TileBlocks } from "@/components/tile/blocks";
import { cn } from "@/components/ui/cn";
import { Broken, ErrorBoundary, Guarded, Opened } from "@/components/ui/errorBoundary";
import { fetchParts, later, loadedAhead } from "@/components/ui/later";
import { LoadingAbove } from "@/components/ui/loading";
import { Sheet } from "@/components/ui/sheet";
import { loadToasts } from "@/components/ui/toaster";
import { useIsTile } from "@/components/ui/useWide";
import type { TabMemory } from "@/lib/client/seatMemory";
import { sessionMemory } from "@/lib/page/state/browser/storages";
import { useIsBeside } from "@/lib/page/state/four/useQuarter";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import type { Tab } from "@/lib/page/state/tab";
import { useDisplayed, useOwnTransactions, usePlayer, useTab, useTabState, useView } from "@/lib/page/state/useTab";
import { keptOut } from "@/lib/trace/texts/userError";
import { loadProofWriters } from "@/lib/validator/session/api";
import { Bars } from "./bars";
import { BottomTabs } from "./bottomTabs";
import { DisplayDialog } from "./displayDialog";
import { FileDrop } from "./fileDrop";
import { HelpDialog } from "./helpDialog";
import { LiveRegion } from "./liveRegion";
import { MoreSheet } from "./moreSheet";
import { Notifier } from "./notifier";
import { Rail } from "./rail";
import { ShareDialog } from "./shareDialog";
import { Shortcuts } from "./shortcuts";
import { SidePanel } from "./sidePanel";
import { TopBar } from "./topBar";
import type { OfferedView } from "./views";
import { useViews } from "./views";

const MomentDialog = later(
  () => import("@/components/moment/momentDialog").then((it) => it.MomentDialog),
  <LoadingAbove what="the dialog" />,
);
const Presenter = later(
  () => import("@/components/present/presenter").then((it) => it.Presenter),
  <LoadingAbove what="the presentation" />,
);
const Palette = later(() => import("./palette").then((it) => it.Palette), <LoadingAbove what="the list of actions" />);
loadedAhead(loadProofWriters);

export function Shell() {
  useEffect(prepareRingThread, []);
  const isWaiting = useIsScriptedWait();
  const isBeside = useIsBeside();
  useEffect(() => (isWaiting ? undefined : loadToasts()), [isWaiting]);
  return (
    <ShellProvider>
      <div
        data-beside={isBeside || undefined}
        className="flex min-h-dvh flex-col md:h-dvh md:min-h-0 md:overflow-hidden tile:has-[>[data-live]]:h-dvh"
      >
        <Guarded what="The top bar">{!isWaiting && <TopBar />}</Guarded>
        <Bars />
        <Presenting />
        {isWaiting ? <ScriptedWait /> : <Body />}
      </div>
      <Frames />
      <Dialogs />
      <FileDrop />
      <Shortcuts />
      <LiveRegion />
      <Notifier />
    </ShellProvider>
  );
}

function Presenting() {
  const { isPresenting, present } = useShell();
  const stop = () => present(false);
  if (!isPresenting) return null;
  return (
    <Opened what="Presenter mode" onClose={stop}>
      <Presenter />
    </Opened>
  );
}

function Body() {
  const hasTable = useView(({ table }) => table !== null);
  return hasTable ? <TableBody /> : <Lobby />;
}

/** True while a script fills the table. That takes seconds, and a lobby would cost an eighth of the CPU time until the first block. */
function useIsScriptedWait(): boolean {
  const { roomCode } = useTab();
  const hasTable = useView(({ table }) => table !== null);
  const mayJoin = useTabState((state) => keptOut(state) === null);
  return !hasTable && mayJoin && isSeatedByScript(sessionMemory(), roomCode);
}

const ScriptedWait = () => (
  <main data-scripted-wait className="flex flex-1 items-center justify-center font-[system-ui] text-muted">
    <p role="status">Waiting for the other validators …</p>
  </main>
);

/** The order in which the parts are rendered: the layout, the view, the chain below, the details. */
const VIEW_TURN = 1;
const DOCK_TURN = 2;
const PANEL_TURN = 3;
/** Other views are loaded this long after the start. */
const SETTLED_MS = 5_000;

function TableBody() {
  const tab = useTab();
  const [id] = useViewId();
  const turn = useTurns(PANEL_TURN);
  const isHeld = useRoundStepper(({ held }) => held !== null);
  const isTile = useIsTile();
  // The ring and the grid get the whole projector. A tile shows no grid, and keeps its row of blocks.
  const isBare = useShell().isPresenting && id === "live" && !isTile;
  const views = useViews();
  const view = views.find((it) => it.id === id);
  const View = view?.view;
  useLoadAhead(views);
  // On a phone the whole page scrolls, and would keep the position of the view before.
  // biome-ignore lint/correctness/useExhaustiveDependencies: It runs for each view.
  useEffect(() => void window.scrollTo({ top: 0 }), [id]);
  return (
    <>
      <div data-live={id === "live" || undefined} className="flex min-h-0 flex-1">
        {!isBare && <Rail />}
        <main
          tabIndex={-1}
          aria-label={view?.label}
          className="flex min-w-0 flex-1 flex-col outline-none md:contain-strict"
        >
          <ErrorBoundary
            key={id}
            fallback={(error, retry) => (
              <Broken
                title="This view has crashed"
                text={goesOn(tab)}
                error={error}
                retry={["Retry", retry]}
                onExport={() => void exportTrace(tab)}
              />
            )}
          >
            {View !== undefined && turn >= VIEW_TURN && <View />}
          </ErrorBoundary>
        </main>
        <Guarded what="The side panel">
          <SidePanel isDrawn={turn >= PANEL_TURN} />
        </Guarded>
      </div>
      {/* On a small phone the Live view needs the height, so only the tabs stay in sight. A held round needs the row for its payment. */}
      <div
        className={cn(
          "sticky bottom-0 z-20 shrink-0 bg-page md:static",
          id === "live" && (isHeld ? "upright:[@media(max-height:44.99rem)]:contents" : "upright:low:contents"),
          isBare && "md:hidden",
        )}
      >
        <Guarded what="The chain">
          <Dock isDrawn={turn >= DOCK_TURN && !isBare} />
        </Guarded>
        <BottomTabs className={id === "live" ? "tile:hidden" : ""} />
      </div>
    </>
  );
}

/** Loads the rest of the page in the background, because the page must keep working without its server. */
function useLoadAhead(views: readonly OfferedView[]): void {
  const { extensions } = useTab();
  useEffect(() => {
    const scenarios = extensions.flatMap((it) => it.scenarios ?? []);
    const timer = setTimeout(() => void fetchParts(scenarios), SETTLED_MS);
    return () => clearTimeout(timer);
  }, [extensions]);
  useEffect(() => {
    for (const { preload } of views) preload?.().catch(() => undefined);
  }, [views]);
}

/** What is not affected by an error in a view. */
function goesOn({ replay, isSandbox }: Tab): string {
  if (replay !== undefined) return "Only the display failed. The recording is unaffected.";
  if (isSandbox) return "Only the display failed. The simulation runs in its own thread and is unaffected.";
  return "Only the display failed. This tab's node has its own thread, and no final data is lost.";
}

function Dialogs() {
  const { dialog, open } = useShell();
  return (
    <>
      {/* A closed dialog would still list all commands whenever the table changes. */}
      {dialog === "share" && <ShareDialog />}
      {dialog === "help" && <HelpDialog />}
      {dialog === "display" && <DisplayDialog />}
      {dialog === "more" && <MoreSheet />}
      <SubmitSheet />
      {dialog === "split" && <SplitDialog onClose={() => open(null)} />}
      {dialog === "startOver" && <StartOverDialog onClose={() => open(null)} />}
      {dialog === "moment" && (
        <Opened what="Sharing this moment" onClose={() => open(null)}>
          <MomentDialog onClose={() => open(null)} />
        </Opened>
      )}
      {dialog === "palette" && (
        <Opened what="The list of actions" onClose={() => open(null)}>
          <Palette />
        </Opened>
      )}
    </>
  );
}

/**
 * Renders a page in several tasks. In a single one a table would block the main thread for a tenth of a second, and
 * much longer on a busy machine.
 */
/** @returns 0 in the first render, then one more in each later task, up to `last` */
function useTurns(last: number): number {
  const [turn, setTurn] = useState(0);
  useEffect(() => {
    if (turn >= last) return;
    const timer = setTimeout(() => setTurn(turn + 1));
    return () => clearTimeout(timer);
  }, [turn, last]);
  return turn;
}

/** The field for a transaction as a sheet, for phones. */
function SubmitSheet() {
  const { dialog, open } = useShell();
  return (
    <Sheet
      open={dialog === "submit"}
      onOpenChange={(isOpen) => open(isOpen ? "submit" : null)}
      title="Submit a transaction"
    >
      <SubmitForm onFollowed={() => open(null)} />
    </Sheet>
  );
}

/** @param onFollowed called when the view below shows how far the new transaction is */
function SubmitForm({ onFollowed }: { readonly onFollowed: () => void }) {
  const [view] = useViewId();
  const [hasSubmitted, setSubmitted] = useState(false);
  const [newest] = useOwnTransactions();
  return (
    <>
      {/* Above the field, where a phone's keyboard does not cover it. */}
      {hasSubmitted && newest !== undefined && (
        <div className="mb-3">
          <Steps submission={newest} />
        </div>
      )}
      <Composer
        id="new-transaction-sheet"
        onSubmitted={() => (view === "live" ? onFollowed() : setSubmitted(true))}
        autoFocus
      />
    </>
  );
}

/** A frame around the page while it is not live: hatched for a paused validator, a blue line for a held view. */
function Frames() {
  const isPaused = useView(({ mode }) => mode.type === "paused");
  const isHeld = useDisplayed(({ held }) => held);
  const isBeside = useIsBeside();
  const hasLeft = useTabState(({ left }) => left);
  if (isPaused && !hasLeft) return <div aria-hidden className="paused-frame keep-colors" />;
  return isHeld && !isBeside ? (
    <div aria-hidden className="pointer-events-none fixed inset-0 z-40 border-2 border-frozen" />
  ) : null;
}

/** Whether a script has opened this tab, and fills its table. The Playwright fixture says so before the page loads. */
const isSeatedByScript = (memory: TabMemory | null, roomCode: string): boolean =>
  memory?.getItem(`roundtable/scripted/${roomCode}`) === "true";

// The bottom of every view: the time slider and the chain. In Live and on a phone, the slider appears only while the view is
// frozen or held. A sandbox has no slider, because its own bar shows the time. In a low window the two share a row.
// The Live view of a tile has a slider only in a replay, so that freezing moves no block.

/** @param isDrawn false: only its space is reserved */
function Dock({ isDrawn }: { readonly isDrawn: boolean }) {
  const { isSandbox, replay } = useTab();
  const isHeld = useRoundStepper(({ held }) => held !== null);
  const [view] = useViewId();
  const isLive = usePlayer(({ mode }) => mode === "live");
  const hasSlider = !isSandbox && (view !== "live" || !isLive || replay !== undefined);
  if (useIsTile() && view === "live")
    return (
      <section aria-label="Chain" className={cn(ROW_FRAME, "flex items-center")}>
        <Address />
        {replay !== undefined && !isHeld && <Scrubber hasMoment={false} />}
        <div className="h-full min-w-0 flex-2">{isDrawn && <TileBlocks />}</div>
      </section>
    );
  return (
    <section aria-label="Chain" className="border-line border-t compact:flex compact:justify-end">
      <Address />
      {hasSlider && <Scrubber />}
      <div className={cn("flex items-center flat:hidden", hasSlider ? "compact:w-[38rem]" : "compact:flex-1")}>
        {!isSandbox && (
          <span className={cn("pl-1 md:w-[4.5rem] md:pl-0 md:text-center", hasSlider && "md:hidden")}>
            <FreezeButton />
          </span>
        )}
        <div className="h-14 min-w-0 flex-1 px-2 py-1.5 tall:h-[5.75rem] tall:px-3 tall:py-2">
          {isDrawn && <TileBlocks />}
        </div>
      </div>
    </section>
  );
}

/** A component of its own, because it renders at every interval. */
function Address() {
  useMoment();
  return null;
}
