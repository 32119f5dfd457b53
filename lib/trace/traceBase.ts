/**
 * Reads the view that a trace file begins with. Older files lack fields that were added since; they are taken from an
 * empty view. Fields that every version has written must be there, and each field must have its type.
 */
import { err, type Result } from "@/lib/base/result";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { agenda } from "./agenda";
import type { ActiveFault } from "./fault";
import { BEFORE_ALL, EMPTY_PEER } from "./reduce";
import { emptyRound } from "./reduceRounds";
import {
  among,
  brief,
  type Fields,
  flag,
  isRecord,
  list,
  maybe,
  moment,
  number,
  orNull,
  parse,
  record,
  type Shape,
  text,
  whole,
} from "./shape";
import {
  activeFault,
  away,
  block,
  bothIds,
  halt,
  hash,
  mode,
  pastSets,
  reason,
  round,
  seat,
  standIns,
  table,
  txStatus,
} from "./traceParts";
import {
  type CatchUpView,
  type CheckedView,
  EMPTY_SEAT,
  type FailedRoundView,
  type LeaderMessage,
  type PeerView,
  type PooledTxView,
  type PoolView,
  type RoundView,
  type SeatView,
  type Silence,
  type View,
  type VoteView,
} from "./view";

type Plain = Readonly<Record<string, unknown>>;

const vote: Fields<VoteView> = { seat, at: moment, blockId: maybe(hash) };
const error = orNull(record<{ code: string; detail: string }>({ code: text, detail: text }));
const silence = maybe(record<Silence>({ seat, height: whole, round }));

const ROUND: Fields<RoundView> = {
  round,
  enteredAt: moment,
  clearingMs: number,
  idleMs: number,
  deadlineMs: number,
  committer: seat,
  drawn: orNull(record<NonNullable<RoundView["drawn"]>>({ proposer: seat, beta: text, at: moment })),
  proposal: orNull(
    record<NonNullable<RoundView["proposal"]>>({
      proposer: seat,
      blockId: hash,
      carriedFrom: orNull(round),
      txCount: whole,
      at: moment,
    }),
  ),
  refused: error,
  attested: list(record<VoteView>(vote)),
  finality: list(record<VoteView>(vote)),
  nullified: list(record<RoundView["nullified"][number]>({ ...vote, reason })),
  certificates: record<RoundView["certificates"]>({ attest: flag, nullify: flag, finality: flag }),
  skipped: silence,
  unverified: maybe(list(among<LeaderMessage>({ commitment: true, proposal: true }))),
  signedTwice: maybe(list(seat)),
};

const SEAT: Fields<SeatView> = {
  committed: whole,
  proposed: whole,
  missedCommits: whole,
  missedProposals: whole,
  recent: list(among<SeatView["recent"][number]>({ signed: true, missed: true, unknown: true })),
  evidence: whole,
  blamed: error,
  votedAt: orNull(whole),
  clockOffMs: orNull(number),
  delaysMs: list(number),
  silence,
};

const PEER: Fields<PeerView> = {
  peer: text,
  seat: orNull(seat),
  session: text,
  state: among<PeerView["state"]>({ connected: true, suspect: true }),
  heardAt: moment,
  isLate: maybe(flag),
  rttMs: orNull(number),
  bytesIn: whole,
  bytesOut: whole,
  queuedBytes: whole,
};

const CATCH_UP: Fields<CatchUpView> = {
  from: whole,
  hasMissed: flag,
  activeAt: moment,
  resumedAt: maybe(moment),
  isStalled: flag,
  news: list(record<CatchUpView["news"][number]>({ peer: text, height: whole, arrivedAt: moment })),
};

/** In the lobby there is no block, and the id is empty. */
const tipId: Shape<BlockId> = (value, path) => (value === BEFORE_ALL.tip.id ? null : hash(value, path));

const VIEW = record<View>({
  seq: whole,
  at: moment,
  beganAt: orNull(moment),
  mode,
  table: orNull(table),
  seat: orNull(seat),
  past: pastSets,
  seatedFrom: whole,
  sealedFrom: maybe(whole),
  checkpoint: maybe(record<NonNullable<View["checkpoint"]>>({ height: whole, blockId: hash })),
  firstKept: maybe(whole),
  standIns,
  away,
  agenda,
  dispute: orNull(record<NonNullable<View["dispute"]>>({ height: whole, blockIds: bothIds })),
  height: whole,
  rounds: list(record<RoundView>(ROUND)),
  failed: list(record<FailedRoundView>({ ...ROUND, height: whole })),
  decided: list(record<FailedRoundView>({ ...ROUND, height: whole })),
  blocks: list(block),
  tip: record<View["tip"]>({ height: whole, id: tipId }),
  final: whole,
  pool: record<PoolView>({
    waiting: whole,
    own: whole,
    shown: list(record<PooledTxView>({ id: hash, bytes: whole, at: moment, own: flag })),
  }),
  waitingSince: orNull(moment),
  interruptedAt: moment,
  seats: list(record<SeatView>(SEAT)),
  peers: list(record<PeerView>(PEER)),
  transactions: list(
    record<View["transactions"][number]>({
      id: hash,
      status: txStatus,
      at: moment,
      finalAt: orNull(moment),
      restored: maybe(flag),
    }),
  ),
  checked: record<CheckedView>({
    votes: whole,
    draws: whole,
    certificates: whole,
    blocks: whole,
    synced: whole,
    messages: whole,
    refused: whole,
  }),
  behindBy: whole,
  newest: list(block),
  behindSince: orNull(record<NonNullable<View["behindSince"]>>({ height: whole, at: moment })),
  catchUp: maybe(record<CatchUpView>(CATCH_UP)),
  caughtUp: maybe(record<NonNullable<View["caughtUp"]>>({ from: whole, to: whole, at: moment })),
  unserved: flag,
  missing: whole,
  missingPruned: maybe(flag),
  storageFull: flag,
  faults: list(record<ActiveFault>(activeFault)),
  halt: orNull(record<NonNullable<View["halt"]>>(halt)),
});

/** Without these fields there is nothing to draw, so they are never filled in. */
const VIEW_NEEDS: readonly (keyof View)[] = ["seq", "at", "mode", "table", "seat", "height", "rounds", "blocks", "tip"];
const ROUND_NEEDS: readonly (keyof RoundView)[] = [
  "round",
  "enteredAt",
  "deadlineMs",
  "committer",
  "attested",
  "finality",
];
const SEAT_NEEDS: readonly (keyof SeatView)[] = ["committed", "proposed", "recent"];
const PEER_NEEDS: readonly (keyof PeerView)[] = ["peer", "state"];

const LISTS = {
  rounds: { empty: { ...emptyRound(0, 0) }, needs: ROUND_NEEDS },
  failed: { empty: { ...emptyRound(0, 0), height: 0 }, needs: [...ROUND_NEEDS, "height"] },
  seats: { empty: { ...EMPTY_SEAT }, needs: SEAT_NEEDS },
  peers: { empty: { ...EMPTY_PEER }, needs: PEER_NEEDS },
} as const;

/** Records whose fields are filled in one by one, because a file may lack some of them. */
const COMPLETED_RECORDS = ["pool", "checked", "certificates"] as const;

/** The error says what was found and what is wanted, with its path. */
export function readBase(value: unknown): Result<View, string> {
  if (!isRecord(value)) return err("got no base, want the view before the first event");
  const view = completed(value, { ...BEFORE_ALL }, VIEW_NEEDS, "base");
  if (typeof view === "string") return err(view);
  const lists: Record<string, unknown> = {};
  for (const [field, { empty, needs }] of Object.entries(LISTS)) {
    const items = view[field];
    // The check against VIEW reports what is no list or no record.
    if (!Array.isArray(items)) continue;
    const whole = items.map((item, i) => completed(item, empty, needs, `base.${field}.${i}`));
    const missing = whole.find((item) => typeof item === "string");
    if (missing !== undefined) return err(missing);
    lists[field] = whole;
  }
  return parse(VIEW, { ...view, ...lists }, "base");
}

/** Fills missing fields in from the empty value; returns a text if a needed one is missing. */
function completed(value: unknown, empty: Plain, needs: readonly string[], path: string): Plain | string {
  if (!isRecord(value)) return `got ${path} ${brief(value)}, want its fields`;
  const missing = needs.find((field) => value[field] === undefined);
  if (missing !== undefined) return `got no ${path}.${missing}, want what was there before the first event`;
  const whole: Record<string, unknown> = { ...empty, ...value };
  for (const field of COMPLETED_RECORDS)
    if (isRecord(empty[field]) && isRecord(whole[field])) whole[field] = { ...empty[field], ...whole[field] };
  return whole;
}
