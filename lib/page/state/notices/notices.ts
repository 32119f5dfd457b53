/**
 * All notices of a page, the most serious first. Each says what is wrong, what still works, and at most one thing to
 * do. The page displays the first one.
 */

import { countOf } from "@/lib/base/words";
import { aboutWords, catchUpLeftMs } from "@/lib/page/selectors/catchUp";
import { nameParts } from "@/lib/page/selectors/names";
import { isListedReader } from "@/lib/page/selectors/readers";
import { listWords, seatName } from "@/lib/page/selectors/rounds";
import { isHere, isShort, linkOf, onlineOf, type SeatLink } from "@/lib/page/selectors/seatSummary";
import { type LogWarning, logWarningOf } from "@/lib/trace/logWarning";
import { BEHIND_MIN } from "@/lib/trace/phase";
import type { View } from "@/lib/trace/view";
import type { TabState } from "@/lib/validator/session/state";
import { browserNotices } from "./browserNotices";
import { lateNotice } from "./lateNotice";
import { pendingLoss } from "./leaving";
import { modeNotices } from "./modeNotices";
import type { Notice } from "./notice";
import { stuckNotice, unlistedNotice } from "./tableNotices";

/** @param inSandbox true in a sandbox, where there are no other people to invite back */
export const noticesOf = (state: TabState, inSandbox = false): readonly Notice[] =>
  [
    leftNotice(state),
    // They explain why a validator waits, and the notices of its mode would not.
    ...(AT_WORK.includes(state.view.mode.type) ? [unlistedNotice(state), stuckNotice(state)] : []),
    ...(state.left ? [] : modes(state).filter((notice) => !isIdle(notice))),
    errorNotice(state),
    lobbyNotice(state),
    offlineNotice(state),
    quorumNotice(state, inSandbox),
    logNotice(state),
    ...(state.left ? [] : modes(state).filter(isIdle)),
    ...smallNotices(state),
  ].filter((notice) => notice !== null);

const AT_WORK: readonly View["mode"]["type"][] = ["listening", "validating", "observing", "amnesiac"];

function modes({ view, self }: TabState): readonly Notice[] {
  // P42: a tab has a key only as a newcomer, although a reader may want no seat.
  const isReader =
    view.mode.type === "observing" && view.mode.why === "standing-in" && isListedReader(view, self?.signingKey);
  return isReader ? [] : modeNotices(view).filter((notice) => notice !== null);
}

/** The notice that a tab is only watching ranks below problems of the table. */
const isIdle = ({ kind, tone }: Notice): boolean => kind === "observing" && tone === "plain";

const leftNotice = ({ left, view }: TabState): Notice | null =>
  left
    ? {
        kind: "left",
        tone: "plain",
        title: "You have left the table",
        text: `Your links are closed, and the page shows the last known state. Your seat stays yours in this browser. ${pendingLoss(view) ?? ""}`.trim(),
        action: "rejoin",
      }
    : null;

/**
 * The tab's error, unless it is outdated or another notice covers it. "no-route" is outdated once a link is up, and the
 * lobby lists missing connections itself.
 */
function errorNotice({ trouble, view, left, online, linkage }: TabState): Notice | null {
  if (trouble === null || left) return null;
  const isToldByName = view.table === null && (linkage?.unlinked.length ?? 0) > 0;
  if (trouble.code === "no-route" && (view.peers.length > 0 || online === false || isToldByName)) return null;
  // The "signaling-lost" notice covers this case, and also says that the table keeps running.
  if (trouble.code === "unreachable" && view.peers.length > 0) return null;
  const { title, text, action } = trouble;
  return { kind: "trouble", tone: "fail", title, text, action };
}

const LOG_TITLES: Readonly<Record<LogWarning["code"], string>> = {
  "log-nearly-full": "The table's log is nearly full",
  "log-full": "The table's log is full",
  "log-stranded": "The log filled up before your transactions were final",
};

function logNotice({ view, left }: TabState): Notice | null {
  const warning = left ? null : logWarningOf(view);
  if (warning === null) return null;
  const { code, detail } = warning;
  return {
    kind: code,
    tone: code === "log-stranded" ? "fail" : "warn",
    title: LOG_TITLES[code],
    text: detail,
    action: "dismiss",
  };
}

/** Before the table starts only the server knows the table. */
const lobbyNotice = ({ view, left, online, room, trouble }: TabState): Notice | null =>
  view.table === null && !left && online === false && room !== null && (trouble?.code ?? "no-route") === "no-route"
    ? {
        kind: "lobby-lost",
        tone: "warn",
        title: "The server cannot be reached",
        text: "Until the server responds, no one can take a seat and the table cannot start. This tab keeps its seat and keeps retrying.",
        action: "none",
      }
    : null;

/** Neither the server nor any peer can be reached, so this tab itself is offline. */
function offlineNotice(state: TabState): Notice | null {
  return isCutOff(state)
    ? {
        kind: "offline",
        tone: "warn",
        title: "This tab is offline",
        text: "Neither the server nor any validator responds. Check this device's network. Your seat and your votes are kept, and the tab reconnects automatically.",
        action: "none",
      }
    : null;
}

const isCutOff = ({ view: { table, mode, peers }, left, online }: TabState): boolean =>
  !left && online === false && peers.length === 0 && (table?.n ?? 0) > 1 && mode.type !== "stopped";

/** If the server still sees seats that this tab has no link to, the cause is a partition and not offline validators. */
function quorumNotice(state: TabState, inSandbox: boolean): Notice | null {
  const { view, left, members, online } = state;
  const { table, mode } = view;
  if (
    table === null ||
    left ||
    isCutOff(state) ||
    mode.type === "paused" ||
    mode.type === "stopped" ||
    mode.type === "halted"
  )
    return null;
  const links = Array.from({ length: table.n }, (_, seat) => linkOf(view, seat, { members, online }));
  if (!isShort(links, table.q)) return null;
  const unlinked = links.flatMap((link, seat) => (link === "reported" ? [seatName(view, seat)] : []));
  if (unlinked.length > 0)
    return {
      kind: "partitioned",
      tone: "fault",
      title: `No connection to ${listWords(unlinked)}: ${links.filter(isHere).length} of ${table.n} connected, ${table.q} needed`,
      text: `The server can reach ${unlinked.length === 1 ? "that validator" : "them"}, so the likely cause is a firewall or a network change. This tab keeps retrying, and no final data is lost. ${RELAY_WORDS}`,
      action: "links",
    };
  const title = `${onlineOf(links, view)} online, ${table.q} needed: rounds will fail`;
  if (!inSandbox && needsPractice(table, links))
    return { kind: "no-quorum", tone: "warn", title, text: practiceWords(view, links), action: "home" };
  return {
    kind: "no-quorum",
    tone: "warn",
    title,
    text: [...silentWords(view, links), WAITING_WORDS, inSandbox ? SANDBOX_WORDS : returnWords(view, links)].join(" "),
    action: inSandbox ? "none" : "share",
  };
}

type ChainTable = NonNullable<View["table"]>;

const practises = (table: ChainTable, seat: number): boolean =>
  nameParts(table.validators[seat]?.name ?? "").isPractice;

/**
 * True if a quorum is impossible without the offline practice validators. Their keys were lost when their page closed.
 */
const needsPractice = (table: ChainTable, links: readonly SeatLink[]): boolean =>
  links.filter((link, seat) => link !== "away" || !practises(table, seat)).length < table.q;

function practiceWords(view: View, links: readonly SeatLink[]): string {
  const gone = links.flatMap((link, seat) =>
    link === "away" && view.table !== null && practises(view.table, seat) ? [seatName(view, seat)] : [],
  );
  const ended =
    gone.length === 1
      ? "was a practice validator and stopped when its"
      : "were practice validators and stopped when their";
  return `${listWords(gone)} ${ended} page was closed or reloaded. You can still read the final blocks here. To continue, start a new table.`;
}

const RELAY_WORDS = "If this persists, try another network, or ask the operator to set a TURN relay in ICE_SERVERS.";
const WAITING_WORDS = "Nothing is lost: transactions stay in the mempool until there is a quorum again.";
const SANDBOX_WORDS = "The other validators return when the clock runs, or when you heal their faults.";

/**
 * The remaining validators cannot decide without a quorum, because the absent ones may still be running elsewhere
 * (P31).
 */
function returnWords(view: View, links: readonly SeatLink[]): string {
  const absent = links.flatMap((link, seat) => (link === "away" ? [seatName(view, seat)] : []));
  return absent.length === 0
    ? "Ask the other validators to come back."
    : `${listWords(absent, "or")} must come back: opening this link in the same browser as before restores the seat.`;
}

/** A paused validator keeps its links. */
function silentWords(view: View, links: readonly SeatLink[]): readonly string[] {
  const silent = links.flatMap((link, seat) => (link === "suspect" ? [seatName(view, seat)] : []));
  if (silent.length === 0) return [];
  return [
    `${listWords(silent)} ${silent.length === 1 ? "is" : "are"} connected but not responding: paused, asleep or gone.`,
  ];
}

/** P22: a certificate proves that the blocks exist, even if no peer serves them. */
function behindNotice(view: View): Notice | null {
  const { behindBy, unserved, tip } = view;
  if (unserved)
    return {
      kind: "behind",
      tone: "warn",
      title: `${countOf(behindBy, "block is", "blocks are")} missing here, and no peer is serving ${behindBy === 1 ? "it" : "them"}`,
      text: "The connected peers have pruned these blocks or sent invalid ones. This tab keeps retrying.",
      action: "none",
    };
  if (behindBy < BEHIND_MIN) return null;
  const leftMs = catchUpLeftMs(view);
  return {
    kind: "behind",
    tone: "plain",
    title: `Catching up: ${countOf(behindBy, "block")} behind${leftMs === null ? "" : `, ${aboutWords(leftMs)} left`}`,
    text: `${tip.height} of ${countOf(tip.height + behindBy, "block")} downloaded. Blocks are fetched from several validators and verified before use.`,
    action: "none",
  };
}

function smallNotices(state: TabState): readonly (Notice | null)[] {
  const { view, left, online, self } = state;
  if (left) return [];
  return [
    behindNotice(view),
    view.storageFull
      ? {
          kind: "storage-full",
          tone: "warn",
          title: "This disk is almost full",
          text: "This validator refuses new transactions to leave room for its votes. Free some disk space.",
          action: "none",
        }
      : null,
    online === false && view.peers.length > 0
      ? {
          kind: "signaling-lost",
          tone: "warn",
          title: "The server is unreachable, but the table keeps running",
          text: "Validators talk to each other directly. Only new visitors have to wait.",
          action: "none",
        }
      : null,
    self !== null && !self.durable
      ? {
          kind: "not-durable",
          tone: "plain",
          title: "Nothing from this visit is saved",
          text: "This browser does not let the page store data, so a reload starts from scratch.",
          action: "none",
        }
      : null,
    lateNotice(view),
    ...browserNotices(state),
  ];
}
