/** Notices for a validator that is not validating: halted, stopped, paused, listening or observing. */

import type { Notice } from "@/lib/page/state/notices/notice";
import { isOnLostBranch } from "@/lib/trace/selectors/lostBranch";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import type { Mode } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";

export function modeNotices(view: View): readonly (Notice | null)[] {
  const { mode } = view;
  switch (mode.type) {
    case "halted":
      return [haltedNotice(view)];
    case "stopped":
      // The tab's storage warning already says that the validator is waiting for disk space.
      if (mode.code === "storage-quota") return [];
      return [
        {
          kind: "stopped",
          tone: "fail",
          title: "Your validator has stopped",
          text: `It stopped voting to stay safe.${view.table?.f === 0 && view.seat !== null ? " The table cannot go on without it." : ""} Reason: ${mode.detail || mode.code}.`,
          action: "reload",
        },
      ];
    case "paused":
      return [
        {
          kind: "paused",
          tone: "warn",
          title: "Your validator is paused",
          text: "It does not process messages or vote. Its links stay open, so its peers see it as not voting.",
          action: "resume",
        },
      ];
    case "listening":
      return [
        {
          kind: "listening",
          tone: "plain",
          title: `Syncing before voting: ${mode.heard} of ${mode.needed} peers heard`,
          text: "After a restart, a validator waits for its peers' status so that it does not contradict its earlier votes.",
          action: "none",
        },
      ];
    case "amnesiac":
      return [amnesiacNotice(view, mode)];
    case "observing":
      return [observingNotice(view, mode.why)];
    default:
      return [];
  }
}

function haltedNotice(view: View): Notice {
  const { height = 0, liars: seats = [] } = view.halt ?? {};
  if (isOnLostBranch(view.halt)) return lostBranchNotice(view, height);
  const liars = seats.map((seat) => seatName(asOf(view, height), seat));
  const proof =
    liars.length === 0
      ? "More than a third of the validators are faulty, but this tab cannot prove which."
      : `These seats signed both blocks: ${formatList(liars)}.`;
  return {
    kind: "halted",
    tone: "fail",
    title: `Two final blocks at height ${view.halt?.height ?? "?"}: halted`,
    text: `${proof} Both certificates are kept as evidence, and this validator no longer votes.${view.seatedFrom > 1 ? FRESH_LINK : ""}`,
    action: "export",
  };
}

const lostBranchNotice = ({ seat, table }: View, height: number): Notice => ({
  kind: "halted",
  tone: "fail",
  title: "The table was revived without this tab's newest blocks",
  text: `Block ${height} and possibly earlier ones are no longer final, so this tab has halted. To follow the table again, close this tab, press Forget for the table on the start page, and open its link.${table?.params.evm === undefined ? "" : " Forget can keep your Ethereum accounts."}${seat === null ? "" : " Forget deletes this validator's keys, so the other operators must then give you a seat again."} Check your latest transactions afterwards.`,
  action: "export",
});

/** P34: former validators may have signed one of the two blocks, and a tab that was offline cannot tell which. */
const FRESH_LINK =
  " The validator set has changed at this table: a new invitation link from a current validator identifies the block they follow.";

/**
 * P17: with three seats or fewer, the other validators do not form a quorum, which recovery from lost votes requires.
 */
const amnesiacNotice = ({ table }: View, { heard, needed, votesFrom }: Mode & { type: "amnesiac" }): Notice =>
  table !== null && table.n <= 3
    ? {
        kind: "table-over",
        tone: "fail",
        title: "This seat lost its vote history, and the table is too small to recover it",
        text: "With three seats or fewer, the other validators cannot establish when it is safe to vote again. Start over with a new table, where the chain starts again.",
        action: "startOver",
      }
    : {
        kind: "amnesiac",
        tone: "warn",
        title: `Vote history lost: ${votesFrom === undefined ? `asking peers, ${heard} of ${needed} heard` : `voting again from block ${votesFrom}`}`,
        text: "Stored votes may be missing, so this validator only relays and syncs until it reaches a height where voting is safe.",
        action: "none",
      };

const OBSERVING: Readonly<Record<Extract<Mode, { type: "observing" }>["why"], readonly [string, string] | null>> = {
  asked: null,
  "no-seat": ["You are watching: no seat was free", "Your tab still verifies every block, but does not vote."],
  "seat-in-use": [
    "You are watching: your seat is open in another tab",
    "Only one tab can use a seat. Continue in the other tab, or use the seat here. If the other tab is asleep, close it.",
  ],
  "another-signer": [
    "You are watching: another tab signed with this seat",
    "Two tabs signing for one seat would look like equivocation, so this tab has stopped voting permanently.",
  ],
  "memory-lost": [
    "You are watching: this seat's vote history is lost",
    "With three seats or fewer, the other validators cannot establish when it is safe to vote again.",
  ],
  "standing-in": [
    "You are waiting for a seat",
    "The validators see your request, and your tab takes a seat once they approve it. Meanwhile it verifies every block.",
  ],
  replaced: [
    "Your seat has a new owner",
    "Nothing that you submitted is lost. You can close this tab, or stand in for the next validator that leaves.",
  ],
  storage: [
    "You are watching: this browser refuses to store votes",
    "A validator must store each vote before sending it, so it cannot vote without storage.",
  ],
};

/** For tables whose validator set can change, so that a seat may become free. */
const ALL_TAKEN = [
  "All seats are taken",
  "Your tab still verifies every block. If you stand in, the validators can add a seat for you.",
] as const;

/** P19: the validators may no longer take the transactions that a former validator has accepted. */
const REPLACED_WITH_REFUSED = [
  "Your seat has a new owner",
  "This tab cannot send some of the transactions that you submitted. The Pool view lists them.",
] as const;

const REMOVED_TITLE = "Your seat has been removed";

function observingNotice(
  { table, transactions, past }: View,
  why: Extract<Mode, { type: "observing" }>["why"],
): Notice | null {
  const canStandIn = table?.params.awayMs !== undefined && (why === "no-seat" || why === "replaced");
  const hasRefused = why === "replaced" && transactions.some(({ status }) => status.type === "refused");
  const words = hasRefused ? REPLACED_WITH_REFUSED : canStandIn && why === "no-seat" ? ALL_TAKEN : OBSERVING[why];
  const isRemoved = why === "replaced" && (past.at(-1)?.validators.length ?? 0) > (table?.n ?? 0);
  return words === null
    ? null
    : {
        kind: "observing",
        tone: CALM.has(why) ? "plain" : "warn",
        title: isRemoved ? REMOVED_TITLE : words[0],
        text: words[1],
        action: canStandIn ? "standIn" : (ACTIONS[why] ?? "none"),
        ...(canStandIn && { also: "chooseName" }),
      };
}

const ACTIONS: Partial<Record<keyof typeof OBSERVING, Notice["action"]>> = {
  "no-seat": "home",
  "memory-lost": "home",
  "seat-in-use": "moveSeat",
  "standing-in": "chooseName",
};

/** Reasons for observing that are not errors. */
const CALM: ReadonlySet<Extract<Mode, { type: "observing" }>["why"]> = new Set(["no-seat", "standing-in"]);
