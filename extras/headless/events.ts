/**
 * The events of a headless validator, a flat object each: `npm run validator -- --json` prints them, one a line.
 * Without `--json` each is a sentence (extras/headless/cli/validator/lines.ts).
 */

import { isTooOld, OLDEST_PEER } from "@/lib/base/version";
import type { BlockId, Height, NetworkId, PublicKey, Round, Seat, TxId } from "@/lib/protocol/chain/ids";
import { logWarningOf } from "@/lib/trace/logWarning";
import { isOnLostBranch, lostBranchText } from "@/lib/trace/selectors/lostBranch";
import type { UserError } from "@/lib/trace/texts/userError";
import type { AgendaView, Mode, TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { Session } from "@/lib/validator/session/session";
import type { Self, TabState } from "@/lib/validator/session/state";
import { describeSeat, type Missing } from "./attendance";
import { failedRound, type Known, learn, type Member, membersOf, nothingKnown, type RoundFailed } from "./failedRounds";
import { createMilestones, type Milestone } from "./milestones";

export type HeadlessEvent =
  /** In the room; `seatKey` is null for an observer. */
  | { readonly event: "joined"; readonly room: string; readonly session: string; readonly seatKey: PublicKey | null }
  /** The validator has started; it accepts transactions from here on. */
  | { readonly event: "sealed"; readonly networkId: NetworkId }
  /** The names of the seats in order; `seat` is this validator's own. */
  | {
      readonly event: "table";
      readonly seat: Seat | null;
      readonly validators: readonly string[];
      readonly logSize: number;
    }
  /** Another validator set decides from height `from` on. `seat` is this validator's own seat in that set. */
  | {
      readonly event: "validators";
      readonly from: Height;
      readonly seat: Seat | null;
      readonly validators: readonly Member[];
      readonly joined: readonly Member[];
      /** With their former seats. */
      readonly left: readonly Member[];
    }
  | Milestone
  | {
      readonly event: "mode";
      readonly mode: Mode["type"];
      readonly why?: string;
      /** P17: how many validators have reported their heights, and how many must. */
      readonly heard?: number;
      readonly needed?: number;
      /** The height from which a recovering validator votes again. */
      readonly votesFrom?: Height | undefined;
    }
  /** The response of `/ready` has changed. `reason` is null if the validator is ready. */
  | {
      readonly event: "readiness";
      readonly reason: string | null;
      readonly detail: string;
      readonly missing: readonly Missing[];
    }
  /** The addresses for peers and for metrics; null if there is none. Only the log has this event. */
  | { readonly event: "listening"; readonly peers: string | null; readonly metrics: string | null }
  | {
      readonly event: "block";
      readonly height: Height;
      readonly id: BlockId;
      readonly round: Round | null;
      readonly proposer: Seat;
      readonly txCount: number;
      /** The size of the log after this block. */
      readonly logSize: number;
      /** The first 64. */
      readonly txIds: readonly TxId[];
      /** Seats whose finality votes were verified here; null for a block that came by sync. */
      readonly signers: readonly Seat[] | null;
    }
  | RoundFailed
  /** `validator` is the name of the validator in `seat`. */
  | {
      readonly event: "peer-up";
      readonly seat: Seat | null;
      readonly validator?: string | undefined;
      readonly peer: string;
    }
  | {
      readonly event: "peer-down";
      readonly seat: Seat | null;
      readonly validator?: string | undefined;
      readonly peer: string;
      readonly code: string;
      readonly detail: string;
    }
  | { readonly event: "warning"; readonly code: string; readonly detail: string }
  /** The validator cannot continue; only `stopped` follows. */
  | { readonly event: "failed"; readonly code: string; readonly detail: string }
  /** The signaling server is reachable, or is not; links to peers work without it. */
  | { readonly event: "online" | "offline" }
  /** The disk is almost full and new transactions are refused here, or there is room again. */
  | { readonly event: "disk-full" | "disk-room" }
  /** So many blocks before the newest ones are still to come, which no vote depends on; 0 when all are here. */
  | {
      readonly event: "blocks-missing";
      readonly blocks: number;
      /** The peers have pruned these blocks, so readiness does not wait for them. */
      readonly pruned?: true;
    }
  /** The validator has dropped or skipped the blocks before this height. */
  | { readonly event: "history"; readonly first: Height }
  /** The node is loading the certified state of this Ethereum block. `missing` counts the pieces that it knows of. */
  | ({ readonly event: "snapshot" } & Readonly<Record<"blockNumber" | "pieces" | "bytes" | "missing", number>>)
  /** `certificates-resumed` follows the warning `certificates-stalled`. */
  | { readonly event: "snapshot-loaded" | "certificates-resumed"; readonly blockNumber: number }
  /** Follows the warning `l1-unreadable`. */
  | { readonly event: "l1-restored" }
  /** A line of --stdin is durable here, or was refused. */
  | { readonly event: "accepted"; readonly id: TxId; readonly duplicate: boolean }
  | { readonly event: "refused"; readonly code: string; readonly detail: string; readonly payload: string }
  /** Accepted transactions that this validator no longer tracks. They may be final: look them up in an archive. */
  | { readonly event: "expired"; readonly ids: readonly TxId[] }
  /** Accepted transactions that this node can no longer send, because it has neither a seat nor a submitter key. */
  | { readonly event: "unsendable"; readonly ids: readonly TxId[] }
  /** The validator has made no progress for some seconds. `detail` completes the words "waiting for". */
  | {
      readonly event: "waiting";
      readonly what: "server" | "admission" | "seats" | "table" | "validators" | "executor";
      readonly detail: string;
    }
  | { readonly event: "stopped" };

/** Reports the events of a session from now on. */
export function report(session: Session, emit: (event: HeadlessEvent) => void): void {
  session.store.subscribe((state, before) => {
    for (const event of changes(state, before)) emit(event);
  });
  const milestoneOf = createMilestones();
  const releaseWarnings = createReleaseWarnings();
  const known = nothingKnown();
  let lastMode = "";
  for (const type of REPORTED)
    session.onEvent(type, (event) => {
      if (event.type === "mode") {
        // A recovering validator records its mode again for every status of a peer.
        const mode = JSON.stringify(event.mode);
        if (mode === lastMode && "heard" in event.mode) return;
        lastMode = mode;
      }
      const { table, seatedFrom } = session.store.getState().view;
      if (known.validators.length === 0 && table !== null)
        [known.validators, known.from] = [table.validators, seatedFrom];
      const told = [eventOf(event, known), milestoneOf(event, table?.params)];
      if (event.type === "agenda")
        for (const detail of releaseWarnings(event.agenda, known.validators))
          told.push({ event: "warning", code: "old-release", detail });
      learn(known, event);
      for (const each of told) if (each !== null) emit(each);
    });
}

const REPORTED = [
  "began",
  "sets",
  "seated",
  "agenda",
  "entered",
  "drawn",
  "proposed",
  "refused",
  "disputed",
  "mode",
  "final",
  "skipped",
  "certified",
  "peerUp",
  "peerDown",
  "blamed",
  "limited",
  "accused",
  "storage",
  "missing",
  "kept",
  "pruned",
  "expired",
  "unsendable",
] as const;

function changes(state: TabState, before: TabState): HeadlessEvent[] {
  const { self, room, online, trouble, networkId, record, view } = state;
  const told: HeadlessEvent[] = [];
  if (room !== null && before.room === null && self !== null)
    told.push({ event: "joined", room: state.roomCode, session: self.session, seatKey: self.signingKey });
  // If the link names the network, its id is known before the record.
  if (networkId !== null && record !== null && before.record === null) told.push({ event: "sealed", networkId });
  if (view.table !== null && before.view.table === null)
    told.push({
      event: "table",
      seat: view.seat,
      validators: view.table.validators.map(({ name }) => name),
      logSize: view.final,
    });
  if (online !== before.online && online !== null) told.push({ event: online ? "online" : "offline" });
  const log = logWarningOf(view);
  if (log !== null && log.code !== logWarningOf(before.view)?.code) told.push({ event: "warning", ...log });
  if (state.unlisted !== null && before.unlisted === null)
    told.push({ event: "warning", code: "not-reader", detail: unlistedDetail(state.unlisted.key, self?.purpose) });
  if (state.relayUse.sessions.length > 0 && before.relayUse.sessions.length === 0)
    told.push({ event: "warning", code: "through-server", detail: THROUGH_SERVER });
  if (trouble !== null && !isSame(trouble, before.trouble))
    told.push({ event: isFatal(state, trouble) ? "failed" : "warning", code: trouble.code, detail: trouble.detail });
  // From the view, so that the evidence is exported before the process ends (forkFile.ts).
  if (view.halt !== null && before.view.halt === null)
    told.push({ event: "failed", code: "halted", detail: haltDetail(view, view.halt) });
  return told;
}

function haltDetail({ table, seatedFrom }: View, halt: NonNullable<View["halt"]>): string {
  const { height, liars } = halt;
  if (isOnLostBranch(halt))
    return `${lostBranchText(height)}. To follow the table again, start with an empty data folder (a validator keeps its key file), and check the latest transactions`;
  // The signers of an older height had other seats than the current validators.
  const signers = liars.map((seat) =>
    describeSeat(seat, height >= seatedFrom ? table?.validators[seat]?.name : undefined),
  );
  const proof = signers.length === 0 ? "finalized in different rounds" : `both signed by ${signers.join(", ")}`;
  return `two final blocks at height ${height}, ${proof}`;
}

const THROUGH_SERVER =
  "a peer cannot be reached directly, so its link goes through the web server and stops while that server is down";

function unlistedDetail(key: PublicKey | null, purpose: Self["purpose"] | undefined): string {
  const remedy =
    key === null
      ? "this node has no key: start it with --key FILE, and ask the operators to add that key as a reader"
      : `ask the operators to add the key ${key} as a reader${purpose === "observer" ? "" : ", or to vouch for it"}`;
  return `the validators link only with the table's readers; ${remedy}`;
}

const isSame = (trouble: UserError, before: UserError | null): boolean =>
  trouble.code === before?.code && trouble.detail === before.detail;

/** The validator cannot work, or the room will never admit it. */
const isFatal = ({ networkId }: TabState, { code }: UserError): boolean =>
  BROKEN.includes(code) || (networkId === null && REFUSED.includes(code));

const BROKEN: readonly string[] = ["crash", "no-worker", "storage", "seat-lost"];
/** The failures by which a server refuses a node for good. */
export const REFUSED: readonly string[] = [
  "unknown-room",
  "room-closed",
  "code-lost",
  "wrong-version",
  "malformed",
  "bad-key",
  "clock-off",
];

function eventOf(event: TraceEvent, known: Known): HeadlessEvent | null {
  const nameOf = (seat: Seat | null) => (seat === null ? undefined : known.validators[seat]?.name);
  const whose = (seat: Seat | null): string => describeSeat(seat, nameOf(seat));
  switch (event.type) {
    case "seated": {
      const [before, validators] = [membersOf(known.validators), membersOf(event.validators)];
      const [joined, left] = [without(validators, before), without(before, validators)];
      // An amendment keeps the seats.
      if (joined.length + left.length === 0 && event.params !== undefined) return null;
      return { event: "validators", from: event.from, seat: event.seat, validators, joined, left };
    }
    case "mode":
      return modeEvent(event.mode);
    case "final": {
      const { height, id, finalRound, proposer, txCount, logSize, txIds, signers } = event.block;
      return { event: "block", height, id, round: finalRound, proposer, txCount, logSize, txIds, signers };
    }
    case "certified":
      return failedRound(event.certificate, known);
    case "peerUp":
      return { event: "peer-up", seat: event.seat, validator: nameOf(event.seat), peer: event.peer };
    case "peerDown":
      return {
        event: "peer-down",
        seat: event.seat,
        validator: nameOf(event.seat),
        peer: event.peer,
        code: event.code,
        detail: event.detail,
      };
    case "blamed":
      return { event: "warning", code: `blamed-${event.code}`, detail: `${whose(event.seat)}: ${event.detail}` };
    case "limited":
      return { event: "warning", code: "limited", detail: `${whose(event.seat)} exceeds its rate limit` };
    case "accused":
      return {
        event: "warning",
        code: "evidence",
        detail: `${whose(event.seat)} signed twice at height ${event.height}`,
      };
    case "storage":
      return { event: event.full ? "disk-full" : "disk-room" };
    case "pruned":
      return { event: "warning", code: "pruned", detail: prunedDetail(event.firstKept) };
    case "kept":
      return { event: "history", first: event.height };
    case "missing":
      return { event: "blocks-missing", blocks: event.blocks, ...(event.pruned && { pruned: true }) };
    case "expired":
    case "unsendable":
      return { event: event.type, ids: event.ids };
    case "disputed":
      return {
        event: "warning",
        code: "disputed",
        detail: `former validators signed another block at height ${event.height}`,
      };
    default:
      return null;
  }
}

const prunedDetail = (firstKept: Height): string =>
  `cannot catch up: every connected peer has pruned the blocks before height ${firstKept}; connect a peer that has them`;

const without = (members: readonly Member[], others: readonly Member[]): readonly Member[] =>
  members.filter(({ signingKey }) => !others.some((other) => other.signingKey === signingKey));

function modeEvent(mode: Mode): HeadlessEvent {
  if (mode.type === "stopped") return { event: "mode", mode: mode.type, why: mode.detail };
  const { type, ...more } = mode;
  return { event: "mode", mode: type, ...more };
}

// Finds the validators whose standing (P41) names a release that is too old. Their links stay, but nothing tests them.

/** The returned function gives the texts of the warnings. It warns once about each validator, whatever releases it names. */
function createReleaseWarnings(): (agenda: AgendaView, validators: Known["validators"]) => string[] {
  const warned = new Set<PublicKey>();
  return ({ releases }, validators) =>
    validators.flatMap(({ name, signingKey }, seat) => {
      const release = releases[seat] ?? "";
      if (!isTooOld(release) || warned.has(signingKey)) return [];
      warned.add(signingKey);
      return [
        `${describeSeat(seat, name)} runs release ${release}, want ${OLDEST_PEER} or later; upgrade Roundtable there`,
      ];
    });
}

export type Emit = (event: HeadlessEvent) => void;
