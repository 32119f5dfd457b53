/** Translates the validator's notes and messages into the facts of the trace (lib/trace). */

import { toHex } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { committerOf } from "@/lib/protocol/chain/delegation";
import { roundInEra } from "@/lib/protocol/chain/era";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { BlockId, Height, Round, TxId } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import type { Validator, ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import { tipOf } from "@/lib/protocol/chain/validity";
import type { Slot } from "@/lib/protocol/chain/votes";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { BlockSummary, MessageFact, StandInView, TableView, TraceFact, ValidatorView } from "@/lib/trace/trace";
import { SUMMARY_TX_IDS_MAX } from "@/lib/trace/trace";
import type { NodeNote } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import type { ChainImage } from "@/lib/validator/records/image";
import { readable } from "@/lib/validator/storage/readable";
import type { Store } from "@/lib/validator/storage/store";

/** Returns a new object. Fields are added to it, which in Node 20 is slow on an object made by a spread. */
export function factOf(node: NodeState, note: Exclude<NodeNote, { type: "pooled" }>, wallMs: number): TraceFact {
  switch (note.type) {
    case "entered":
      return Object.assign({}, note, {
        round: roundInEra(note.round),
        committer: committerOf(node.table, note.height, note.round),
        // Stored traces have another name for this cause.
        cause: note.cause === "idleEnded" ? ("roused" as const) : note.cause,
      });
    case "drawn": {
      const beta = node.core.current.rounds.get(note.round)?.commitment?.beta;
      return Object.assign(inEra(note), { beta: beta === undefined ? "" : toHex(beta) });
    }
    case "proposed":
      return Object.assign(inEra(note), { carriedFrom: note.carriedFrom && roundInEra(note.carriedFrom) });
    case "certified":
      return { type: "certified", certificate: inEra(note.certificate) };
    case "counted":
    case "refused":
    case "silent":
    case "skipped":
    case "accused":
      return inEra(note);
    case "listening":
    case "amnesia":
      return {
        type: "mode",
        mode: { type: note.type === "listening" ? "listening" : "amnesiac", heard: note.heard, needed: note.needed },
      };
    case "voting":
      return { type: "mode", mode: { type: "validating" } };
    case "seated":
      return {
        type: "seated",
        from: note.from,
        seat: node.core.seat,
        validators: node.table.validators.map(validatorViewOf),
        peers: [...node.peers].map(([peer, { seat }]) => ({ peer, seat })),
        ...(node.table.isAmended && { params: node.table.params }),
        ...amendedFrom(node),
      };
    case "standIns":
      return {
        type: "standIns",
        standIns: standInsOf(node),
        away: note.away.map(({ seat, forMs }) => ({ seat, sinceMs: wallMs - forMs })),
      };
    case "final":
      return { type: "final", block: summaryOf(note, wallMs), synced: note.synced };
    case "newest":
      return { type: "newest", blocks: newestOf(note) };
    default:
      return Object.assign({}, note);
  }
}

/** A copy whose round is counted within its era (P43). Only the evidence of a halt keeps its rounds as they were signed. */
const inEra = <T extends { readonly round: Round }>(fact: T): T =>
  Object.assign({}, fact, { round: roundInEra(fact.round) });

const standInsOf = ({ seating, bySeat }: NodeState): readonly StandInView[] =>
  [...bySeat.asks.values()].flatMap(({ change, approvals }) => {
    if (change.type === "remove") return [];
    const { name, signingKey } = change.newcomer;
    const given = [...approvals.values()].map(({ seat, vouched }) => ({ seat, vouched }));
    const vouchedFor = seating.vouches.get(signingKey);
    const own = {
      isVouched: vouchedFor !== undefined,
      ...(vouchedFor !== undefined && { vouchedFor }),
      ...(seating.leaving?.successor === signingKey && { isSuccessor: true }),
    };
    return [{ name, signingKey, seat: change.seat, approvals: given, ...own }];
  });

/** Only an amendment keeps every seat. */
function amendedFrom({ sets, table }: NodeState): { readonly paramsBefore?: Params } {
  const { seats = [], params = table.genesis.params } = sets.at(-2) ?? {};
  const isKept =
    seats.length === table.n && seats.every((it, seat) => it.signingKey === table.validators[seat]?.signingKey);
  return isKept ? { paramsBefore: params } : {};
}

const summaryOf = (
  { tip, header, certificate, txIds }: Omit<Extract<NodeNote, { type: "final" }>, "type" | "synced" | "skipped">,
  finalAtMs: number,
): BlockSummary => ({
  height: tip.height,
  id: tip.id,
  parentId: header.parentId,
  timestampMs: tip.timestampMs,
  finalAtMs,
  proposer: header.proposer,
  proposedRound: roundInEra(header.round),
  finalRound: certificate && roundInEra(certificate.round),
  txCount: header.txCount,
  logSize: tip.logSize,
  logRoot: tip.logRoot,
  signers: certificate?.signers ?? null,
  txIds: txIds.slice(0, SUMMARY_TX_IDS_MAX),
});

const newestOf = ({ headers, certificate }: Extract<NodeNote, { type: "newest" }>): BlockSummary[] =>
  headers.map(({ blockId, header }, i) => {
    const own = i === headers.length - 1 ? certificate : null;
    return summaryOf({ tip: tipOf(header, blockId), header, certificate: own, txIds: [] }, header.timestampMs);
  });

/** The transaction IDs of a block at the current height; empty if this validator does not have them. */
export const idsOf = (node: NodeState, blockId: BlockId): readonly TxId[] =>
  node.blocks.assembly.blocks.get(blockId)?.txIds ?? [];

/**
 * P24: describes a fork by the two conflicting blocks and the seats that signed both in one round. Across rounds an honest
 * validator may sign both, because liars can complete a certificate that gives up the first round.
 */
export function haltedFact([a, b]: readonly [FinalityCertificate, FinalityCertificate]): TraceFact {
  const liars = a.round === b.round ? a.signers.filter((seat) => b.signers.includes(seat)) : [];
  const certificates = [a, b].map(({ blockId, round, signers, signatures }) => ({
    blockId,
    round,
    signers,
    signatures: signatures.map((signature) => toHex(signature)),
  }));
  return { type: "halted", height: a.height, blockIds: [a.blockId, b.blockId], liars, certificates };
}

/** A message received from a peer or sent to a peer. */
export interface Passage {
  readonly direction: "in" | "out";
  readonly peer: PeerId;
  readonly message: WireMessage;
  /** Its length on the wire. */
  readonly bytes: number;
  /** Whether it passed verification; null if it was not verified. */
  readonly verified: boolean | null;
  /** How long a received message waited here before it was read. Default: 0. */
  readonly waitedMs?: number;
}

export function messageFact(
  node: NodeState,
  { direction, peer, message, bytes, verified, waitedMs = 0 }: Passage,
  wallMs: number,
): MessageFact {
  const other = node.peers.get(peer)?.seat ?? null;
  const { of, slot } = kindOf(message);
  const isIn = direction === "in";
  return {
    type: "message",
    kind: message.type,
    of,
    height: slot?.height ?? null,
    round: slot && roundInEra(slot.round),
    direction,
    peer,
    from: isIn ? other : node.core.seat,
    to: isIn ? node.core.seat : other,
    sentAt: isIn ? null : wallMs,
    recvAt: isIn ? wallMs - Math.round(waitedMs) : null,
    bytes,
    verified,
  };
}

function kindOf(message: WireMessage): { readonly of: string; readonly slot: Pick<Slot, "height" | "round"> | null } {
  switch (message.type) {
    case "commitment":
      return { of: "commitment", slot: message.commitment };
    case "proposal":
      return { of: "propose", slot: message.bundle.proposal };
    case "vote":
      return { of: message.vote.type, slot: message.vote };
    case "certificate":
      return { of: message.certificate.type, slot: message.certificate };
    case "status":
      return { of: "", slot: message.status };
    case "evidence":
      return { of: message.evidence.first.type, slot: message.evidence.first };
    default:
      return { of: "", slot: null };
  }
}

const validatorViewOf = ({ name, signingKey }: Validator): ValidatorView => ({ name, signingKey });

/** @param sets all validator sets up to that of `table`. */
export function setsFact({ from, genesis }: ChainConfig, sets: readonly ValidatorSet[]): TraceFact {
  const past = sets.slice(0, -1).map(({ from, seats }) => ({ from, validators: seats.map(validatorViewOf) }));
  const sealing = genesis.params.sealedMax ? undefined : sets.find(({ params }) => params?.sealedMax);
  return { type: "sets", from, past, ...(sealing && { sealedFrom: sealing.from }) };
}

export const tableViewOf = ({ genesis, networkId, params, n, f, q, validators }: ChainConfig): TableView => ({
  networkId,
  roomCode: genesis.roomCode,
  name: genesis.name,
  params,
  genesisTimeMs: genesis.genesisTimeMs,
  n,
  f,
  q,
  validators: validators.map(validatorViewOf),
});

/** How many past blocks the page shows immediately after a reload. */
const HISTORY_MAX = 50;

/** The latest final blocks from the store, newest last. */
export async function historyOf(store: Store, tipHeight: Height): Promise<BlockSummary[]> {
  const summaries: BlockSummary[] = [];
  for (let height = Math.max(1, tipHeight - HISTORY_MAX + 1); height <= tipHeight; ) {
    // Skip a damaged record, so that it cannot prevent the validator from starting.
    const blocks = await readable(store, height, tipHeight - height + 1, () => undefined);
    summaries.push(...blocks.map(storedSummary));
    height = (blocks.at(-1)?.header.height ?? height) + 1;
  }
  return summaries;
}

/** Genesis version 3: where the stored history begins, and the checkpoint for links. */
export async function keptFacts(store: Store, { tip, kept, sets, unconfirmed = 0 }: ChainImage): Promise<TraceFact[]> {
  if (tip?.header.version !== 3) return [];
  const facts: TraceFact[] = kept.height > 1 ? [{ type: "kept", height: kept.height }] : [];
  // P34: without this fact, links name the tip.
  const set = sets.findLast(({ from }) => from - 1 > unconfirmed);
  // A damaged record must not prevent the validator from starting.
  const change = set && (await store.block(set.from - 1).catch(() => null));
  return change ? [...facts, { type: "checkpoint", height: change.header.height, blockId: change.blockId }] : facts;
}

function storedSummary({ header, blockId, txIds, certificate, certified }: FinalBlock): BlockSummary {
  const tip = tipOf(header, blockId);
  return summaryOf({ tip, header, certificate: certified ? certificate : null, txIds }, header.timestampMs);
}
