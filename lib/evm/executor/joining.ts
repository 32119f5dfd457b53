/** E18: finds a state that an honest seat has signed, and moves to a newer one if the peers release it during the download. */
import { type Certificate, STATE_PERIOD_MS, stateDigest } from "@/lib/evm/certificates/format";
import { votesOfSeats } from "@/lib/evm/certificates/signatures";
import { faultsMax } from "@/lib/protocol/chain/quorum";
import { type Context, checkVotes, send } from "./context";
import { type Download, pumpDownload, type Sources, startDownload } from "./download";

export interface Joining {
  /** A state below this height is of no use. */
  readonly from: number;
  readonly sources: Sources;
  /** The newest state with the checked votes of more than f seats. */
  best: Certificate | null;
  download: Download | null;
  askAtMs: number;
  /** From this time on, the node may start on `best`, even if that is old or another download runs. */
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

/** The node must have, or be able to fetch, the table block after the state. */
const lowestOf = ({ facts }: Context, { from }: Joining): number => Math.max(from, facts.first - 1);

export function onOffer(context: Context, joining: Joining, peer: string, offer: Certificate): void {
  const { seats } = context.facts;
  const { byPeer } = joining.sources;
  if (!byPeer.has(peer)) byPeer.set(peer, { tookMs: 0, failures: 0, restsUntilMs: 0 });
  if (seats === null || offer.state.tableHeight <= (joining.best?.state.tableHeight ?? 0)) return;
  const votes = votesOfSeats(offer, seats);
  if (votes.length <= faultsMax(seats.length)) return;
  const digest = stateDigest(context.deps.genesis.networkId, offer.state);
  if (checkVotes(context, peer, digest, votes)) joining.best = { state: offer.state, votes };
}

/** Returns true if more work is left that needs no peer. */
export function pumpJoining(context: Context, joining: Joining): boolean {
  const { facts, nowMs } = context;
  const { sources, best } = joining;
  if (facts.seats === null) return false;
  for (const peer of sources.byPeer.keys()) if (!facts.peers.includes(peer)) sources.byPeer.delete(peer);
  const from = lowestOf(context, joining);
  if ((joining.download?.certificate.state.tableHeight ?? from) < from) joining.download = null;
  if (nowMs >= joining.askAtMs) {
    send(context, facts.peers, { type: "wantVotes", from });
    joining.askAtMs = nowMs + ASK_MS[joining.download === null ? "searching" : "downloading"];
  }
  if (best !== null && best.state.tableHeight >= from && shouldStart(context, joining, best)) {
    joining.download = startDownload(context, best);
    joining.startAtMs = nowMs + Math.min(START_MS.first * 2 ** ++joining.starts, START_MS.longest);
    for (const source of sources.byPeer.values()) source.restsUntilMs = 0;
  }
  const { download } = joining;
  if (download === null) return false;
  const { pieces } = download.walk.progress;
  if (pieces > joining.progress.pieces) joining.progress = { pieces, atMs: nowMs };
  return pumpDownload(context, download, sources);
}

function shouldStart({ facts, nowMs }: Context, { download, startAtMs, sources }: Joining, best: Certificate): boolean {
  const isRecent = facts.tip.timestampMs - best.state.timestampMs <= 4 * STATE_PERIOD_MS;
  if (download === null) return isRecent || nowMs >= startAtMs;
  // One peer that fails must not make the node start again while the others deliver.
  const all = [...sources.byPeer.values()];
  const isReleased = download.hasMissed && 2 * all.filter(({ failures }) => failures > 0).length > all.length;
  return isReleased && best !== download.certificate && nowMs >= startAtMs;
}
