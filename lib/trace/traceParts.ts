/**
 * Parts that the events of a trace and the view share: seats, blocks, the table. Each has a type, for its readers, and a
 * shape, by which a trace file is checked; a field that one of the two lacks is a type error.
 */

import { countOf } from "@/lib/base/format";
import {
  type CarriedFrom,
  type EvmParams,
  type EvmRules,
  type FundedAccount,
  isEvmAddress,
  type L1Params,
} from "@/lib/protocol/chain/evmParams";
import type { Genesis } from "@/lib/protocol/chain/genesis";
import type { BlockId, Height, LogRoot, NetworkId, PublicKey, Round, Seat, TxId } from "@/lib/protocol/chain/ids";
import { mapParams, type Params, validateParams } from "@/lib/protocol/chain/params";
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";
import type { VouchScope } from "@/lib/protocol/chain/seatChange";
import { SEATS_MAX, type Validator } from "@/lib/protocol/chain/validatorSet";
import { NULLIFY_REASONS, type NullifyReason } from "@/lib/protocol/chain/votes";
import type { ActiveFault, Fault, Lie, Withheld } from "./fault";
import {
  among,
  and,
  type Fields,
  flag,
  kind,
  list,
  maybe,
  moment,
  number,
  oneOf,
  orNull,
  record,
  type Shape,
  text,
  upTo,
  whole,
} from "./shape";

export const seat = upTo(SEATS_MAX - 1);
/** Signed as 32 bits. */
export const round = upTo(2 ** 32 - 1);
const slot = { height: whole, round };
const HASH = /^[0-9a-f]{64}$/;
const hashOf = <T>(): Shape<T> =>
  kind<T>("32 bytes, hexadecimal", (value) => typeof value === "string" && HASH.test(value));
export const hash: Shape<BlockId & TxId & NetworkId & LogRoot & PublicKey> = hashOf();
export const reason = kind<NullifyReason>(
  "a reason from 1 to 6",
  (value) => typeof value === "number" && Object.hasOwn(NULLIFY_REASONS, value),
);
export const blockId = hashOf<BlockId>();
export const txId = hashOf<TxId>();

const evm = record<EvmParams>({
  namespace: whole,
  fork: among<EvmParams["fork"]>({ osaka: true }),
  gasLimit: whole,
  blockSeconds: kind<0 | 1>("0 or 1", (value) => value === 0 || value === 1),
  faucet: flag,
  accounts: list(
    record<FundedAccount>({ address: kind<FundedAccount["address"]>("an address", isEvmAddress), balance: text }),
  ),
  rules: maybe(
    record<EvmRules>({
      chainId: whole,
      workPerSecond: whole,
      idleSeconds: whole,
      keyless: flag,
      development: flag,
      alloc: maybe(list(text)),
    }),
  ),
  carriedFrom: maybe(
    record<CarriedFrom>({
      ...{ networkId: text, height: whole, logRoot: text },
      ...{ blockNumber: whole, blockHash: text, stateRoot: text, remainderHash: text },
    }),
  ),
  l1: maybe(
    record<L1Params>({ chainId: whole, deadlineSeconds: whole, portal: maybe(kind<2>("2", (value) => value === 2)) }),
  ),
});

export const params: Shape<Params> = record<Params>(
  mapParams((spec) => {
    const shape: Shape<unknown> =
      spec.type === "choice"
        ? among(Object.fromEntries(spec.choices.map((choice) => [choice, true])))
        : { integer: whole, keys: list(hash), evm }[spec.type];
    return spec.isOptional ? maybe(shape) : shape;
  }) as Fields<Params>,
);

export const genesis: Shape<Genesis> = record<Genesis>({
  version: whole,
  roomCode: text,
  name: text,
  params,
  genesisTimeMs: moment,
  validators: list(record<Validator>({ signingKey: hash, vrfKey: hash, name: text })),
});

/** The table as the page shows it: the genesis without what only signatures need. */
export interface TableView {
  readonly networkId: NetworkId;
  readonly roomCode: string;
  readonly name: string;
  readonly params: Params;
  readonly genesisTimeMs: number;
  readonly n: number;
  readonly f: number;
  readonly q: number;
  readonly validators: readonly ValidatorView[];
}
/** A validator as the page shows it. */
export interface ValidatorView {
  readonly name: string;
  readonly signingKey: PublicKey;
}
export const validators = list(record<ValidatorView>({ name: text, signingKey: hash }));

/** Validators of an earlier set, and the first height that they decided. */
export interface PastSetView {
  readonly from: Height;
  readonly validators: readonly ValidatorView[];
}
export const pastSets = list(record<PastSetView>({ from: whole, validators }));

export const table: Shape<TableView> = and(
  record<TableView>({
    networkId: hash,
    roomCode: text,
    name: text,
    params,
    genesisTimeMs: moment,
    n: upTo(SEATS_MAX),
    f: whole,
    q: whole,
    validators,
  }),
  validateTable,
);

/** P2: f and q follow from the number of seats. */
function validateTable({ n, f, q, validators, params }: TableView): string | undefined {
  if (n < 1 || n !== validators.length)
    return `got ${countOf(n, "seat")} and ${countOf(validators.length, "validator")}, want as many of both`;
  if (f !== faultyMax(n) || q !== quorum(n))
    return `got f ${f} and q ${q}, want ${faultyMax(n)} and ${quorum(n)} of ${n}`;
  return validateParams(params, n);
}

/** Somebody who would take over a seat, as far as it is known here (P31). */
export interface StandInView extends ValidatorView {
  /** The seat that it asks for at present. */
  readonly seat: Seat;
  readonly approvals: readonly { readonly seat: Seat; readonly vouched: boolean }[];
  /** A person gave their word for it on this page. */
  readonly isVouched: boolean;
  /** The scope of that vouch. */
  readonly vouchedFor?: VouchScope | undefined;
  /** True if this validator is handing its seat to this newcomer. */
  readonly isSuccessor?: boolean | undefined;
}
export const vouchScope: Shape<VouchScope> = (value, path) =>
  value === "handover" || value === "any" ? null : whole(value, path);
export const standIns = list(
  record<StandInView>({
    name: text,
    signingKey: hash,
    seat,
    approvals: list(record<StandInView["approvals"][number]>({ seat, vouched: flag })),
    isVouched: flag,
    vouchedFor: maybe(vouchScope),
    isSuccessor: maybe(flag),
  }),
);

/** A validator that nobody has heard for a while although blocks were decided. */
export interface AwayView {
  readonly seat: Seat;
  readonly sinceMs: number;
}
export const away = list(record<AwayView>({ seat, sinceMs: moment }));

/** A final block, without its transactions' bodies. */
export interface BlockSummary {
  readonly height: Height;
  readonly id: BlockId;
  readonly parentId: BlockId;
  readonly timestampMs: number;
  readonly finalAtMs: number;
  readonly proposer: Seat;
  /** The rounds in which it was first proposed and became final. */
  readonly proposedRound: Round;
  readonly finalRound: Round | null;
  readonly txCount: number;
  readonly logSize: number;
  readonly logRoot: LogRoot;
  /** Whose finality votes this tab verified; null for a block that is final by descent (P22). */
  readonly signers: readonly Seat[] | null;
  /** At most SUMMARY_TX_IDS_MAX ids. */
  readonly txIds: readonly TxId[];
}
export const block: Shape<BlockSummary> = record<BlockSummary>({
  height: whole,
  id: hash,
  parentId: hash,
  timestampMs: moment,
  finalAtMs: moment,
  proposer: seat,
  proposedRound: round,
  finalRound: orNull(round),
  txCount: whole,
  logSize: whole,
  logRoot: hash,
  signers: orNull(list(seat)),
  txIds: list(hash),
});

/** What this validator is doing. */
export type Mode =
  /** In the lobby: the table has not started. */
  | { readonly type: "waiting" }
  /** Restarted; hears the others' positions before it votes (P17). */
  | { readonly type: "listening"; readonly heard: number; readonly needed: number }
  | { readonly type: "validating" }
  | { readonly type: "observing"; readonly why: ObserverReason }
  /** Own votes may be missing: relays and syncs until a safe height, which is `votesFrom` once it is known (P17). */
  | {
      readonly type: "amnesiac";
      readonly heard: number;
      readonly needed: number;
      readonly votesFrom?: Height | undefined;
    }
  | { readonly type: "paused" }
  | { readonly type: "halted" }
  | { readonly type: "stopped"; readonly code: string; readonly detail: string };
export type ObserverReason =
  | "asked"
  | "no-seat"
  | "seat-in-use"
  | "another-signer"
  | "memory-lost"
  | "storage"
  /** It would take over the seat of whoever leaves (P31). */
  | "standing-in"
  /** Its seat was given to somebody else (P32). */
  | "replaced";

const waits = { heard: whole, needed: whole };
export const mode: Shape<Mode> = oneOf<Mode>({
  waiting: {},
  listening: waits,
  validating: {},
  observing: {
    why: among<ObserverReason>({
      asked: true,
      "no-seat": true,
      "seat-in-use": true,
      "another-signer": true,
      "memory-lost": true,
      storage: true,
      "standing-in": true,
      replaced: true,
    }),
  },
  amnesiac: { ...waits, votesFrom: maybe(whole) },
  paused: {},
  halted: {},
  stopped: { code: text, detail: text },
});

/** Monotone: unknown → pooled → proposed → attested → final, or refused. */
export type TxStatus =
  | { readonly type: "unknown" }
  | { readonly type: "pooled"; readonly own: boolean }
  | { readonly type: "proposed"; readonly height: Height; readonly round: Round }
  | { readonly type: "attested"; readonly height: Height; readonly round: Round }
  /** `index` is its place in the whole log, from 0. */
  | { readonly type: "final"; readonly height: Height; readonly index: number }
  | { readonly type: "refused"; readonly code: string; readonly detail: string };
export const txStatus: Shape<TxStatus> = oneOf<TxStatus>({
  unknown: {},
  pooled: { own: flag },
  proposed: slot,
  attested: slot,
  final: { height: whole, index: whole },
  refused: { code: text, detail: text },
});

const fault: Shape<Fault> = oneOf<Fault>({
  pause: {},
  withhold: {
    what: among<Withheld>({ commitment: true, proposal: true, attestation: true, finality: true }),
    rounds: orNull(whole),
    from: maybe(whole),
  },
  delay: { delayMs: number },
  loss: { percent: number },
  cut: { seats: list(seat), observers: maybe(flag) },
  funnel: { to: seat },
  lie: {
    how: among<Lie>({
      "equivocate proposal": true,
      "equivocate attestation": true,
      "forged VRF": true,
      timestamps: true,
      "front-run": true,
      censor: true,
      "propose late": true,
    }),
    namespace: maybe(whole),
    address: maybe(text),
  },
});

export const activeFault: Fields<ActiveFault> = { id: whole, seat, fault, sinceMs: moment, untilMs: number };

/** P24: the ids of two final blocks of one height. */
export const bothIds: Shape<readonly [BlockId, BlockId]> = (value, path) =>
  list(hash)(value, path) ?? kind("two ids", (it) => Array.isArray(it) && it.length === 2)(value, path);

/** P24: a finality certificate of a fork. `signatures[i]`, in hex, is by the seat `signers[i]`. */
export interface ForkCertificate {
  readonly blockId: BlockId;
  readonly round: Round;
  readonly signers: readonly Seat[];
  readonly signatures: readonly string[];
}
const forkCertificate = record<ForkCertificate>({
  blockId: hash,
  round: whole,
  signers: list(seat),
  signatures: list(text),
});
export const halt = { height: whole, blockIds: bothIds, liars: list(seat), certificates: maybe(list(forkCertificate)) };
