/** The page's texts for each failure: what happened, what still works, and one thing to do about it. */
import type { Problem } from "@/lib/network/signaling/problem";
import type { TabState, UserError, UserErrorAction } from "./state";

type Words = readonly [title: string, text: string, action: UserErrorAction];

const WORDS: Readonly<Record<string, Words>> = {
  "unknown-room": [
    "There is no table with this code",
    "A code is kept for a day after the last person has left, and comes back with anybody who was seated. Check it, or start a table of your own.",
    "home",
  ],
  "half-character": [
    "This text has half a character",
    "Perhaps an emoji was cut in two when it was copied. Delete what is left of it, and submit again.",
    "none",
  ],
  "room-closed": [
    "This table has closed",
    "It stood empty for a day. Whoever has its link and was seated can open it again; you can start another one.",
    "home",
  ],
  "room-full": [
    "All seats are taken",
    "You can watch instead: your tab checks every block by itself, it only does not vote.",
    "watch",
  ],
  "room-sealed": [
    "The seats of this table are fixed",
    "It was sealed before you came. You can watch: your tab checks every block by itself, it only does not vote.",
    "watch",
  ],
  "room-sealing": ["The table is being sealed", "In a few seconds it is clear whether a seat is left.", "retry"],
  "members-full": ["This table takes no more visitors", "Somebody has to leave first.", "retry"],
  "key-taken": ["Another tab has this key", "Two tabs must not sign with one key. Take a new seat.", "reload"],
  replaced: [
    "A newer tab speaks for your seat",
    "One seat is one tab, so this one stopped. You can watch here, and go on voting there.",
    "watch",
  ],
  "wrong-version": [
    "This page and the table speak different versions",
    "Nothing was joined. Reloading fetches the page that fits.",
    "reload",
  ],
  "wrong-network": [
    "This is not the table your link names",
    "The link carries the identity of a table, and the server introduced another one. Nothing was joined.",
    "home",
  ],
  // This page's own requests are refused with it only where a proxy changes the host that they name.
  "foreign-origin": [
    "The proxy in front of this server hides how it was reached",
    "The server cannot tell this page from another site's. Its operator lets the proxy set X-Forwarded-For, X-Forwarded-Host and X-Forwarded-Proto, and starts the server with TRUST_PROXY=1.",
    "none",
  ],
  "clock-off": [
    "The clock of this device is off",
    "Blocks carry times, so a validator needs the right one. Set the clock; the network stays as it is meanwhile.",
    "retry",
  ],
  "bad-signature": [
    "Something changes what is said between here and the others",
    "The server, or somebody on the way to it, altered a signed introduction. It was refused, and no link was made of it.",
    "retry",
  ],
  unreachable: [
    "The server cannot be reached",
    "Validators that are connected go on without it. Joining needs it; this tab keeps trying.",
    "retry",
  ],
  "rate-limited": ["Too many requests came from here", "The server asks for a moment of patience.", "retry"],
  "server-full": ["The server has as many tables as it takes", "Empty ones are cleared by themselves.", "retry"],
  "gateway-down": [
    "The way for programs does not work here",
    "This server could not open the table to programs. Without that box it starts the table at once.",
    "retry",
  ],
  misconfigured: ["The server is not set up right", "Its operator finds the reason in its log.", "retry"],
  "no-route": [
    "No way to the other validators",
    "No direct connection came about. A tab that sleeps, as on a phone that was put away, answers none; otherwise a firewall is mostly in the way, or UDP does not reach the server. Another network may help; the operator can open UDP port 3478, or name a TURN relay in ICE_SERVERS. After many reloads in a row the others wait some seconds. More attempts follow by themselves.",
    "retry",
  ],
  "no-webrtc": [
    "This browser cannot connect directly to others",
    "It has no WebRTC, or it is switched off, and validators talk to each other over it. Any current Chrome, Edge, Firefox or Safari has it. The sandbox and replays need none, and work here.",
    "sandbox",
  ],
  storage: [
    "This browser does not let the page store anything",
    "A validator writes its votes down before it sends them, so it cannot vote here. It can watch, from memory.",
    "watch",
  ],
  "disk-full": [
    "This disk is full",
    "A validator writes its votes down before it sends them. It continues by itself when the disk has room again.",
    "none",
  ],
  "store-busy": [
    "This seat's data is open elsewhere",
    "The validator continues by itself when it is closed there.",
    "none",
  ],
  "store-unreadable": [
    "Some stored data of this table cannot be read",
    "It may hold a seat, or transactions that are not final yet. This tab continues without it.",
    "none",
  ],
  "seat-lost": [
    "This seat's memory is gone",
    "Its key and its votes were deleted together, so nobody can take the seat again. You can watch.",
    "watch",
  ],
  crash: [
    "Your validator has stopped",
    "It met something that must not happen, and a validator that is not sure does not vote. The others go on.",
    "reload",
  ],
  "no-worker": [
    "Your validator did not load",
    "It is a script of its own, and this browser did not get it or may not run it. The others go on, and a seat you had is kept.",
    "reload",
  ],
  "bad-genesis": [
    "This tab did not agree to the draft of the table",
    "The others may go on without it. A clock that is off is the usual reason.",
    "retry",
  ],
  "not-started": [
    "The table has not begun",
    "Transactions are taken once all seats are filled and it is sealed.",
    "none",
  ],
  paused: ["Your validator is paused", "It takes transactions again when it is resumed.", "none"],
  left: ["This tab has left the table", "Rejoin it to submit.", "none"],
  oversize: ["That is too large for one transaction", "The table fixed a size when it was sealed.", "none"],
  "pool-full": ["Too much is waiting here already", "Wait until some of it is final, then try again.", "retry"],
  "storage-full": ["This disk is almost full", "Transactions are refused here so that votes still fit.", "none"],
  "log-full": ["The table's log is full", "It has sequenced as many transactions as its rules allow.", "none"],
  busy: ["Your validator has too much to answer", "Try again in a moment.", "retry"],
  "too-few-seats": ["Too few seats are taken", "The whitepaper's draw needs at least two.", "none"],
  "not-starter": [
    "Only who started the table, or sat down first, can begin early",
    "It begins by itself when all seats are taken.",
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
export function keptOut({ trouble, room, view }: Pick<TabState, "trouble" | "room" | "view">): UserError | null {
  const isGone = trouble !== null && GONE.includes(trouble.code);
  return view.table === null && (room === null || isGone) ? trouble : null;
}

const GONE: readonly string[] = ["unknown-room", "room-closed", "wrong-network"];

export const userErrorOfProblem = ({ code, detail }: Problem): UserError => userErrorOf(code, detail);
