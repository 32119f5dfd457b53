/**
 * Every event of the trace, declared once: the fields of each type of event, as shapes. trace.ts derives the types of
 * events from this table, and a trace file is checked with it, so a file is either refused by its line or can be drawn.
 */
import { type Bytes, isHex } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { err, type Result } from "@/lib/base/result";
import type { Certificate } from "@/lib/protocol/chain/certificate";
import type { PublicKey, Seat } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import { agenda } from "./agenda";
import type { FaultFact, HealedWhy } from "./fault";
import type { LinkDownCode, LinkStats } from "./linkFacts";
import {
  among,
  brief,
  type Fields,
  flag,
  isRecord,
  kind,
  list,
  maybe,
  moment,
  number,
  oneOf,
  orNull,
  parse,
  record,
  type Shape,
  text,
  type UnionOf,
  upTo,
  type Variants,
  whole,
} from "./shape";
import {
  activeFault,
  away,
  block,
  blockId,
  bothIds,
  halt,
  hash,
  mode,
  params,
  pastSets,
  reason,
  round,
  seat,
  standIns,
  table,
  txId,
  txStatus,
  validators,
} from "./traceParts";

export interface TraceBase {
  /** Ascending from 1, without gaps, while one worker runs. */
  readonly seq: number;
  /** Milliseconds since the Unix epoch on this tab's clock. */
  readonly at: number;
  /** The event that caused this one, if any: a message that completed a quorum, a timer that ended a round. */
  readonly causeSeq: number | null;
}
const BASE: Fields<TraceBase> = { seq: whole, at: moment, causeSeq: orNull(whole) };

interface PeerSeat {
  readonly peer: string;
  readonly seat: Seat | null;
}

const slot = { height: whole, round };
/** The simulator writes bytes as hexadecimal. */
const bytes = kind<Bytes>(
  "bytes",
  (value) => value instanceof Uint8Array || (typeof value === "string" && isHex(value, value.length / 2)),
);
const quorumOf = { ...slot, signers: list(seat), signatures: list(bytes) };
const certificate: Shape<Certificate> = oneOf<Certificate>({
  attest: { ...quorumOf, blockId },
  finality: { ...quorumOf, blockId },
  nullify: { ...quorumOf, reasons: list(reason) },
});

const ROUND_EVENTS = {
  entered: {
    ...slot,
    /** `roused`: the same round with a new clock, because the table has left idle mode (P14). */
    cause: among({
      start: true,
      restart: true,
      decided: true,
      nullified: true,
      attested: true,
      grace: true,
      roused: true,
    }),
    committer: seat,
    clearingMs: number,
    idleMs: number,
    deadlineMs: number,
  },
  /** The commitment arrived and its VRF proof was verified: it draws the proposer (P5, P6). `beta`: 64 bytes, hexadecimal. */
  drawn: { ...slot, committer: seat, proposer: seat, beta: text },
  proposed: { ...slot, proposer: seat, blockId, carriedFrom: orNull(round), txCount: whole },
  /** A vote that was counted here after its signature was verified. */
  counted: {
    ...slot,
    kind: among({ attest: true, finality: true, nullify: true }),
    seat,
    blockId: orNull(blockId),
    reason: orNull(reason),
  },
  /** The nullification certificate that follows ends the round of this silent leader early (P44). */
  skipped: { ...slot, seat },
  certified: { certificate },
  /** This validator refused a proposal. */
  refused: { ...slot, blockId, code: text, detail: text },
};

/** One message on one link. A tab sees only its own links. */
const message = {
  kind: text,
  /** The kind of the vote or certificate that it carries, or empty. */
  of: text,
  height: orNull(whole),
  round: orNull(round),
  direction: among({ in: true, out: true }),
  peer: text,
  /** Seats at both ends; null for an observer. */
  from: orNull(seat),
  to: orNull(seat),
  /** On this tab's clock for what it sent; null for what it received, because messages carry no time. */
  sentAt: orNull(moment),
  /** When it arrived at this node, which reads it at `at`: later after a pause, or under overload. Null for what it sent. */
  recvAt: orNull(moment),
  bytes: whole,
  /** True: signatures checked here. False: refused. Null: nothing to check, or sent by this tab. */
  verified: orNull(flag),
};

const CHAIN_EVENTS = {
  final: { block, synced: flag },
  behind: { by: whole },
  /** The newest blocks, proven by the certificate of the last one, while those before them are fetched (P22). */
  newest: { blocks: list(block) },
  /** Blocks are missing here and no peer serves them; peers that had nothing are asked again (P22). */
  unserved: { by: whole },
  /** Every peer that is ahead has pruned the blocks before `firstKept`, and this node cannot skip them (P22). */
  pruned: { by: whole, firstKept: whole },
  /** This node has dropped the blocks before this height (P22). */
  kept: { height: whole },
  /** Genesis version 3: the newest block that changed the validator set, which links name as their checkpoint (P34). */
  checkpoint: { height: whole, blockId },
  /** So many blocks before the newest ones are missing, which no vote depends on; `pruned` if the peers have pruned them (P22). */
  missing: { blocks: whole, pruned: maybe(flag) },
};

const POOL_EVENTS = {
  /** Own transactions that left the mempool, because the node cannot tell whether they are final (P19). */
  expired: { ids: list(txId) },
  /** Accepted transactions that the peers no longer take, because this node may not submit any more (P19). */
  unsendable: { ids: list(txId) },
  /** Transactions that entered the pool, submitted here or received. At most SUMMARY_TX_IDS_MAX ids are listed. */
  pooled: {
    count: whole,
    ids: list(txId),
    own: flag,
    /** Encoded bytes of each listed transaction; 0 if it had left the pool before it was measured. */
    sizes: list(whole),
  },
  pool: { waiting: whole, own: whole },
  /** The status of a transaction that was submitted here. `restored`: it was stored before the validator's start. */
  tx: { id: txId, status: txStatus, restored: maybe(flag) },
};

const VALIDATOR_EVENTS = {
  /** The table is known and this validator starts, or restarts, at its tip. */
  began: {
    table,
    seat: orNull(seat),
    // The height after it is a whole number too.
    tip: record({ height: upTo(Number.MAX_SAFE_INTEGER - 1), id: blockId }),
    logSize: whole,
    /** The latest final blocks in the store, newest last. */
    blocks: list(block),
  },
  /** After `began`, where the set has changed: earlier sets, and the first height that the present one decides. */
  sets: { from: whole, past: pastSets, sealedFrom: maybe(whole) },
  /** Other validators decide from height `from` on (P28). Seats are numbered anew: the own one and those of the links. */
  seated: {
    from: whole,
    seat: orNull(seat),
    validators,
    peers: list(record<PeerSeat>({ peer: text, seat: orNull(seat) })),
    /** The parameters from that height on. Present once the table has been amended (P40). */
    params: maybe(params),
    /** Present if this change is an amendment. */
    paramsBefore: maybe(params),
  },
  /** Who would take over a seat, and who is silent (P31). */
  standIns: { standIns, away },
  /** The releases, the requests or the state of a revival have changed (P41, P43). */
  agenda: { agenda },
  mode: { mode },
  storage: { full: flag },
  halted: halt,
  /** Former owners of seats signed another block of a past height, the second one: the first stays (P34). */
  disputed: { height: whole, blockIds: bothIds },
};

/** Faults injected into this validator or into a practice seat of its page. */
const FAULT_EVENTS: Variants<FaultFact> = {
  fault: activeFault,
  healed: { id: whole, seat, why: among<HealedWhy>({ asked: true, expired: true, done: true }) },
};

const peer = { peer: text, seat: orNull(seat) };
const PEER_EVENTS = {
  /** At most twice a second. */
  links: {
    links: list(
      record<LinkStats>({
        peer: kind<PeerId>("a text", (value) => typeof value === "string"),
        rttMs: orNull(number),
        bytesIn: whole,
        bytesOut: whole,
        queuedBytes: whole,
        dropped: whole,
        suspect: flag,
      }),
    ),
  },
  peerUp: { ...peer, session: text },
  peerDown: {
    ...peer,
    code: among<LinkDownCode>({
      closed: true,
      unreachable: true,
      handshake: true,
      silent: true,
      slow: true,
      overflow: true,
      replaced: true,
      fault: true,
      shutdown: true,
    }),
    detail: text,
  },
  /** A peer provably broke the protocol. */
  blamed: { ...peer, code: text, detail: text },
  /** A peer exceeded its rate limit, and what is above it waits (P23). Reported once for each flood. */
  limited: peer,
  /** Two signed values in one slot (P18). */
  accused: { ...slot, seat, signingKey: maybe(hash as Shape<PublicKey>) },
  /** No vote of this seat has arrived in this failed round, so its rounds may be skipped until `heardAgain` (P44). */
  silent: { ...slot, seat },
  heardAgain: { seat },
};

const EVENTS = {
  ...ROUND_EVENTS,
  message,
  ...CHAIN_EVENTS,
  ...POOL_EVENTS,
  ...VALIDATOR_EVENTS,
  ...FAULT_EVENTS,
  ...PEER_EVENTS,
};
export const EVENT_TYPES: readonly string[] = Object.keys(EVENTS);

export type RoundFact = UnionOf<typeof ROUND_EVENTS>;
/** An event without its number, time and cause. */
export type TraceFact =
  | Exclude<Declared, Seated | Sets | Missing | Accused | Halted | Tx>
  | (Omit<Halted, "certificates"> & { readonly certificates?: Halted["certificates"] | undefined })
  | (Omit<Accused, "signingKey"> & { readonly signingKey?: PublicKey | undefined })
  | (Omit<Tx, "restored"> & { readonly restored?: boolean | undefined })
  | (Omit<Missing, "pruned"> & { readonly pruned?: boolean | undefined })
  | (Omit<Seated, Optional> & Readonly<Partial<Record<Optional, Params>>>)
  | (Omit<Sets, "sealedFrom"> & { readonly sealedFrom?: number | undefined });
/** `UnionOf` cannot express an optional field. */
type Declared = UnionOf<typeof EVENTS>;
type Optional = "params" | "paramsBefore";
type Seated = Extract<Declared, { type: "seated" }>;
type Missing = Extract<Declared, { type: "missing" }>;
type Accused = Extract<Declared, { type: "accused" }>;
type Halted = Extract<Declared, { type: "halted" }>;
type Tx = Extract<Declared, { type: "tx" }>;
type Sets = Extract<Declared, { type: "sets" }>;
export type TraceEvent = TraceBase & TraceFact;

const FACT = oneOf<TraceFact>(EVENTS);

/** The error says what is wrong with it, of the form "got X, want Y". @param wanted the number it must have */
export function readEvent(event: unknown, wanted: number): Result<TraceEvent, string> {
  if (!isRecord(event) || typeof event.type !== "string") return err("got no event, want one with a type");
  const { seq, at, causeSeq, ...fact } = event;
  if (!Object.hasOwn(EVENTS, event.type))
    return err(`got an event of type ${event.type.slice(0, 40)}, want one of ${EVENT_TYPES.join(", ")}`);
  if (seq !== wanted) return err(`got event number ${brief(seq)}, want ${wanted}`);
  return parse<TraceEvent>(
    (_, path) => record(BASE)({ seq, at, causeSeq }, path) ?? FACT(fact, path),
    event,
    event.type,
  );
}
