/** E18: finds a state that an honest seat has signed, and moves to a newer one if the peers release it during the download. */

import { type Certificate, STATE_PERIOD_MS, stateDigest } from "@/extras/ethereum/certificates/format";
import { votesOfSeats } from "@/extras/ethereum/certificates/signatures";
import { carriedState } from "@/extras/ethereum/snapshot/carried";
import { doubled } from "@/lib/base/doubled";
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";
import { type Context, checkVotes, send } from "./context";
import { type Download, flush, newSource, pumpDownload, type Sources, startDownload } from "./download";

export interface Joining {
  /** A state below this height is of no use. */
  readonly from: number;
  readonly sources: Sources;
  /** The newest state with the checked votes of more than f seats. */
  best: Certificate | null;
  download: Download | null;
  askAtMs: number;
  /** From this time on, the node may start on `best`, even if that is old or has no quorum, or another download runs. */
  startAtMs: number;
  starts: number;
  /** The most pieces that a download has had, and when. */
  progress: { readonly pieces: number; readonly atMs: number };
}

const ASK_MS = { searching: 500, downloading: 4_000 };
/** Lets the other peers respond, so that a faulty peer cannot choose an old state. It doubles with each start. */
const START_MS = { first: 2_000, longest: 32_000 };

export const createJoining = ({ nowMs, deps }: Context, from: number): Joining => ({
  from,
  // A response to an earlier run of this node must not be taken for a false one. Each run has another key.
  sources: { byPeer: new Map(), lastId: Number(deps.signer.address.slice(0, 9)) + (Math.floor(nowMs) % 2 ** 28) },
  best: null,
  download: null,
  askAtMs: nowMs,
  startAtMs: nowMs + START_MS.first,
  starts: 0,
  progress: { pieces: 0, atMs: nowMs },
});

export function onOffer({ sources: { byPeer } }: Joining, peer: string, offer: Certificate): void {
  const source = byPeer.get(peer) ?? newSource();
  byPeer.set(peer, source);
  if (offer.votes.length > (source.offer?.votes.length ?? 0)) source.offer = offer;
}

/** The votes of the current seats, if one of them must be honest. */
function trustedVotes(offer: Certificate, seats: readonly string[]): Certificate["votes"] | null {
  const votes = votesOfSeats(offer, seats);
  return votes.length <= faultyMax(seats.length) ? null : votes;
}

/** P34: a node that lacks a state's table block may not know the seats of that time, so such an offer waits. */
function checkOffers(context: Context, joining: Joining, seats: readonly string[]): void {
  for (const [peer, source] of joining.sources.byPeer) {
    const { offer } = source;
    if (offer === null || offer.state.tableHeight > context.facts.tip.height) continue;
    source.offer = null;
    const [{ state }, votes, { best }] = [offer, trustedVotes(offer, seats), joining];
    // E21: only the genesis names a state of height 0.
    if (votes === null || state.tableHeight === 0) continue;
    const lead = best === null ? 1 : state.tableHeight - best.state.tableHeight || votes.length - best.votes.length;
    if (lead > 0 && checkVotes(context, peer, stateDigest(context.deps.genesis.networkId, state), votes))
      joining.best = { state, votes };
  }
}

/** Returns true if more work is left that needs no peer. */
export function pumpJoining(context: Context, joining: Joining): boolean {
  const { facts, nowMs } = context;
  const [{ sources }, { seats }] = [joining, facts];
  if (seats === null) return false;
  checkOffers(context, joining, seats);
  for (const peer of sources.byPeer.keys()) if (!facts.peers.includes(peer)) sources.byPeer.delete(peer);
  // The node must have, or be able to fetch, the table block after the state.
  const from = Math.max(joining.from, facts.first - 1);
  const isUseless = (it: Certificate) =>
    it.state.tableHeight < from || (it.state.tableHeight > 0 && trustedVotes(it, seats) === null);
  if (joining.best !== null && isUseless(joining.best)) joining.best = null;
  if (joining.download !== null && isUseless(joining.download.certificate)) joining.download = null;
  const best = (from === 0 ? carriedIfWanted(context, joining) : null) ?? joining.best;
  if (nowMs >= joining.askAtMs) {
    send(context, facts.peers, { type: "wantVotes", from });
    joining.askAtMs = nowMs + ASK_MS[joining.download === null ? "searching" : "downloading"];
  }
  if (best !== null && shouldStart(context, joining, best)) {
    if (joining.download !== null) flush(context, joining.download);
    joining.download = startDownload(context, best);
    joining.startAtMs = nowMs + doubled(START_MS.first, START_MS.longest, ++joining.starts);
    for (const source of sources.byPeer.values()) source.restsUntilMs = 0;
  }
  const { download } = joining;
  if (download === null) return false;
  // E21: a node may have that state without having voted for it.
  if (download.certificate.state.tableHeight === 0)
    for (const peer of facts.peers) if (!sources.byPeer.has(peer)) sources.byPeer.set(peer, newSource());
  const { pieces } = download.traversal.progress;
  if (pieces > joining.progress.pieces) joining.progress = { pieces, atMs: nowMs };
  return pumpDownload(context, download, sources);
}

/** E21: a node loads the state that the genesis names if it knows no other, and a node that keeps all blocks tries that state first. */
function carriedIfWanted({ deps }: Context, { best, starts }: Joining): Certificate | null {
  return best === null || (deps.policy.history === "all" && starts === 0) ? carriedState(deps.genesis) : null;
}

function shouldStart({ facts, nowMs }: Context, { download, startAtMs, sources }: Joining, best: Certificate): boolean {
  const isRecent = facts.tip.timestampMs - best.state.timestampMs <= 4 * STATE_PERIOD_MS;
  if (download === null)
    return (isRecent && best.votes.length >= quorum(facts.seats?.length ?? 0)) || nowMs >= startAtMs;
  // Peers that fail must not make the node start again while the others deliver.
  const all = [...sources.byPeer.values()];
  const isReleased =
    nowMs - download.grownAtMs >= START_MS.first && 2 * all.filter(({ failures }) => failures > 0).length > all.length;
  return isReleased && best.state.tableHeight > download.certificate.state.tableHeight && nowMs >= startAtMs;
}
