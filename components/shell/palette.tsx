"use client";

/**
 * The command palette: finds actions by name, and blocks and transactions by height, id or content. Loaded when first
 * opened.
 */

import { Command as Cmdk } from "cmdk";
import { Dialog as Radix } from "radix-ui";
import { type KeyboardEvent, type ReactNode, useEffect, useState } from "react";
import { UNSEARCHED, useChainSearch } from "@/components/chain/useChainSearch";
import { useSelection, useViewId } from "@/components/navigation/address";
import { useChainPage, useExtraPage } from "@/components/navigation/chainAddress";
import { useRoutes } from "@/components/navigation/routes";
import { useShell } from "@/components/navigation/shellState";
import { Overlay } from "@/components/ui/dialog";
import { useFocusReturn } from "@/components/ui/focusReturn";
import { isComposing, stayOpenIfComposing } from "@/components/ui/isComposing";
import { Kbd } from "@/components/ui/kbd";
import type { SearchResult } from "@/lib/page/selectors/finds";
import { findsAtOnce, keyOf, merged } from "@/lib/page/selectors/finds";
import { describePrunedHistory } from "@/lib/page/selectors/pruned";
import { folded } from "@/lib/page/selectors/textMatch";
import type { ChainPage } from "@/lib/page/state/chain/chainPage";
import { placeOfLink } from "@/lib/page/state/chain/tableAddress";
import { PAPER_COMPARISON, PAPER_TERMS } from "@/lib/page/state/display/glossary";
import type { FoundPage } from "@/lib/page/state/extension";
import { useAsync } from "@/lib/page/state/useAsync";
import { useLiveView, useOwnTransactions, useParts, useTab, useView } from "@/lib/page/state/useTab";
import { describeSearched } from "@/lib/trace/selectors/catchUp";
import { shortHash } from "@/lib/trace/selectors/hashes";
import type { Command } from "./command";
import { groupsOf, openBeside, useCommands } from "./commands";
import { takeTyped } from "./earlyTyping";

/** The value of the line that searches on, which no id has. */
const GO_ON = "go on";

export function Palette() {
  const { open } = useShell();
  const focusReturn = useFocusReturn();
  const [typed, type] = useState("");
  const groups = useMatches(typed);
  const { found, isDone, hasFailed, at, goOn, show } = useFound(typed);
  const close = (run: () => void) => () => {
    open(null);
    run();
  };
  const [it] = found;
  // Results come late: until one is chosen the first is.
  const [chosen, choose] = useState("");
  const actions = groups.flatMap(([, commands]) => commands);
  // A number is the height of a block first, and then the key of a seat. A name alone must not pause its validator.
  const isFoundFirst = it?.type === "block" || (it?.type === "validator" && !startsAction(actions, typed));
  const values = isFoundFirst
    ? [...found.map(keyOfFind), GO_ON, ...actions.map(({ id }) => id)]
    : [...actions.map(({ id }) => id), ...found.map(keyOfFind), GO_ON];
  const showFirst = it === undefined ? undefined : () => show(it);
  const first = isFoundFirst ? showFirst : (actions[0]?.run ?? showFirst);
  const onEarlyEnter = useEarlyEnter(typed, first === undefined ? undefined : close(first));
  const results = found.length > 0 && (
    <Group heading="At this table">
      {found.map((result) => (
        <Item key={keyOfFind(result)} value={keyOfFind(result)} onSelect={close(() => show(result))}>
          <FoundLine found={result} />
        </Item>
      ))}
      {goOn !== null && (
        <Item value={GO_ON} onSelect={goOn}>
          <span className="text-muted">{`Search blocks older than ${at}`}</span>
        </Item>
      )}
    </Group>
  );
  return (
    <Radix.Root open onOpenChange={() => open(null)}>
      <Radix.Portal>
        <Overlay />
        <Radix.Content
          {...focusReturn}
          onEscapeKeyDown={stayOpenIfComposing}
          aria-describedby={undefined}
          className="fixed top-[12vh] left-1/2 z-50 w-[min(94vw,34rem)] -translate-x-1/2 overflow-hidden rounded-lg border border-line bg-raised shadow-pop outline-none"
        >
          <Radix.Title className="sr-only">All actions</Radix.Title>
          <Cmdk
            label="All actions"
            loop
            shouldFilter={false}
            value={values.includes(chosen) ? chosen : (values[0] ?? "")}
            onValueChange={choose}
            onKeyDown={onEarlyEnter}
          >
            <Cmdk.Input
              value={typed}
              onValueChange={type}
              onFocus={() => type((text) => text + takeTyped())}
              placeholder="Search actions, names, blocks or text"
              className="h-12 w-full border-line border-b bg-transparent px-4 text-lg outline-none placeholder:text-faint"
            />
            <Cmdk.List className="max-h-[50vh] overflow-y-auto p-2">
              <NoMatch isDone={isDone} hasFailed={hasFailed} />
              {isFoundFirst && results}
              {groups.map(([group, commands]) => (
                <Group key={group} heading={group}>
                  {commands.map(({ id, title, shows, run }) => (
                    <Item key={id} value={id} onSelect={close(run)}>
                      {title}
                      {shows !== undefined && <Kbd keys={shows} />}
                    </Item>
                  ))}
                </Group>
              ))}
              {!isFoundFirst && results}
              {!isDone && at !== null && (
                <p className="px-2 py-1.5 text-muted text-xs">{`Searching older blocks, now at ${at} …`}</p>
              )}
            </Cmdk.List>
          </Cmdk>
        </Radix.Content>
      </Radix.Portal>
    </Radix.Root>
  );
}

/** Whether the text begins as the title of one of these actions does, which is with a verb. */
const startsAction = (actions: readonly Command[], typed: string): boolean =>
  actions.some(({ title }) => folded(title).startsWith(`${folded(typed).trim()} `));

/** A shorter text is more likely a search in the chain than the start of a term. */
const TERM_CHARS_MIN = 4;

/** The matching actions and terms by group. A title that starts with the text wins: "go live" is not "Go to: Live". */
function useMatches(typed: string): ReturnType<typeof groupsOf> {
  const hasManual = useRoutes() !== null;
  const [, setView] = useViewId();
  const text = folded(typed).trim();
  const terms = (text.length < TERM_CHARS_MIN ? [] : PAPER_TERMS).map(
    ({ word, here }): Command => ({
      id: `term-${word}`,
      title: `${word}: ${here}`,
      group: "Whitepaper",
      run: () => (hasManual ? openBeside(PAPER_COMPARISON) : setView("learn")),
    }),
  );
  const rank = (commands: readonly Command[]) => (commands.some(({ title }) => folded(title).startsWith(text)) ? 0 : 1);
  const matches = (command: Command) => matchesName(command, typed);
  const actions = [...groupsOf(useCommands().filter(matches))].sort(([, a], [, b]) => rank(a) - rank(b));
  return [...actions, ...groupsOf(terms.filter(matches))];
}

/** Enter before the first result opens the first one that arrives for the same text. */
function useEarlyEnter(typed: string, first: (() => void) | undefined): (event: KeyboardEvent) => void {
  const [enteredText, setEnteredText] = useState<string | null>(null);
  useEffect(() => {
    if (enteredText === typed) first?.();
  });
  return ({ key, nativeEvent, currentTarget }) => {
    const isChosen = currentTarget.querySelector("[cmdk-item][aria-selected=true]") !== null;
    if (key === "Enter" && !isComposing(nativeEvent) && !isChosen) setEnteredText(typed);
  };
}

/** Whether every typed word is in the title or the group. */
const matchesName = ({ group, title }: Command, typed: string): boolean =>
  folded(typed)
    .split(" ")
    .every((word) => folded(`${group} ${title}`).includes(word));

function FoundLine({ found }: { readonly found: Find }) {
  if (found.type === "page") return found.line;
  if (found.type === "block") return `Block #${found.height}`;
  if (found.type === "validator") return <FoundSeat {...found} />;
  return (
    <>
      <bdi className="min-w-0 truncate">{found.line ?? `Transaction ${shortHash(found.id)}`}</bdi>
      {found.height !== null && (
        <span className="shrink-0 pl-3 font-mono text-muted text-xs">{`#${found.height}`}</span>
      )}
    </>
  );
}

const FoundSeat = ({ name, seat }: Extract<SearchResult, { type: "validator" }>) => (
  <>
    <bdi className="min-w-0 truncate">{name}</bdi>
    <span className="shrink-0 pl-3 text-muted text-xs">{`seat ${seat}`}</span>
  </>
);

const Group = ({ heading, children }: { readonly heading: string; readonly children: ReactNode }) => (
  <Cmdk.Group
    heading={heading}
    className="[&_[cmdk-group-heading]]:px-2 [&_[cmdk-group-heading]]:py-1.5 [&_[cmdk-group-heading]]:text-muted [&_[cmdk-group-heading]]:text-xs"
  >
    {children}
  </Cmdk.Group>
);

interface ItemProps {
  readonly value: string;
  readonly onSelect: () => void;
  readonly children: ReactNode;
}

const Item = (props: ItemProps) => (
  <Cmdk.Item
    className="touchable flex h-9 cursor-pointer items-center justify-between rounded-md px-2 data-[selected=true]:bg-chosen"
    {...props}
  />
);

function NoMatch({ isDone, hasFailed }: Pick<Found, "isDone" | "hasFailed">) {
  const pruned = useLiveView(describePrunedHistory);
  const searched = useLiveView(describeSearched);
  return (
    <Cmdk.Empty className="p-4 text-muted">
      {hasFailed
        ? `No matching action. ${UNSEARCHED}`
        : isDone
          ? `No matching action, and no match in ${searched}.`
          : "Searching the chain …"}
      {isDone && pruned !== null && <p className="mt-2 text-sm">{pruned}</p>}
    </Cmdk.Empty>
  );
}

// What the search field finds, at once and in the chain, and how a result is opened.

type Find = SearchResult | FoundPage;

/** A search has at most one result in the view of each extension. */
const keyOfFind = (it: Find): string => (it.type === "page" ? it.view : keyOf(it));

interface Found {
  readonly found: readonly Find[];
  readonly isDone: boolean;
  readonly hasFailed: boolean;
  /** The height that a long search has reached. */
  readonly at: number | null;
  /** Searches on from there, once it has found enough; null at the end of the chain. */
  readonly goOn: (() => void) | null;
  readonly show: (it: Find) => void;
}

function useFound(typed: string): Found {
  const { roomCode } = useTab();
  const own = useOwnTransactions();
  const atOnce = useView((view) => findsAtOnce(typed, view, own));
  const linked = placeOfLink(typed, roomCode);
  const { found, isDone, hasFailed = false, at, goOn } = useChainSearch(linked === null ? typed : "");
  const pages = useFoundPages(typed);
  const [, openPage] = useExtraPage();
  const [, openInChain] = useChainPage();
  const [selection, select] = useSelection();
  function show(it: Find): void {
    if (it.type === "page") return openPage(it.view, it.page);
    if (it.type !== "validator") return openInChain(pageOf(it));
    // Selecting the selected seat would deselect it.
    if (selection?.type !== "validator" || selection.seat !== it.seat) select({ type: "validator", seat: it.seat });
  }
  const known = merged(linked === null ? atOnce : [linked]);
  // The search through the table's blocks comes last: it also finds an address in the payloads that contain it.
  const all = [...known, ...(pages ?? []), ...merged(known, found).slice(known.length)];
  return { found: all, isDone: isDone && pages !== null, hasFailed, at, goOn, show };
}

/** What the extensions find for this text; null while they search. */
function useFoundPages(text: string): readonly FoundPage[] | null {
  const parts = useParts();
  const found = useAsync(async () => {
    const pages = await Promise.all(parts.map(async ({ search }) => (await search?.(text)) ?? []));
    return { text, pages: pages.flat() };
  }, [parts, text]);
  if (!parts.some(({ search }) => search)) return [];
  return found?.text === text ? found.pages : null;
}

const pageOf = (it: Exclude<SearchResult, { type: "validator" }>): ChainPage =>
  it.type === "block" ? { type: "block", height: it.height } : { type: "transaction", id: it.id };
