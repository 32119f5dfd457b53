"use client";

/** All actions of the page in one table, for the palette, the keyboard and the help. */

import { exportTrace } from "@/components/events/exportTrace";
import { useSelection, useViewId } from "@/components/navigation/address";
import { useSharedViewUrl } from "@/components/navigation/chainAddress";
import { useRoutes } from "@/components/navigation/routes";
import { COMPOSER_ID, type ShellState, useShell } from "@/components/navigation/shellState";
import { useThemeChoice } from "@/components/theme/useThemeChoice";
import { copyText } from "@/components/ui/copyText";
import { toast } from "@/components/ui/toaster";
import { setOwnPaused, usePausable } from "@/lib/page/state/actions/pauses";
import { useIsOperator } from "@/lib/page/state/actions/requests";
import { currentPreferences, setPreferences, usePreferences } from "@/lib/page/state/browser/preferences";
import { localMemory } from "@/lib/page/state/browser/storages";
import { useIsBeside } from "@/lib/page/state/four/useQuarter";
import { peopleOf } from "@/lib/page/state/history/sharedView";
import { returnToLive } from "@/lib/page/state/liveActions";
import type { Tab } from "@/lib/page/state/tab";
import { useLiveView, useTab, useTabState, useView } from "@/lib/page/state/useTab";
import { type Command, GROUPS } from "./command";
import { keepTyping } from "./earlyTyping";
import { useLiveCommands } from "./liveCommands";
import { withOwnKeys } from "./ownKeys";
import { modKey } from "./spellings";
import { useViews } from "./views";

export function useCommands(): readonly Command[] {
  const tab = useTab();
  const shell = useShell();
  const [, setView] = useViewId();
  const [, select] = useSelection();
  const { next: nextTheme, setTheme } = useThemeChoice();
  const hasRoutes = useRoutes() !== null;
  const seats = useView(({ table }) => table?.n ?? 0);
  const canVote = useLiveView(({ seat, mode }) => seat !== null && mode.type !== "observing");
  const isPaused = useLiveView(({ mode }) => mode.type === "paused");
  const hasLeft = useTabState(({ left }) => left);
  function search(): void {
    keepTyping();
    shell.open("palette");
  }
  const own = usePreferences(({ keys }) => keys);
  const together = useTogether(shell);
  const tableCommands = [...useLiveCommands(), ...useTableCommands(shell)];
  const views = useViews();
  // The four quarters have one clock.
  const isBeside = useIsBeside();
  const usual: readonly Command[] = [
    ...views.map(
      ({ id, label, key }): Command => ({
        id: `view-${id}`,
        title: label,
        group: "Go to",
        keys: `g ${key}`,
        shows: `g ${key}`,
        run: () => setView(id),
      }),
    ),
    ...Array.from(
      { length: Math.min(9, seats) },
      (_, at): Command => ({
        id: `seat-${at}`,
        title: `Select seat ${at}`,
        group: "Go to",
        keys: `${at + 1}`,
        shows: `${at + 1}`,
        run: () => select({ type: "validator", seat: at }),
      }),
    ),
    ...validatorCommands(tab, shell, { canVote, isPaused, hasLeft }),
    ...viewCommands(tab),
    { id: "share", title: "Share this table", group: "Table", keys: "s", shows: "s", run: () => shell.open("share") },
    {
      id: "moment",
      title: "Share this moment",
      group: "Table",
      keys: "m",
      shows: "m",
      run: () => shell.open("moment"),
    },
    {
      id: "submit",
      title: "Submit a transaction",
      group: "Table",
      keys: "n",
      shows: "n",
      run: () => focusComposer(shell),
    },
    ...together,
    ...tableCommands,
    { id: "exitIdle", title: "Leave idle mode", group: "Table", run: () => exitIdle(tab) },
    { id: "export", title: "Export the trace", group: "Table", run: () => void exportTrace(tab) },
    {
      id: "present",
      title: shell.isPresenting ? "Stop presenting" : "Present",
      group: "Page",
      run: () => shell.present(!shell.isPresenting),
    },
    {
      id: "phone",
      title: "Present with a phone",
      group: "Page",
      run: () => {
        shell.present(true);
        shell.open("phone");
      },
    },
    { id: "sandbox", title: "Open a sandbox", group: "Page", run: () => openBeside("/sandbox") },
    { id: "replay", title: "Replay a trace", group: "Page", run: () => openBeside("/replay") },
    { id: "manual", title: "Manual", group: "Page", run: () => openBeside("/docs") },
    { id: "theme", title: `Use the ${nextTheme} theme`, group: "Page", run: () => setTheme(nextTheme) },
    { id: "display", title: "Motion and shortcuts", group: "Page", run: () => shell.open("display") },
    {
      id: "palette",
      title: "All actions",
      group: "Page",
      keys: "$mod+k",
      shows: `${modKey()} k`,
      run: search,
    },
    { id: "search", title: "Search", group: "Page", keys: "/", shows: "/", run: search },
    { id: "help", title: "Shortcuts", group: "Page", keys: "Shift+?", shows: "?", run: () => shell.open("help") },
  ];
  const reachable = usual.filter(
    ({ id, group }) => (hasRoutes || !NEED_ROUTES.has(id)) && !(isBeside && group === "View"),
  );
  return offeredBy(tab, withOwnKeys(reachable, own), seats > 0);
}

/** Leaves out what makes no sense here. */
function offeredBy({ isSandbox, replay }: Tab, all: readonly Command[], hasTable: boolean): readonly Command[] {
  // In the lobby there is nothing to show yet.
  const here = hasTable ? all : all.filter(({ id }) => !STARTED_ONLY.has(id));
  // Nobody else can join a sandbox, and there is no network to leave.
  if (isSandbox) return here.filter(({ id }) => !TABLE_ONLY.has(id));
  // A recording has no validator.
  return replay === undefined ? here : here.filter(({ group, id }) => group !== "Validator" && !LIVE_ONLY.has(id));
}

const NEED_ROUTES: ReadonlySet<string> = new Set(["moment", "present", "phone", "sandbox", "replay", "manual"]);
const LIVE_ONLY: ReadonlySet<string> = new Set(["share", "copy-view", "submit", "exitIdle", "present", "phone"]);
const STARTED_ONLY: ReadonlySet<string> = new Set(["moment", "present", "phone"]);
const TABLE_ONLY: ReadonlySet<string> = new Set(["share", "copy-view", "leave"]);

interface Situation {
  readonly canVote: boolean;
  readonly isPaused: boolean;
  readonly hasLeft: boolean;
}

function validatorCommands(tab: Tab, shell: ShellState, { canVote, isPaused, hasLeft }: Situation): Command[] {
  const { session, faults } = tab;
  const commands: Command[] = [];
  if (canVote && !hasLeft)
    commands.push({
      id: "pause",
      title: isPaused ? "Resume this validator" : "Pause this validator",
      group: "Validator",
      keys: "o",
      shows: "o",
      run() {
        if (isPaused || shell.isArmed) setOwnPaused(tab, !isPaused);
        shell.arm(!isPaused && !shell.isArmed);
      },
    });
  commands.push({
    id: "heal",
    title: "Heal everything",
    group: "Validator",
    keys: "h",
    shows: "h",
    run: () => void faults.healAll(),
  });
  commands.push(
    hasLeft
      ? { id: "rejoin", title: "Rejoin", group: "Validator", run: () => void session.rejoin() }
      : { id: "leave", title: "Leave the network", group: "Validator", run: () => shell.open("leave") },
  );
  return commands;
}

function viewCommands({ player, replay }: Tab): Command[] {
  const move = (id: string, title: string, keys: string, shows: string, run: () => void): Command => ({
    id,
    title,
    group: "View",
    keys,
    shows,
    run,
  });
  const step = (...of: Parameters<typeof move>): Command => ({ ...move(...of), repeats: true });
  return [
    move("freeze", "Freeze or resume the view", "Space", "Space", player.toggle),
    move("live", replay === undefined ? "Go live" : "To the end", "l", "l", player.live),
    step("event-back", "One event back", "ArrowLeft", "←", () => player.stepEvent(-1)),
    step("event-on", "One event forward", "ArrowRight", "→", () => player.stepEvent(1)),
    step("round-back", "One round back", "Shift+ArrowLeft", "⇧ ←", () => player.stepRound(-1)),
    step("round-on", "One round forward", "Shift+ArrowRight", "⇧ →", () => player.stepRound(1)),
    step("failure-back", "Previous failed round", "[", "[", () => player.stepFailure(-1)),
    step("failure-on", "Next failed round", "]", "]", () => player.stepFailure(1)),
    {
      id: "projector",
      title: "Projector size",
      group: "View",
      keys: "p",
      shows: "p",
      run: () => setPreferences({ projector: !currentPreferences().projector }, localMemory()),
    },
  ];
}

function useTableCommands({ open, isSeatTable, showSeatTable }: ShellState): readonly Command[] {
  const [, setView] = useViewId();
  const n = useLiveView(({ table }) => table?.n ?? 0);
  const maySplit = usePausable().length > 0 && n > 1;
  const mayStartOver = useIsOperator();
  function toggleTable(): void {
    showSeatTable(!isSeatTable);
    setView("live");
  }
  const commands: readonly (Command | false)[] = [
    n > 0 && { id: "seat-table", title: isSeatTable ? "Ring view" : "Table view", group: "View", run: toggleTable },
    maySplit && { id: "split", title: "Split the table", group: "Table", run: () => open("split") },
    mayStartOver && { id: "start-over", title: "Start over", group: "Table", run: () => open("startOver") },
  ];
  return commands.filter((command) => command !== false);
}

/** What several people at one table need: the place of one page in another. */
function useTogether(shell: ShellState): readonly Command[] {
  const people = useTabState(peopleOf);
  const sharedViewUrl = useSharedViewUrl();
  return [
    {
      id: "copy-view",
      title: "Copy a link to what you see",
      group: "Table",
      run: () => void copySharedView(sharedViewUrl()),
    },
    ...people.map(
      (person): Command => ({
        id: `follow-${person.session}`,
        title: `Follow ${person.name}`,
        group: "Table",
        run: () => shell.follow(person),
      }),
    ),
  ];
}

/** A link that opens where this page stands. */
async function copySharedView(url: string): Promise<void> {
  const isCopied = await copyText(url, document.querySelector("main") ?? document.body);
  toast(isCopied ? "Link copied" : "This browser does not allow copying", {
    description: isCopied ? "The link opens this view and selection, without taking a seat." : url,
  });
}

function exitIdle(tab: Tab): void {
  returnToLive(tab);
  tab.session.exitIdle();
}

/** Opens in a new tab, so that this one stays at its table. */
export const openBeside = (path: string): void => void window.open(path, "_blank", "noreferrer");

/** On a wide page the composer is visible; on a phone it opens as a sheet. */
function focusComposer(shell: ShellState): void {
  const composer = document.getElementById(COMPOSER_ID);
  if (composer !== null && composer.getClientRects().length > 0) composer.focus();
  else shell.open("submit");
}

/** The commands by group, in the order of groups, without empty ones. */
export const groupsOf = (commands: readonly Command[]): readonly (readonly [string, readonly Command[]])[] =>
  GROUPS.map((group) => [group, commands.filter((command) => command.group === group)] as const).filter(
    ([, members]) => members.length > 0,
  );
