/** Formats a headless validator's events as human-readable lines. */
import { unreachable } from "@/lib/base/assert";
import { countOf } from "@/lib/base/words";
import type { HeadlessEvent } from "@/lib/validator/headless/events";

export function lineOf(event: HeadlessEvent): string {
  switch (event.event) {
    case "joined":
      return `joined room ${event.room}${event.seatKey === null ? " to watch" : `, seat key ${short(event.seatKey)}`}`;
    case "sealed":
      return `the table is sealed: network ${short(event.networkId)}`;
    case "table":
      return `${event.seat === null ? "watching" : `seat ${event.seat} of`} ${event.validators.join(", ")}`;
    case "mode":
      if (event.why === "memory-lost") return `${event.mode}: ${event.why}: ${MEMORY_LOST}`;
      return event.why === undefined ? event.mode : `${event.mode}: ${event.why}`;
    case "block": {
      const votes = event.signers === null ? "by sync" : countOf(event.signers.length, "finality vote");
      const round = event.round === null || event.round === 0 ? "" : `, round ${event.round}`;
      return `block ${event.height} ${short(event.id)}: ${countOf(event.txCount, "transaction")}, ${votes}${round}`;
    }
    case "round-failed": {
      const reasons = Object.entries(event.reasons).map(([reason, seats]) => `${reason} (seats ${seats.join(", ")})`);
      return `round ${event.round} of height ${event.height} failed: ${reasons.join("; ")}`;
    }
    case "peer-up":
      return `link to ${whose(event.seat)} is up`;
    case "peer-down":
      return `link to ${whose(event.seat)} is down: ${event.code}, ${event.detail}`;
    case "warning":
      return `warning: ${whyOf(event)}`;
    case "failed":
      return `failed: ${whyOf(event)}`;
    case "online":
      return "the server is reachable";
    case "offline":
      return "the server cannot be reached: retrying";
    case "disk-full":
      return "the disk is almost full: this validator refuses new transactions until space is freed";
    case "disk-room":
      return "the disk has free space again";
    case "blocks-missing":
      return event.blocks === 0
        ? "all older blocks are downloaded"
        : `${countOf(event.blocks, "older block")} left to download`;
    case "history":
      return `the stored history starts at block ${event.first}`;
    case "accepted":
      return `accepted ${short(event.id)}${event.duplicate ? " (duplicate)" : ""}`;
    case "refused":
      return `refused ${JSON.stringify(event.payload)}: ${event.code}: ${event.detail}`;
    case "expired":
      return `${countOf(event.ids.length, "accepted transaction")} expired; look up in an archive: ${event.ids.join(" ")}`;
    case "unsendable":
      return `this node may no longer submit; unless they become final, submit these transactions elsewhere: ${event.ids.join(" ")}`;
    case "waiting":
      return `waiting for ${event.detail}`;
    case "stopped":
      return "stopped";
    default:
      return unreachable(event);
  }
}

/**
 * Plain explanations of the codes that new users often see. The code and detail follow, so that they can be searched.
 */
const WORDS: Readonly<Record<string, string>> = {
  "unknown-room": "the server has no table with this code",
  "room-closed": "this table has closed: start another one",
  "room-full": "all seats are taken: joining as an observer",
  "room-sealed": "the table has started without this validator: joining as an observer",
  "wrong-network": "this is not the table that the link or the genesis file refers to",
  storage: "the seat's files cannot be read or written",
  "proxy-refused": "a proxy in front of the server refuses this client",
  "store-busy": "waiting until another process closes the store",
  "disk-full": "waiting for free disk space",
  "store-unreadable": "continuing without the stored data, which cannot be read",
  "seat-lost":
    "the key is missing from the seat's file, so this seat cannot be used again: choose another folder with --data",
};

/** P17: an empty store starts in the genesis set, so a table that has grown since then also gives this reason. */
const MEMORY_LOST =
  "this key may have voted with a lost data folder, and a table of three or fewer seats cannot recover from that. If the table has four or more seats by now, restart this validator after it has caught up";

function whyOf({ code, detail }: { readonly code: string; readonly detail: string }): string {
  const words = WORDS[code];
  return words === undefined ? `${code}: ${detail}` : `${words} (${code}: ${detail})`;
}

const short = (id: string): string => id.slice(0, 8);
const whose = (seat: number | null): string => (seat === null ? "an observer" : `seat ${seat}`);
