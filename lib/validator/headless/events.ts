/**
 * The events of a headless validator, a flat object each: `npm run validator -- --json` prints them, one a line.
 * Without `--json` each is a sentence (lib/cli/validator/lines.ts).
 */

import type { BlockId, Height, NetworkId, PublicKey, Round, Seat, TxId } from "@/lib/protocol/chain/ids";
import { NULLIFY_REASONS } from "@/lib/protocol/chain/votes";
import { logWarningOf } from "@/lib/trace/logWarning";
import type { Mode, TraceEvent } from "@/lib/trace/trace";
import type { Session } from "@/lib/validator/session/session";
import type { TabState, UserError } from "@/lib/validator/session/state";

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
  | { readonly event: "mode"; readonly mode: Mode["type"]; readonly why?: string }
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
  | {
      readonly event: "round-failed";
      readonly height: Height;
      readonly round: Round;
      readonly reasons: Readonly<Record<string, Seat[]>>;
    }
  | { readonly event: "peer-up"; readonly seat: Seat | null; readonly peer: string }
  | {
      readonly event: "peer-down";
      readonly seat: Seat | null;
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
  | { readonly event: "blocks-missing"; readonly blocks: number }
  /** The validator has dropped or skipped the blocks before this height. */
  | { readonly event: "history"; readonly first: Height }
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
      readonly what: "server" | "admission" | "seats" | "table" | "validators";
      readonly detail: string;
    }
  | { readonly event: "stopped" };

/** Reports the events of a session from now on. */
export function report(session: Session, tell: (event: HeadlessEvent) => void): void {
  session.store.subscribe((state, before) => {
    for (const event of changes(state, before)) tell(event);
  });
  for (const type of REPORTED)
    session.onEvent(type, (event) => {
      const told = eventOf(event);
      if (told !== null) tell(told);
    });
}

const REPORTED = [
  "mode",
  "final",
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
  "halted",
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
  if (trouble !== null && !isSame(trouble, before.trouble))
    told.push({ event: isFatal(state, trouble) ? "failed" : "warning", code: trouble.code, detail: trouble.detail });
  return told;
}

const isSame = (trouble: UserError, before: UserError | null): boolean =>
  trouble.code === before?.code && trouble.detail === before.detail;

/** The validator cannot work, or the room will never admit it. */
const isFatal = ({ networkId }: TabState, { code }: UserError): boolean =>
  BROKEN.includes(code) || (networkId === null && REFUSED.includes(code));

const BROKEN: readonly string[] = ["crash", "no-worker", "storage", "seat-lost"];
const REFUSED: readonly string[] = [
  "unknown-room",
  "room-closed",
  "wrong-version",
  "malformed",
  "bad-key",
  "clock-off",
];

function eventOf(event: TraceEvent): HeadlessEvent | null {
  switch (event.type) {
    case "mode":
      return modeEvent(event.mode);
    case "final": {
      const { height, id, finalRound, proposer, txCount, logSize, txIds, signers } = event.block;
      return { event: "block", height, id, round: finalRound, proposer, txCount, logSize, txIds, signers };
    }
    case "certified":
      return failedRound(event.certificate);
    case "peerUp":
      return { event: "peer-up", seat: event.seat, peer: event.peer };
    case "peerDown":
      return { event: "peer-down", seat: event.seat, peer: event.peer, code: event.code, detail: event.detail };
    case "blamed":
      return { event: "warning", code: `blamed-${event.code}`, detail: `${whose(event.seat)}: ${event.detail}` };
    case "limited":
      return { event: "warning", code: "limited", detail: `${whose(event.seat)} exceeds its rate limit` };
    case "accused":
      return {
        event: "warning",
        code: "evidence",
        detail: `seat ${event.seat} signed twice at height ${event.height}`,
      };
    case "storage":
      return { event: event.full ? "disk-full" : "disk-room" };
    case "pruned":
      return { event: "warning", code: "pruned", detail: prunedDetail(event.firstKept) };
    case "kept":
      return { event: "history", first: event.height };
    case "missing":
      return { event: "blocks-missing", blocks: event.blocks };
    case "expired":
    case "unsendable":
      return { event: event.type, ids: event.ids };
    case "halted":
      return { event: "failed", code: "halted", detail: `two final blocks at height ${event.height}` };
    default:
      return null;
  }
}

const prunedDetail = (firstKept: Height): string =>
  `cannot catch up: every connected peer has pruned the blocks before height ${firstKept}; connect a peer that has them`;

const whose = (seat: Seat | null): string => (seat === null ? "an observer" : `seat ${seat}`);

function modeEvent(mode: Mode): HeadlessEvent {
  const why = mode.type === "observing" ? mode.why : mode.type === "stopped" ? mode.detail : undefined;
  return { event: "mode", mode: mode.type, ...(why === undefined ? {} : { why }) };
}

function failedRound(certificate: Extract<TraceEvent, { type: "certified" }>["certificate"]): HeadlessEvent | null {
  if (certificate.type !== "nullify") return null;
  const { height, round, signers } = certificate;
  const reasons: Record<string, Seat[]> = {};
  for (const [i, seat] of signers.entries()) {
    const reason = certificate.reasons[i];
    const word = reason === undefined ? "unknown" : NULLIFY_REASONS[reason];
    reasons[word] = [...(reasons[word] ?? []), seat];
  }
  return { event: "round-failed", height, round, reasons };
}
