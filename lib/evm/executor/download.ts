/** E18: fetches the pieces of one state from several peers, and leaves a peer that sends false, slow or no pieces. */
import type { Bytes } from "@/lib/base/bytes";
import type { Certificate } from "@/lib/evm/certificates/format";
import { PIECES_PER_REQUEST_MAX, RESPONSE_BYTES, type Wanted } from "@/lib/evm/snapshot/pieces";
import { beginLoading, hasPieces, readPiece, writePieces } from "@/lib/evm/snapshot/store";
import { createWalk, type Walk } from "@/lib/evm/snapshot/walk";
import { ban, type Context, isShunned, send } from "./context";
import type { MessageOf } from "./messages";
import { sizeOf } from "./serving";

export interface Download {
  readonly certificate: Certificate;
  readonly walk: Walk;
  /** Whether the storage has pieces of an earlier chain or attempt, which need not be fetched again. */
  readonly hadPieces: boolean;
  /** Missing pieces that are in no request. */
  readonly unasked: Wanted[];
  readonly requests: Map<string, { readonly id: number; readonly wanted: readonly Wanted[]; readonly atMs: number }>;
  /** Whether a peer has failed to deliver. It may have released the state. */
  hasMissed: boolean;
}

/** A peer that runs an executor. */
export interface Source {
  /** Of its last request. */
  tookMs: number;
  /** In a row. Each one doubles the peer's rest and its timeout, so that a slow link works if no other does. */
  failures: number;
  restsUntilMs: number;
}

export interface Sources {
  readonly byPeer: Map<string, Source>;
  /** The `id` of the last request. */
  lastId: number;
}

const REQUESTS_MAX = 4;
const TIMEOUT_MS = { first: 3_000, longest: 24_000 };
const REST_MS = { first: 500, longest: 8_000 };

const doubled = ({ first, longest }: typeof REST_MS, { failures }: Source) => Math.min(first * 2 ** failures, longest);

export function startDownload({ deps }: Context, certificate: Certificate): Download {
  beginLoading(deps.storage);
  const [walk, hadPieces] = [createWalk(certificate.state), hasPieces(deps.storage)];
  return { certificate, walk, hadPieces, unasked: [], requests: new Map(), hasMissed: false };
}

/** Returns true if more work is left that needs no peer. */
export function pumpDownload(context: Context, download: Download, sources: Sources): boolean {
  const { requests, unasked } = download;
  for (const [peer, { atMs }] of requests) {
    const source = sources.byPeer.get(peer);
    if (source === undefined || context.nowMs - atMs >= doubled(TIMEOUT_MS, source))
      endRequest(context, download, sources, peer, 0, false);
  }
  const found = unasked.length < PIECES_PER_REQUEST_MAX ? download.walk.next(PIECES_PER_REQUEST_MAX) : [];
  takeStored(context, download, found);
  const peer = unasked.length > 0 && requests.size < REQUESTS_MAX ? nextPeer(context, download, sources) : undefined;
  if (peer === undefined) return found.length > 0;
  const [id, wanted] = [++sources.lastId, unasked.splice(-PIECES_PER_REQUEST_MAX)];
  requests.set(peer, { id, wanted, atMs: context.nowMs });
  const { tableHeight } = download.certificate.state;
  send(context, [peer], { type: "wantPieces", id, tableHeight, keys: wanted.map(({ key }) => key) });
  return true;
}

function takeStored({ deps: { storage } }: Context, download: Download, found: readonly Wanted[]): void {
  const pieces: [Bytes, Bytes][] = [];
  for (const wanted of found) {
    const value = download.hadPieces ? readPiece(storage, wanted.key) : undefined;
    if (value !== undefined && download.walk.accept(wanted, value)) pieces.push([wanted.key, value]);
    else download.unasked.push(wanted);
  }
  writePieces(storage, download.certificate.state.blockNumber, pieces);
}

/** The fastest free peer among those with the fewest failures. A new peer counts as fast, so each gets a turn. */
function nextPeer(context: Context, { requests }: Download, { byPeer }: Sources): string | undefined {
  const usable = [...byPeer].filter(([peer]) => !isShunned(context, peer));
  const fewest = Math.min(...usable.map(([, { failures }]) => failures));
  return usable
    .filter(([peer, it]) => it.failures === fewest && !requests.has(peer) && it.restsUntilMs <= context.nowMs)
    .sort(([, a], [, b]) => a.tookMs - b.tookMs)[0]?.[0];
}

export function onPieces(
  context: Context,
  download: Download,
  sources: Sources,
  peer: string,
  { id, values }: MessageOf<"pieces">,
): void {
  const request = download.requests.get(peer);
  if (request?.id !== id) return;
  const pieces: [Bytes, Bytes][] = [];
  for (const [at, value] of values.entries()) {
    const wanted = request.wanted[at];
    if (wanted === undefined || !download.walk.accept(wanted, value)) break;
    pieces.push([wanted.key, value]);
  }
  writePieces(context.deps.storage, download.certificate.state.blockNumber, pieces);
  const isTrue = pieces.length === values.length;
  if (!isTrue) ban(context, peer);
  // A peer that sends a few pieces at a time must not keep its turn.
  const isWhole = values.length === request.wanted.length || sizeOf(values) >= RESPONSE_BYTES;
  endRequest(context, download, sources, peer, pieces.length, isTrue && isWhole);
}

function endRequest(
  { nowMs }: Context,
  download: Download,
  sources: Sources,
  peer: string,
  got: number,
  isGood: boolean,
): void {
  const [request, source] = [download.requests.get(peer), sources.byPeer.get(peer)];
  if (request === undefined) return;
  download.requests.delete(peer);
  download.unasked.push(...request.wanted.slice(got));
  download.hasMissed ||= !isGood;
  if (source === undefined) return;
  source.tookMs = nowMs - request.atMs;
  source.restsUntilMs = isGood ? 0 : nowMs + doubled(REST_MS, source);
  if (!isGood) source.failures++;
  else if (source.tookMs < TIMEOUT_MS.first) source.failures = 0;
}
