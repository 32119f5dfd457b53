/** Formats a headless validator's events as human-readable lines. */

import { describeMissing, describeSeat } from "@/extras/headless/attendance";
import type { HeadlessEvent } from "@/extras/headless/events";
import type { Member } from "@/extras/headless/failedRounds";
import { unreachable } from "@/lib/base/assert";
import { countOf, formatMib } from "@/lib/base/format";
import { describeChange } from "@/lib/trace/amendments";

export function lineOf(event: HeadlessEvent): string {
  switch (event.event) {
    case "joined":
      return `joined room ${event.room}${event.seatKey === null ? " to watch" : `, seat key ${short(event.seatKey)}`}`;
    case "sealed":
      return `the table has started: network ${short(event.networkId)}`;
    case "table":
      return `${event.seat === null ? "watching" : `seat ${event.seat} of`} ${event.validators.join(", ")}`;
    case "validators":
      return setChangeLine(event);
    case "amended":
      return `the table is amended from height ${event.from}: ${event.changes.map(describeChange).join(", ")}`;
    case "revived":
      return `the table is revived at height ${event.height}, from ${countOf(event.survivors, "surviving store")}`;
    case "readiness":
      return event.reason === null ? "ready" : `not ready: ${event.detail}${describeMissing(event.missing)}`;
    case "listening":
      return `listens for peers at ${event.peers ?? "no TCP address"}${event.metrics === null ? "" : `, metrics at ${event.metrics}`}`;
    case "mode":
      if (event.votesFrom !== undefined) return `${event.mode}: votes again from height ${event.votesFrom}`;
      if (event.needed !== undefined)
        return `${event.mode}: ${event.heard} of ${event.needed} needed validators have reported their heights`;
      if (event.why === "memory-lost") return `${event.mode}: ${event.why}: ${MEMORY_LOST}`;
      return event.why === undefined ? event.mode : `${event.mode}: ${event.why}`;
    case "block": {
      const votes = event.signers === null ? "by sync" : countOf(event.signers.length, "finality vote");
      const round = event.round === null || event.round === 0 ? "" : `, round ${event.round}`;
      return `block ${event.height} ${short(event.id)}: ${countOf(event.txCount, "transaction")}, ${votes}${round}`;
    }
    case "round-failed": {
      if (event.skipped)
        return `round ${event.round} of height ${event.height} skipped: ${event.waitedFor ? describeSeat(event.waitedFor.seat, event.waitedFor.name) : "its leader"} is silent`;
      const reasons = Object.entries(event.reasons).map(([reason, seats]) => `${reason} (seats ${seats.join(", ")})`);
      const waited = event.waitedFor ? ` waiting for ${describeSeat(event.waitedFor.seat, event.waitedFor.name)}` : "";
      return `round ${event.round} of height ${event.height} failed${waited}: ${reasons.join("; ")}${describeRejected(event)}`;
    }
    case "peer-up":
      return `link to ${describeSeat(event.seat, event.validator)} is up`;
    case "peer-down":
      return `link to ${describeSeat(event.seat, event.validator)} is down: ${event.code}, ${event.detail}`;
    case "warning":
      return `warning: ${whyOf(event)}`;
    case "failed":
      return `failed: ${whyOf(event)}${event.code === "unknown-room" ? TO_WAIT : ""}`;
    case "online":
      return "the server is reachable";
    case "offline":
      return "the server cannot be reached: retrying";
    case "disk-full":
      return "the disk is almost full: this validator refuses new transactions until space is freed";
    case "disk-room":
      return "the disk has free space again";
    case "blocks-missing":
      if (event.pruned)
        return `this node lacks ${countOf(event.blocks, "older block")}, which its peers have pruned or never had; connect a peer with the full history`;
      return event.blocks === 0
        ? "all older blocks are downloaded"
        : `${countOf(event.blocks, "older block")} left to download`;
    case "history":
      return `the stored history starts at block ${event.first}`;
    case "snapshot":
      return `loading the snapshot of Ethereum block ${event.blockNumber}: ${countOf(event.pieces, "piece")} (${formatMib(event.bytes)}) received, at least ${event.missing} left`;
    case "snapshot-loaded":
      return `loaded the snapshot of Ethereum block ${event.blockNumber}`;
    case "certificates-resumed":
      return `state certificates have resumed at Ethereum block ${event.blockNumber}`;
    case "l1-restored":
      return "the Layer 1 can be read again";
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

function describeRejected({ rejected }: Extract<HeadlessEvent, { event: "round-failed" }>): string {
  if (rejected === undefined) return "";
  const proposal =
    rejected.seat === undefined ? "a proposal" : `the proposal of ${describeSeat(rejected.seat, rejected.name)}`;
  return rejected.detail === undefined
    ? `; other validators rejected ${proposal}, and their logs say why`
    : `; ${proposal} was rejected: ${rejected.detail}`;
}

function setChangeLine({ from, validators, joined, left }: Extract<HeadlessEvent, { event: "validators" }>): string {
  const named = ({ name, signingKey }: Member): string => `${name} (key ${short(signingKey)})`;
  const changes = [
    ...left.map((member) => `${named(member)} leaves seat ${member.seat}`),
    ...joined.map((member) => `${named(member)} takes seat ${member.seat}`),
  ];
  return `the validators from height ${from} are ${validators.map(({ name }) => name).join(", ")}: ${changes.join(", ")}`;
}

const TO_WAIT = ". To wait for the founders of a new table, pass --room CODE#NETWORK_ID.";

/**
 * Plain explanations of the codes that new users often see. The code and detail follow, so that they can be searched.
 */
const WORDS: Readonly<Record<string, string>> = {
  "unknown-room": "the server has no table with this code",
  "code-lost": "the server no longer remembers which table has this code: give --room the table's link",
  "room-closed": "this table has closed: start another one",
  "members-full":
    "the server has no free place in this table's room; --peer connects to a validator without the server",
  "room-full": "all seats are taken: joining as an observer",
  "room-sealed": "the table has started without this validator: joining as an observer",
  "wrong-network": "this is not the table that the link or the genesis file refers to",
  storage: "the seat's files cannot be read or written",
  "proxy-refused": "a proxy in front of the server refuses this client",
  "store-busy": "waiting until another process closes the store",
  "disk-full": "waiting for free disk space",
  "store-unreadable": "continuing without the stored data, which cannot be read",
  "seat-lost":
    "the key is missing from the seat's file, so this seat cannot be used again: see /docs/operating/data#restore-a-validator",
};

/** P17: an empty store starts in the genesis set, so a table that has grown since then also gives this reason. */
const MEMORY_LOST =
  "this key may have voted with a lost data folder, so this validator observes until its chain reaches a set of four or more validators";

function whyOf({ code, detail }: { readonly code: string; readonly detail: string }): string {
  const words = WORDS[code];
  return words === undefined ? `${code}: ${detail}` : `${words} (${code}: ${detail})`;
}

const short = (id: string): string => id.slice(0, 8);
