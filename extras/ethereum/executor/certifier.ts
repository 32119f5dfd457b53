/** E17: signs the due states of an open chain, counts the votes of the seats, and stores the newest certified state. */

import type { Hex } from "ox/Hex";
import type { Vote } from "@/extras/ethereum/certificates/format";
import { type Certificate, STATE_PERIOD_MS, stateDigest } from "@/extras/ethereum/certificates/format";
import { votesOfSeats } from "@/extras/ethereum/certificates/signatures";
import type { OpenChain } from "@/extras/ethereum/chain/chain";
import { cutRemainder } from "@/extras/ethereum/snapshot/remainder";
import { certifiedRow, readCertified } from "@/extras/ethereum/snapshot/store";
import { doubled } from "@/lib/base/doubled";
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";
import { type Context, checkVotes, send } from "./context";
import { type Due, type OwnState, type OwnStates, ownStateOf, STATES_MAX, trim, wholeStates } from "./ownStates";

export interface Certifier {
  readonly chain: OpenChain;
  readonly states: OwnStates;
  readonly tally: Tally;
  /** The newest due state, until it is in `states`. A node that is far behind skips most of them. */
  due: Due | null;
  newest: OwnState | null;
  /** Stored durably. */
  certified: Certificate | null;
  /** False after a snapshot that had the votes of only f + 1 seats. */
  hasQuorum: boolean;
  /** For each seat, the result of the newest comparison with this node's state. */
  readonly verdicts: Map<string, { readonly tableHeight: number; readonly isEqual: boolean }>;
  /** The height at which a quorum has signed another state than this node's. */
  divergedAt: number | null;
  /** When the node next asks a peer for votes, the pause before that, and the number of earlier requests. */
  readonly asking: { atMs: number; pauseMs: number; count: number };
}

/** Votes usually arrive by themselves. A node asks if some were lost, or if it has no link to a quorum. */
const ASK_MS = { first: 500, longest: 8_000 };

export function createCertifier({ deps }: Context, chain: OpenChain): Certifier {
  const stored = readCertified(deps.storage);
  const [states, tally]: [OwnStates, Tally] = [new Map(), new Map()];
  if (stored !== undefined) {
    const { state, votes } = stored.certificate;
    const digest = stateDigest(deps.genesis.networkId, state);
    // E21: a gateway that starts a little later than the founders can still execute all blocks of the new table.
    const leasedUntilMs = state.tableHeight === 0 ? Number.POSITIVE_INFINITY : 0;
    states.set(state.tableHeight, { state, digest, remainder: cutRemainder(stored.remainder), leasedUntilMs });
    addVotes(tally, state.tableHeight, digest, votes);
  }
  const [certified, asking] = [stored?.certificate ?? null, { atMs: 0, pauseMs: ASK_MS.first, count: 0 }];
  const [newest = null] = states.values();
  const hasQuorum = stored?.hasQuorum ?? false;
  return {
    chain,
    states,
    tally,
    due: null,
    newest,
    certified,
    hasQuorum,
    verdicts: new Map(),
    divergedAt: null,
    asking,
  };
}

const certifiedHeight = ({ certified }: Certifier): number => certified?.state.tableHeight ?? 0;

/** The lowest height at which a quorum would be news. */
const openHeight = (certifier: Certifier): number => certifiedHeight(certifier) + (certifier.hasQuorum ? 1 : 0);

export const certificateOf = (certifier: Certifier | null | undefined): Certificate | null =>
  certifier?.hasQuorum ? certifier.certified : null;

export function pumpCertifier(context: Context, certifier: Certifier): void {
  const { facts, nowMs } = context;
  const { due, asking } = certifier;
  if (facts.seats === null || certifier.divergedAt !== null) return;
  if (due !== null && facts.tip.timestampMs - due.timestampMs <= STATES_MAX * STATE_PERIOD_MS)
    takeDue(context, certifier, due);
  const { newest } = certifier;
  if (newest === null) return;
  vote(context, certifier, newest);
  if (newest.state.tableHeight < openHeight(certifier) || nowMs < asking.atMs) return;
  const peer = facts.peers[asking.count++ % facts.peers.length];
  if (peer !== undefined) send(context, [peer], { type: "wantVotes", from: openHeight(certifier) });
  asking.atMs = nowMs + asking.pauseMs;
  asking.pauseMs = doubled(asking.pauseMs, ASK_MS.longest);
}

function takeDue(context: Context, certifier: Certifier, due: Due): void {
  const { states, tally, verdicts, asking } = certifier;
  const own = ownStateOf(certifier.chain, due);
  [certifier.due, certifier.newest] = [null, own];
  states.set(own.state.tableHeight, own);
  trim(states, certifiedHeight(certifier), context.nowMs);
  for (const bySeat of [tally, verdicts])
    for (const key of bySeat.keys()) if (!context.facts.seats?.includes(key)) bySeat.delete(key);
  // States that follow each other quickly must not put the request off for ever.
  const soonMs = context.nowMs + ASK_MS.first;
  asking.atMs = asking.atMs > context.nowMs ? Math.min(asking.atMs, soonMs) : soonMs;
  asking.pauseMs = ASK_MS.first;
  // The vote goes first, so that the other seats learn of it if this node's state is wrong.
  vote(context, certifier, own);
  judge(context, certifier, own);
}

/** A state is a function of the log, so a signer needs no durable mark. */
function vote(context: Context, certifier: Certifier, own: OwnState): void {
  const { state, digest } = own;
  const unsigned = context.bindings.filter(({ signingKey }) => !hasVoted(certifier.tally, signingKey, digest));
  if (unsigned.length === 0 || certifier.divergedAt !== null) return;
  const signature = context.deps.signer.sign(digest);
  const votes = unsigned.map((binding) => ({ ...binding, signature }));
  send(context, context.facts.peers, { type: "votes", certificate: { state, votes } });
  addVotes(certifier.tally, state.tableHeight, digest, votes);
  judge(context, certifier, own);
}

export function onVotes(context: Context, certifier: Certifier, peer: string, certificate: Certificate): void {
  const { tally, states, chain } = certifier;
  const { tableHeight } = certificate.state;
  const own = states.get(tableHeight);
  if (own === undefined && tableHeight < (certifier.due?.tip.tableHeight ?? chain.tableHeight() + 1)) return;
  const digest = stateDigest(chain.genesis.networkId, certificate.state);
  const seated = votesOfSeats(certificate, context.facts.seats ?? []);
  const votes = seated.filter(({ signingKey }) => !hasVoted(tally, signingKey, digest));
  if (votes.length === 0 || !checkVotes(context, peer, digest, votes)) return;
  addVotes(tally, tableHeight, digest, votes);
  if (own !== undefined) judge(context, certifier, own);
}

/** Compares the votes for one height with this node's state. */
function judge({ facts, nowMs }: Context, certifier: Certifier, { state, digest, remainder }: OwnState): void {
  const { tableHeight } = state;
  const seats = facts.seats ?? [];
  const byDigest = votesAt(certifier.tally, seats, tableHeight);
  const votes = byDigest.get(digest) ?? [];
  const others = [...byDigest.values()].filter((each) => each !== votes);
  if (others.some(({ length }) => length >= quorum(seats.length))) certifier.divergedAt ??= tableHeight;
  // With fewer votes, this node's own state may be the wrong one.
  if (certifier.divergedAt !== null || votes.length <= faultyMax(seats.length)) return;
  for (const group of [votes, ...others])
    for (const { signingKey } of group)
      if ((certifier.verdicts.get(signingKey)?.tableHeight ?? 0) <= tableHeight)
        certifier.verdicts.set(signingKey, { tableHeight, isEqual: group === votes });
  if (votes.length < quorum(seats.length) || tableHeight < certifiedHeight(certifier) || remainder === null) return;
  const certificate = { state, votes };
  // E19: the validator may prune once `certified` has moved, so the write comes first.
  if (tableHeight >= openHeight(certifier))
    certifier.chain.storeDurably([certifiedRow({ certificate, hasQuorum: true, remainder: remainder.bytes })]);
  certifier.certified = certificate;
  certifier.hasQuorum = true;
  trim(certifier.states, tableHeight, nowMs);
}

/**
 * The response to `wantVotes`. A state without a certificate helps a peer too: the quorum may need that peer's vote, and the
 * peer may lack the table blocks after the certified state.
 */
export function offerOf({ facts }: Context, { certified, states, tally }: Certifier, from: number): Certificate | null {
  const seats = facts.seats ?? [];
  const offers = wholeStates(states)
    .slice(-OFFERED_STATES)
    .map(({ state, digest }) => ({ state, votes: votesAt(tally, seats, state.tableHeight).get(digest) ?? [] }));
  const weight = (offer: Certificate) => Math.min(votesOfSeats(offer, seats).length, quorum(seats.length));
  return [...(certified === null ? [] : [certified]), ...offers]
    .filter(({ state, votes }) => state.tableHeight >= from && votes.length > 0)
    .reduce<Certificate | null>((best, offer) => (best && weight(best) > weight(offer) ? best : offer), null);
}

const OFFERED_STATES = 8;

interface Ballot {
  readonly tableHeight: number;
  readonly digest: Hex;
  readonly vote: Vote;
}

/** By signing key. Each list ascends by height. */
type Tally = Map<string, readonly Ballot[]>;

/** E17: the checked votes of each seat. A seat has its own room, so a lying seat displaces only its own votes. */
const hasVoted = (tally: Tally, signingKey: string, digest: Hex): boolean =>
  tally.get(signingKey)?.some((ballot) => ballot.digest === digest) ?? false;

function addVotes(tally: Tally, tableHeight: number, digest: Hex, votes: readonly Vote[]): void {
  for (const vote of votes) {
    if (hasVoted(tally, vote.signingKey, digest)) continue;
    const ballots = [...(tally.get(vote.signingKey) ?? []), { tableHeight, digest, vote }];
    tally.set(vote.signingKey, ballots.sort((a, b) => a.tableHeight - b.tableHeight).slice(-STATES_MAX));
  }
}

/** The votes of these seats for each state of one height, in seat order. */
function votesAt(tally: Tally, seats: readonly string[], height: number): ReadonlyMap<Hex, readonly Vote[]> {
  const byDigest = new Map<Hex, Vote[]>();
  for (const seat of seats)
    for (const { tableHeight, digest, vote } of tally.get(seat) ?? [])
      if (tableHeight === height) byDigest.set(digest, [...(byDigest.get(digest) ?? []), vote]);
  return byDigest;
}
