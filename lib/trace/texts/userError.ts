/** The page's texts for each failure: what happened, what still works, and one thing to do about it. */
import type { View } from "@/lib/trace/view";

/** A failure as the page shows it: cause, what still works, one thing to do. */
export interface UserError {
  readonly code: string;
  /** The technical reason, of the form "got X, want Y". */
  readonly detail: string;
  /** What happened, as one short sentence. */
  readonly title: string;
  /** Why, and what still works. */
  readonly text: string;
  readonly action: UserErrorAction;
}

export type UserErrorAction = "retry" | "reload" | "watch" | "home" | "sandbox" | "none";

/** How far a tab has come. `room` is null until the server has told it. */
interface Joining {
  readonly trouble: UserError | null;
  readonly room: object | null;
  readonly view: View;
}

type Words = readonly [title: string, text: string, action: UserErrorAction];

const WORDS: Readonly<Record<string, Words>> = {
  "unknown-room": [
    "There is no table with this code",
    "A code expires a day after the last person leaves. The table's full link works again when a seated validator returns. Check the code, or start your own table.",
    "home",
  ],
  "code-lost": [
    "You need this table's full link",
    "The server no longer remembers which table this code belongs to, so the code could lead to a stranger's table. Ask a member for the link.",
    "home",
  ],
  "half-character": [
    "This text contains an incomplete character",
    "An emoji may have been cut in half when it was copied. Delete the rest of it and submit again.",
    "none",
  ],
  "room-closed": [
    "This table has closed",
    "It was empty for a day. A validator that had a seat can reopen it with its link, or you can start a new table.",
    "home",
  ],
  "room-full": [
    "All seats are taken",
    "You can watch instead: your tab verifies every block, but does not vote.",
    "watch",
  ],
  "room-sealed": [
    "This table started before you joined",
    "You can watch: your tab verifies every block, but does not vote.",
    "watch",
  ],
  "room-sealing": ["The table is starting", "In a few seconds you will know whether a seat is free.", "retry"],
  "members-full": ["This table has reached its visitor limit", "You can join when another visitor leaves.", "retry"],
  "key-taken": ["Another tab has this key", "Two tabs must not sign with one key. Take a new seat.", "reload"],
  replaced: [
    "Another tab or process is using your seat",
    "The other validators connect only to the one that started last. Close one of the two, because both sign with the same key.",
    "watch",
  ],
  "wrong-version": [
    "This page and the table use different versions",
    "This tab did not join. Reload to get the matching version of the page.",
    "reload",
  ],
  "wrong-network": [
    "This is not the table your link names",
    "The link identifies one table, but the server offered a different one. This tab did not join.",
    "home",
  ],
  // This page's own requests are refused with it only where a proxy changes the host that they name.
  "foreign-origin": [
    "The proxy in front of this server is misconfigured",
    "The server cannot tell this page from another site's. The operator must configure the proxy to keep the Host header, or to set X-Forwarded-Host.",
    "none",
  ],
  "clock-off": [
    "The clock of this device is off",
    "Blocks have timestamps, so a validator needs the correct time. Correct this device's clock; the table is not affected meanwhile.",
    "retry",
  ],
  "bad-signature": [
    "A message between this tab and a peer was tampered with",
    "The server, or an attacker on the network, altered a signed connection message. This tab rejected it and did not connect.",
    "retry",
  ],
  unreachable: [
    "The server cannot be reached",
    "Direct links keep working. Joining, and links through the server, have to wait. This tab keeps retrying.",
    "retry",
  ],
  "rate-limited": ["Too many requests from this address", "Wait a moment, then try again.", "retry"],
  "server-full": [
    "The server has reached its table limit",
    "Empty tables are removed automatically. Try again later.",
    "retry",
  ],
  "gateway-down": [
    "The HTTP API is not available",
    "This server could not open the table to programs. Clear “Open to programs” to start the table without it.",
    "retry",
  ],
  "no-control": [
    "This tab cannot control the devnet's validators",
    "The server does not accept the secret in this link. You can still watch. To pause validators, open the link that the devnet has printed.",
    "none",
  ],
  misconfigured: ["The server is misconfigured", "The operator can find the reason in the server log.", "retry"],
  "no-route": [
    "Cannot connect to the other validators",
    "The other tabs do not respond, directly or through the server. They may be asleep, for example on a locked phone. After many reloads in a row, peers wait a few seconds before they reconnect. This tab keeps retrying.",
    "retry",
  ],
  "no-webrtc": [
    "This browser cannot connect to the other validators",
    "WebRTC is missing or turned off in this browser, and the server's relay is not available. This tab keeps retrying. Current versions of Chrome, Edge, Firefox and Safari have WebRTC. The sandbox and replays work without it.",
    "sandbox",
  ],
  storage: [
    "This browser does not let the page store anything",
    "A validator must store its votes before sending them, so this tab cannot vote. It can still watch. If it was voting until now, reload the page.",
    "watch",
  ],
  "disk-full": [
    "This disk is full",
    "A validator must store its votes before sending them. It resumes automatically when the disk has space again.",
    "none",
  ],
  "store-busy": [
    "This seat's data is open elsewhere",
    "The validator resumes automatically once the data is closed there.",
    "none",
  ],
  "store-unreadable": [
    "Some stored data of this table cannot be read",
    "It may hold a seat, or transactions that are not final yet. This tab continues without it.",
    "none",
  ],
  "seat-lost": [
    "This seat's stored data is gone",
    "Its key and its votes were deleted, so this seat cannot be resumed. You can watch.",
    "watch",
  ],
  crash: ["Your validator has stopped", "It hit an unexpected error and stopped voting to stay safe.", "reload"],
  "no-worker": [
    "Your validator did not load",
    "This browser could not download or run the validator's script. If you had a seat, it is kept.",
    "reload",
  ],
  "bad-genesis": [
    "This tab rejected the table's proposed genesis",
    "The other validators may continue without it. The usual cause is a wrong clock.",
    "retry",
  ],
  "not-started": [
    "The table has not started",
    "Transactions are accepted once all seats are filled and the table has started.",
    "none",
  ],
  paused: ["Your validator is paused", "It accepts transactions again when you resume it.", "none"],
  left: ["This tab has left the table", "Rejoin it to submit.", "none"],
  oversize: ["That is too large for one transaction", "The table's parameter maxTxBytes is the limit.", "none"],
  "sealing-off": [
    "This table has no sealed transactions",
    "Submit without sealing, or ask the validators for an amendment.",
    "none",
  ],
  stale: [
    "This tab's newest block may be too old for sealing",
    "Nothing was sent, because the validators may have changed. Wait for a new block, or check this device's clock.",
    "retry",
  ],
  "not-loaded": [
    "This page could not load the code for sealing",
    "Nothing was submitted. Check the connection to the server, then try again.",
    "retry",
  ],
  "pool-full": ["Too many transactions are pending", "Wait until some of them are final, then try again.", "retry"],
  "storage-full": [
    "This disk is almost full",
    "This validator refuses new transactions to leave room for its votes.",
    "none",
  ],
  "log-full": [
    "The table's log is full",
    "It has reached the maximum number of transactions that its parameters allow.",
    "none",
  ],
  "not-submitter": [
    "This tab may not submit to this table",
    "The table takes transactions only from its validators and from its listed submitters.",
    "none",
  ],
  busy: ["Your validator is busy with other requests", "Try again in a moment.", "retry"],
  "too-few-seats": ["Too few seats are taken", "The whitepaper's draw needs at least two.", "none"],
  "not-starter": [
    "Only the table's creator, or the first person seated, can start early",
    "The table starts automatically when all seats are taken.",
    "none",
  ],
};

export function userErrorOf(code: string, detail: string): UserError {
  const [title, text, action] = WORDS[code] ?? ["The request was refused", `The reason given is ${code}.`, "none"];
  return { code, detail, title, text, action };
}

/**
 * The error to show instead of the lobby: this tab never joined, its room has closed, or the link names another
 * network. Null if the lobby can be shown.
 */
export function keptOut({ trouble, room, view }: Joining): UserError | null {
  if (isPassing({ trouble, room, view })) return null;
  const isGone = trouble !== null && GONE.includes(trouble.code);
  return view.table === null && (room === null || isGone) ? trouble : null;
}

/** Whether the tab gets past this refusal by itself: it joins again, as an observer if no seat is left. */
export function isPassing({ trouble, room, view }: Joining): boolean {
  if (trouble === null || view.table !== null) return false;
  return NO_SEAT_NOW.includes(trouble.code) || (room === null && trouble.code === "rate-limited");
}

const NO_SEAT_NOW: readonly string[] = ["room-full", "room-sealing", "room-sealed"];
const GONE: readonly string[] = ["unknown-room", "room-closed", "code-lost", "wrong-network"];

export const userErrorOfProblem = ({ code, detail }: Pick<UserError, "code" | "detail">): UserError =>
  userErrorOf(code, detail);

/** @param fault why the server's relay cannot be used, as `TabState.relayUse` has it */
export const describeRelayError = (error: string): string =>
  `There is no direct path so far. ${error} Another network may help.`;
