/**
 * All notices of a page, the most serious first. Each says what is wrong, what still works, and what the user can
 * do. The page displays the first one.
 */

import { countOf } from "@/lib/base/format";
import { linksOf, quorumOf } from "@/lib/page/selectors/quorum";
import { isListedReader } from "@/lib/page/selectors/readers";
import { missingSeatNotice } from "@/lib/page/state/notices/missingSeat";
import { actionFor, type Notice } from "@/lib/page/state/notices/notice";
import type { PageState } from "@/lib/page/state/pageSession";
import { type LogWarning, logWarningOf } from "@/lib/trace/logWarning";
import { hasOnlyOldNews, isAtStandstill } from "@/lib/trace/phase";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import type { SeatLink } from "@/lib/trace/selectors/seatSummary";
import { isLinking } from "@/lib/trace/selectors/seatSummary";
import { describeStuck, describeWithout, revivalOutlook } from "@/lib/trace/texts/requestText";
import { isPassing } from "@/lib/trace/texts/userError";
import type { StuckView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { browserNotices } from "./browserNotices";
import { lateNotice } from "./lateNotice";
import { pendingLoss } from "./leaving";
import { modeNotices } from "./modeNotices";
import { quorumNotice } from "./quorumNotice";
import { tabsToReopen } from "./reopenNotice";

/**
 * @param inSandbox true in a sandbox, where there are no other people to invite back
 * @param paused the seats that this page can resume
 */
export const noticesOf = (state: PageState, inSandbox = false, paused: readonly number[] = []): readonly Notice[] =>
  [
    leftNotice(state),
    // They explain why a validator waits, and the notices of its mode would not.
    ...(AT_WORK.includes(state.view.mode.type) ? [unlistedNotice(state), stuckNotice(state)] : []),
    ...(state.left ? [] : modes(state).filter((notice) => !isIdle(notice))),
    errorNotice(state),
    lobbyNotice(state),
    offlineNotice(state),
    missingSeatNotice(state),
    isCutOff(state) ? null : withOwnFaults(state.view, quorumNotice(state, inSandbox, paused)),
    logNotice(state),
    ...(state.left ? [] : modes(state).filter(isIdle)),
    ...smallNotices(state),
  ]
    .filter((notice) => notice !== null)
    .filter(({ kind }) => !(ABOUT_OTHERS.includes(kind) && hasOnlyOldNews(state.view)));

/** A tab that is catching up or stands still has only old news of the other validators. */
const ABOUT_OTHERS: readonly Notice["kind"][] = ["no-quorum", "partitioned", "stuck", "listening", "late-proposer"];

const AT_WORK: readonly View["mode"]["type"][] = ["listening", "validating", "observing", "amnesiac"];

/** Validators that an injected fault cuts off seem silent or gone. The remedy is to heal the fault, not to start over. */
function withOwnFaults({ faults }: View, notice: Notice | null): Notice | null {
  if (notice === null || !faults.some(({ fault }) => fault.type === "cut" || fault.type === "loss")) return notice;
  const { kind, title, action } = notice;
  if (action === "resumeAll" || action === "reopen") return { ...notice, also: "heal" };
  return { kind, tone: "fault", title, text: "An injected fault drops messages between validators.", action: "heal" };
}

function modes(state: PageState): readonly Notice[] {
  const { view, self } = state;
  // P42: a tab has a key only as a newcomer, although a reader may want no seat.
  const isReader =
    view.mode.type === "observing" && view.mode.why === "standing-in" && isListedReader(view, self?.signingKey);
  // A validator would wait in vain for closed tabs, and the notice of the quorum can reopen them.
  if (isReader || (view.mode.type === "listening" && tabsToReopen(state).length > 0)) return [];
  // Without a quorum, no seat can change hands.
  const isFutile = ({ action }: Notice): boolean => action === "standIn" && quorumOf(state) === "missing";
  return modeNotices(view).flatMap((notice) => (notice === null || isFutile(notice) ? [] : [notice]));
}

/** The notice that a tab is only watching ranks below problems of the table. */
const isIdle = ({ kind, tone }: Notice): boolean => kind === "observing" && tone === "plain";

const leftNotice = ({ left, view }: PageState): Notice | null =>
  left
    ? {
        kind: "left",
        tone: "plain",
        title: "You have left the table",
        text: `Your links are closed, and the page shows the last known state.${view.seat === null ? "" : " Your seat stays yours in this browser."} ${pendingLoss(view) ?? ""}`.trim(),
        action: "rejoin",
      }
    : null;

/** The tab's error, unless it is outdated or another notice covers it. */
function errorNotice(state: PageState): Notice | null {
  const { trouble, view, left, lobbySeats } = state;
  if (trouble === null || left || isPassing(state)) return null;
  if (trouble.code === "no-route" && !lacksRoute(state)) return null;
  if (trouble.code === "too-few-seats" && lobbySeats.length > 1) return null;
  // The "signaling-lost" notice covers this case, and also says whether the table keeps running.
  if (trouble.code === "unreachable" && view.peers.length > 0) return null;
  return { kind: "trouble", tone: "fail", title: trouble.title, text: trouble.text, action: actionFor(trouble) };
}

/** Whether a failed attempt to connect still describes this tab. A lobby lists the connections that it lacks now. */
function lacksRoute(state: PageState): boolean {
  const { view, online } = state;
  if (view.table === null || view.peers.length > 0 || online === false || tabsToReopen(state).length > 0) return false;
  // The other tabs may not have noticed yet that the server is back.
  if (state.isServerJustBack) return false;
  // The validator that did not answer may have closed its tab. No other notice tells an observer why the relay refuses it.
  const isInDoubt = state.hasFreshLoss && (view.seat !== null || state.relayUse.error === null);
  return !isInDoubt && linksOf(state).some(isListed);
}

const isListed = (link: SeatLink): boolean => link === "reported" || link === "present";

const LOG_TITLES: Readonly<Record<LogWarning["code"], string>> = {
  "log-nearly-full": "The table's log is nearly full",
  "log-full": "The table's log is full",
  "log-stranded": "The log filled up before your transactions were final",
};

function logNotice({ view, left }: PageState): Notice | null {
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
const lobbyNotice = ({ view, left, online, room, trouble }: PageState): Notice | null =>
  view.table === null && !left && online === false && room !== null && (trouble?.code ?? "no-route") === "no-route"
    ? {
        kind: "lobby-lost",
        tone: "warn",
        title: "The server cannot be reached",
        text: "Until the server responds, no one can take a seat and the table cannot start. This tab keeps retrying.",
        action: "none",
      }
    : null;

/** Neither the server nor any peer can be reached. */
function offlineNotice(state: PageState): Notice | null {
  return isCutOff(state)
    ? {
        kind: "offline",
        tone: "warn",
        title: "Neither the server nor any validator responds",
        text: `Either this device is offline, or the server is down and there is no direct link. ${state.view.seat === null ? "The" : "Your seat and your votes are kept, and the"} tab reconnects automatically.`,
        action: "none",
      }
    : null;
}

const isCutOff = ({ view: { table, mode, peers }, left, online }: PageState): boolean =>
  !left && online === false && peers.length === 0 && (table?.n ?? 0) > 1 && mode.type !== "stopped";

/** P22: a certificate proves that the blocks exist, even if no peer serves them. */
const unservedNotice = (view: View): Notice | null =>
  view.unserved && !isAtStandstill(view)
    ? {
        kind: "behind",
        tone: "warn",
        title: `${countOf(view.behindBy, "block is", "blocks are")} missing here, and no peer is serving ${view.behindBy === 1 ? "it" : "them"}`,
        text: "The connected peers may have pruned these blocks. This tab keeps retrying.",
        action: "none",
      }
    : null;

function smallNotices(state: PageState): readonly (Notice | null)[] {
  const { view, left, online, self } = state;
  if (left) return [];
  return [
    unservedNotice(view),
    view.storageFull
      ? {
          kind: "storage-full",
          tone: "warn",
          title: "This disk is almost full",
          text: "This validator refuses new transactions to leave room for its votes. Forget old tables, or free other disk space.",
          action: "freeSpace",
        }
      : null,
    online === false && view.peers.length > 0
      ? {
          kind: "signaling-lost",
          tone: "warn",
          title: `The server is unreachable${runsWithoutServer(state) ? ", but the table keeps running" : ""}`,
          text: "Direct links do not need the server. Links through the server, and new visitors, have to wait.",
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
    relayNotice(state),
  ];
}

const runsWithoutServer = (state: PageState): boolean =>
  !isAtStandstill(state.view) && state.relayUse.sessions.length === 0 && quorumOf(state) !== "missing";

/** The lobby has enough to say. */
const relayNotice = ({ relayUse: { sessions }, view }: PageState): Notice | null =>
  sessions.length === 0 || view.table === null
    ? null
    : {
        kind: "through-server",
        tone: "plain",
        title: `${sessions.length < view.peers.length ? "Some of your links go" : "Your links go"} through the server`,
        text: "There is no direct path, so the server forwards your messages. It cannot read or forge them, but these links stop while it is down.",
        action: "dismiss",
      };

/** Notices for a tab that the table's readers do not include (P42), and for a table that is stuck (P43). */
function unlistedNotice({ unlisted, left, view }: PageState): Notice | null {
  if (unlisted === null || left) return null;
  const about = { kind: "unlisted", tone: "warn", title: "Only listed readers can follow this table" } as const;
  // P32: the key of a former validator is erased, so listing it would not last.
  if (unlisted.key === null || (view.mode.type === "observing" && view.mode.why === "replaced"))
    return {
      ...about,
      text: "This tab has no seat, and gets no new blocks. Ask for access to use a key that the validators can list or vouch for.",
      action: "askAccess",
    };
  const text = `This tab connects by itself when a validator vouches for its key, or a quorum lists it: ${unlisted.key}`;
  return { ...about, text, action: "copyKey" };
}

/** How long a round must have been overdue before the page doubts the validators that claim to be a quorum. */
const DOUBT_MS = 5_000;

/** P43: a faulty validator can hide that the table is stuck. The peers' messages serve as the clock. */
function hiddenStuck({ agenda, rounds, peers }: View): StuckView | undefined {
  const round = rounds.at(-1);
  const isOverdue = round && peers.some(({ heardAt }) => heardAt > round.enteredAt + round.deadlineMs + DOUBT_MS);
  return isOverdue || agenda.revivers.length > 0 ? agenda.weakened : undefined;
}

export function stuckNotice({ view, left }: PageState): Notice | null {
  const { table, agenda, tip } = view;
  const stuck = agenda.stuck ?? hiddenStuck(view);
  // Absent validators may only lack their links so far, and an observer links with few of them.
  const isKnown = agenda.stuck?.isCertain || (agenda.seat !== null && !isLinking(view));
  if (table === null || stuck === undefined || left || !isKnown) return null;
  const names = { validators: table.validators.map((it, seat) => ({ ...it, name: seatName(view, seat) })) };
  const doubt = agenda.stuck === null ? " If no block follows, another validator withholds its votes." : "";
  const cause = `${describeStuck(names, stuck)}.${doubt}`;
  const title = `The table ${agenda.stuck === null ? "may be" : "is"} stuck after block ${tip.height}`;
  const about = { kind: "stuck", tone: "fail", title } as const;
  const own = agenda.revivers.find(({ seat }) => seat === agenda.seat);
  if (own === undefined) {
    const [first] = agenda.revivers;
    const asked =
      first && ` ${seatName(view, first.seat)} has asked to revive it${describeWithout(table, first.without)}.`;
    const text = `${cause}${asked ?? " Its operators can revive it."}`;
    return agenda.seat === null
      ? { ...about, text, action: "none" }
      : { ...about, text, action: "revive", also: "startOver" };
  }
  const waitingFor = revivalOutlook(table, view, own.without).waitingFor.map((seat) => seatName(view, seat));
  const progress = waitingFor.length === 0 ? "All operators have." : `Waiting for ${formatList(waitingFor)}.`;
  const text = `You have asked to revive it${describeWithout(table, own.without)}. ${progress}`;
  return { ...about, tone: "warn", text, action: "requests" };
}
