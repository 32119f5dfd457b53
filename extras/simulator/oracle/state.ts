/** The oracle's records of a run: plain data that no validator sees. */

import type { Bytes } from "@/lib/base/bytes";
import type { TokenBucket } from "@/lib/base/tokenBucket";
import type { BlockId, Height, Round, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { OpenerBlock } from "@/lib/protocol/envelope/opener";
import type { ClientId, RequestId } from "@/lib/validator/machine/state/admissionState";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { createRequestBook, type RequestBook } from "./requestBook";
import { newSilenceBook, type SilenceBook } from "./silenceBook";

export interface Oracle {
  /** The validator sets so far, starting with the genesis set, as derived from the final blocks (sets.ts). */
  readonly sets: SetBook[];
  /** Changes that took effect, by id. */
  readonly effected: Set<string>;
  /** All final change transactions, whether or not they took effect. */
  readonly decisions: Transaction[];
  /** Each user's latest vouch, by "host: newcomer". A seat is named by its owner's key, and a new seat by null. */
  readonly words: Map<string, number | null | "handover" | "any">;
  /**
   * By "host: newcomer", the vouch of the other tab on the host's store. The host has read it only if it has restarted
   * since.
   */
  readonly sharedWords: Map<string, { readonly scope: number | null | "handover" | "any"; isRead: boolean }>;
  /** The handovers that users have asked for, as "owner to newcomer". The newcomer of a removal is null. */
  readonly successors: Set<string>;
  /** When each host last heard from each key, by "host<key". */
  readonly heard: Map<string, number>;
  /** The time since which each host has been awake. */
  readonly attentive: Map<number, number>;
  /** Why each correct validator approved a change, by "change/seat". */
  readonly grounds: Map<string, Ground>;
  /** Bit mask of the faulty keys: those of liars, and of hosts whose stored state was tampered with. */
  faulty: number;
  readonly heights: Map<Height, HeightBook>;
  /** The final block of each height, as the first correct host finalized it. */
  readonly chain: Map<Height, FinalBook>;
  /** The height at which each transaction first became final. */
  readonly final: Map<TxId, Height>;
  /** The final blocks in full; filled only in runs with a forged chain or with executors. */
  readonly archive: FinalBlock[];
  readonly log: LogBook;
  readonly requests: RequestBook;
  readonly envelopes: EnvelopeBook;
  /** Transactions accepted by a correct host, with the host's index. */
  readonly accepted: Map<TxId, number>;
  /** Each client's submissions in order, by "host/client". Null stands for a resubmission of a final transaction (S16). */
  readonly submitted: Map<string, (TxId | null)[]>;
  /** The number of accepted transactions that are not final. */
  waiting: number;
  /** The run has made the required progress. Transactions accepted from now on need not become final. */
  isOver: boolean;
  readonly hosts: Map<number, HostBook>;
  /** Accusations made by correct hosts after healing: "seat/height" → when (S9). */
  readonly accusations: Map<string, number>;
  /** Highest height when the network healed, and how many rounds the next decision took (L1). */
  healedAt: { readonly atMs: number; readonly height: Height; readonly round: Round } | null;
  roundsToDecide: number | null;
  /** Null until the probe begins. */
  candidacy: Candidacy | null;
  /** False in runs that are meant to fork: halts are recorded, nothing is checked. */
  readonly judging: boolean;
  readonly halts: { readonly host: number; readonly height: Height; readonly liars: readonly Seat[] }[];
}

/** A host's open requests (admission.ts). Transactions are numbered in the order of their submission. */
export interface AdmissionBook {
  readonly requests: Map<RequestId, OpenRequest>;
  serial: number;
  /** The number of each client's last stored transaction. */
  readonly newest: Map<ClientId | null, number>;
  /** For each waiting client, the clients that have had a turn since its own. */
  readonly passedBy: Map<ClientId | null, Set<ClientId | null>>;
  /** The host's height, if a client waited for room after the last input. */
  fullAtHeight: number | null;
}

interface OpenRequest {
  readonly client: ClientId | null;
  readonly serial: number;
  readonly count: number;
  /** The transactions that no write has taken. */
  left: number;
  isReady: boolean;
  isWithdrawn?: true;
}

/** The whole log, and the reasons for which an ID may appear in it again (window.ts). */
export interface LogBook {
  readonly ids: TxId[];
  /** The height of each entry. */
  readonly heights: Height[];
  /** The newest position of each ID. */
  readonly newest: Map<TxId, number>;
  /** The final transactions, for clients and liars that repeat them. Filled only in runs of `--windows`. */
  readonly bodies: Map<TxId, Transaction>;
  /** IDs that a client submitted again after they had left the window. Each may have one more entry. */
  readonly repeatable: Set<TxId>;
  /** The keys of the claims that a liar has made up (forgedGossip.ts). */
  readonly forgedClaims: Set<string>;
  /** How many further entries each ID may get, because hosts have read such claims (S8). */
  readonly forgedCopies: Map<TxId, number>;
  /** IDs whose predecessor a liar changed before they were final (S16). */
  readonly reordered: Set<TxId>;
  /** Submissions to a host whose newest final block the oracle has not seen yet, by the height of that block. */
  readonly submittedAhead: Map<Height, TxId[]>;
  /** Unanswered submissions of such IDs: "host/request" → the position of the ID's entry. */
  readonly resubmitted: Map<string, number>;
  /** Accepted resubmissions that have no new entry yet, with the host's index. */
  readonly renewed: Map<TxId, number>;
  /** Each host's latest anchor: the log position at which it begins, and how many entries the host lacked before. */
  readonly anchored: Map<number, { readonly position: number; readonly behind: number }>;
  /** The transactions of observers that may not submit. */
  readonly unauthorised: Set<TxId>;
}

/** Filled only in runs with envelopes (envelopes.ts). */
export interface EnvelopeBook {
  /** The well-formed envelopes. Every other envelope must be void. */
  readonly sealed: Map<TxId, Sealed>;
  /** The shares that must not be sent yet, by a number made from their first bytes. */
  readonly secret: Map<number, { readonly id: TxId; readonly seat: Seat }>;
  /** The final blocks, from height 1. */
  readonly blocks: OpenerBlock[];
  /** Every answer that a host has signed for its own seat (answers.ts). `isAgain`: it was signed more than once. */
  readonly answers: Map<
    TxId,
    { readonly key: number | null; readonly height: Height; readonly batch: string; readonly isAgain: boolean }
  >;
  /** "proposer/batch" → the answers of the batch that this honest proposer has ordered. */
  readonly ordered: Map<string, Set<TxId>>;
  /** "host/height" of the blocks that correct hosts have backfilled or repaired. */
  readonly fetched: Set<string>;
  /** "host/incarnation/ID" of the answers that a host has added to its mempool, and so has verified. */
  readonly pooled: Set<string>;
  /** By host: when its latest work on answers ends. */
  readonly workingUntilMs: Map<number, number>;
  /** "height/round" → a fresh proposal that changes the set, and the hosts that owed an answer when it was made. */
  readonly changes: Map<string, { readonly txIds: readonly TxId[]; readonly debtors: readonly number[] }>;
}

/** What the sender of a well-formed envelope knows. */
export interface Sealed {
  readonly setHash: string | null;
  readonly payload: Bytes;
  /** In seat order. */
  readonly shares: readonly Bytes[];
}

/** The newcomer that must get a seat (L5). */
export interface Candidacy {
  readonly key: number;
  /** The first height of the validator set that is to approve it; 0 while users do not vouch yet. */
  readonly from: Height;
  /** The seat that users offer; null if the newcomer must find a silent seat. */
  readonly seat: Seat | null;
  /** The hosts whose users have vouched for it. */
  readonly vouchers: Set<number>;
}

/** A validator, as a validator set lists it. */
export interface Member {
  readonly signingKey: string;
  readonly vrfKey: string;
  readonly name: string;
}

/**
 * Why a validator approved a change: its user offered the seat, the seat's owner asked to leave, the owner was
 * silent, or a quorum of operators has asked for it.
 */
export type Ground = "word" | "asked" | "silence" | "motion";

/** A set of validators (P28). */
export interface SetBook {
  readonly from: Height;
  /** Null if the validator set is fixed. */
  readonly hash: string | null;
  /** By seat: each validator's identity, and its key index (keys.ts). */
  readonly members: readonly Member[];
  readonly keys: readonly number[];
  readonly params: Params;
  readonly isAmended: boolean;
}

/** The votes, proposals and certificates of one height. */
export interface HeightBook {
  /** "seat/round/kind" → the one value the seat has signed there, restarts included. */
  readonly slots: Map<string, string>;
  /** "kind/round/value" → bit mask of the seats that signed it. */
  readonly votes: Map<string, number>;
  /** "round/block" → every proposal that was seen of it. */
  readonly proposals: Map<string, readonly ProposalBook[]>;
  /** "kind/round" → the block certified there; empty for a nullification. */
  readonly certified: Map<string, string>;
  /** Certificates that were checked already. */
  readonly checked: Set<string>;
  readonly rounds: Map<Round, RoundBook>;
  /** The rounds that a correct host has nullified early, because it had marked their leader (P44). */
  readonly skipped: Set<Round>;
  /** The oracle's own draws. */
  readonly drawn: Map<Round, Seat>;
  /** The transaction IDs of each proposed block. Filled only in runs of `--windows`. */
  readonly contents: Map<BlockId, readonly TxId[]>;
  /** The round in the header of each proposed block. */
  readonly headerRounds: Map<BlockId, Round>;
}

export interface ProposalBook {
  readonly carriedFrom: Round | null;
  readonly headerRound: Round;
  readonly proposer: Seat;
}

/** Which hosts entered a round, and when, in virtual time. */
export interface RoundBook {
  readonly entries: Map<
    number,
    {
      readonly atMs: number;
      readonly endsAtMs: number;
      /** The extra time for which the host waits for transactions because it is in idle mode. */
      readonly idleExtraMs: number;
      readonly voting: boolean;
    }
  >;
}

export interface FinalBook {
  readonly blockId: BlockId;
  readonly proposer: Seat;
  readonly timestampMs: number;
  readonly logSize: number;
  readonly logRoot: string;
  readonly seedAfter: string;
  readonly txIds: readonly TxId[];
}

/** The oracle's record of one host since the host last started. */
export interface HostBook {
  /** S32: the Unix time at which a validator last turned this observer away (access.ts). */
  turnedAwayMs?: number | undefined;
  /** S37: the host's messages to third parties, by their cause (amplification.ts). */
  readonly echoes: Map<string, TokenBucket>;
  readonly admission: AdmissionBook;
  height: Height;
  round: Round;
  enteredAtMs: number;
  deadlineMs: number;
  /** How many times the round length was already doubled when the height began; null while unknown (P14). */
  baseStep: number | null;
  /** Rounds of this height that failed while the host had no link to some validator. */
  excused: number;
  /** Rounds of this height that the host left while it awaited a silent leader (P44). */
  skipped: number;
  readonly silence: SilenceBook;
  /** The rounds of this height for which the host has the proposal (P14). */
  readonly proposed: Set<Round>;
  /** "seat/round/kind" → the verified vote that the host has received at this height since it started (S9). */
  readonly heard: Map<string, string>;
  /** The seats from which the host has received conflicting votes. The host must accuse them. */
  readonly conflicts: Set<Seat>;
  /** "peer/kind" → the times of the last two Status messages that the host answered (P13). */
  readonly responded: Map<string, readonly number[]>;
}

export const createOracle = (judging: boolean, first: SetBook): Oracle => ({
  sets: [first],
  effected: new Set(),
  decisions: [],
  words: new Map(),
  sharedWords: new Map(),
  successors: new Set(),
  heard: new Map(),
  attentive: new Map(),
  grounds: new Map(),
  faulty: 0,
  heights: new Map(),
  chain: new Map(),
  final: new Map(),
  archive: [],
  requests: createRequestBook(),
  log: {
    ids: [],
    heights: [],
    newest: new Map(),
    bodies: new Map(),
    repeatable: new Set(),
    forgedClaims: new Set(),
    forgedCopies: new Map(),
    reordered: new Set(),
    submittedAhead: new Map(),
    resubmitted: new Map(),
    renewed: new Map(),
    anchored: new Map(),
    unauthorised: new Set(),
  },
  envelopes: {
    sealed: new Map(),
    secret: new Map(),
    blocks: [],
    answers: new Map(),
    ordered: new Map(),
    workingUntilMs: new Map(),
    changes: new Map(),
    fetched: new Set(),
    pooled: new Set(),
  },
  accepted: new Map(),
  submitted: new Map(),
  waiting: 0,
  isOver: false,
  hosts: new Map(),
  accusations: new Map(),
  healedAt: null,
  roundsToDecide: null,
  candidacy: null,
  judging,
  halts: [],
});

export function heightBook({ heights }: Oracle, height: Height): HeightBook {
  let book = heights.get(height);
  if (book === undefined) {
    book = {
      slots: new Map(),
      votes: new Map(),
      proposals: new Map(),
      certified: new Map(),
      checked: new Set(),
      rounds: new Map(),
      skipped: new Set(),
      drawn: new Map(),
      contents: new Map(),
      headerRounds: new Map(),
    };
    heights.set(height, book);
  }
  return book;
}

export const freshHostBook = (): HostBook => ({
  echoes: new Map(),
  admission: { requests: new Map(), serial: 0, newest: new Map(), passedBy: new Map(), fullAtHeight: null },
  height: 0,
  round: 0,
  enteredAtMs: 0,
  deadlineMs: 0,
  baseStep: null,
  excused: 0,
  skipped: 0,
  silence: newSilenceBook(),
  proposed: new Set(),
  heard: new Map(),
  conflicts: new Set(),
  responded: new Map(),
});

export function hostBook({ hosts }: Oracle, host: number): HostBook {
  const book = hosts.get(host) ?? freshHostBook();
  hosts.set(host, book);
  return book;
}

/** A violated invariant, by its id: such as S1, or the rule P13. */
export class Violation extends Error {
  override readonly name = "Violation";
  readonly invariant: string;
  constructor(invariant: string, detail: string) {
    super(`${invariant}: ${detail}`);
    this.invariant = invariant;
  }
}

export function fail(invariant: string, detail: string): never {
  throw new Violation(invariant, detail);
}
