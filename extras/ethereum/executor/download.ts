/** E18: fetches the pieces of one state from several peers, and leaves a peer that sends false, slow or no pieces. */

import type { Certificate } from "@/extras/ethereum/certificates/format";
import { isPieceOf, PIECES_PER_REQUEST_MAX, RESPONSE_BYTES, type Wanted } from "@/extras/ethereum/snapshot/pieces";
import { beginLoading, hasPieces, readPiece, writePieces } from "@/extras/ethereum/snapshot/store";
import { createTraversal, type Traversal } from "@/extras/ethereum/snapshot/traversal";
import type { Bytes } from "@/lib/base/bytes";
import { doubled } from "@/lib/base/doubled";
import { ban, type Context, isShunned, send } from "./context";
import type { MessageOf } from "./messages";
import { sizeOf } from "./serving";

export interface Download {
  readonly certificate: Certificate;
  readonly traversal: Traversal;
  /** Whether the storage has pieces of an earlier chain or attempt, which need not be fetched again. */
  readonly hadPieces: boolean;
  /** Missing pieces that are in no request. */
  readonly unasked: Wanted[];
  readonly requests: Map<string, Request>;
  /** Each peer's last request that timed out. Its response is probably on its way, and is still accepted. */
  readonly overdue: Map<string, Request>;
  /** A piece can be in two requests, and counts only once. */
  readonly arrived: WeakSet<Wanted>;
  /** Checked pieces that are not in the storage yet, their size, and when the oldest arrived. */
  unwritten: { readonly pieces: [Bytes, Bytes][]; bytes: number; readonly atMs: number } | null;
  /** When the last piece arrived, from a peer or from the storage. */
  grownAtMs: number;
}

interface Request {
  readonly id: number;
  readonly wanted: readonly Wanted[];
  readonly atMs: number;
  /** Its pieces have been given to other peers too. */
  isHedged: boolean;
}

/** A peer that runs an executor. */
interface Source {
  /** Unchecked. It waits until this node has the state's table block. */
  offer: Certificate | null;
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

const REQUESTS_MAX = 6;
const LATE_MS = 500;
/** Pieces lie all over the storage's index, so a small write changes as many pages as a large one. A crash loses this much. */
const UNWRITTEN_MAX = { bytes: 4 * 1024 * 1024, ms: 3_000 };
const TIMEOUT_MS = { first: 3_000, longest: 24_000 };
/** A silent peer is asked again this long after a request. Six responses share a line of 1 Mbit/s for eight seconds. */
const LOST_MS = 10_000;
const REST_MS = { first: 500, longest: 8_000 };

const delayOf = ({ first, longest }: typeof REST_MS, { failures }: Source) => doubled(first, longest, failures);

/** An untried peer ranks after those that have delivered in time, so new sessions cannot keep taking their turns. */
export const newSource = (): Source => ({ offer: null, tookMs: LATE_MS, failures: 0, restsUntilMs: 0 });

export function startDownload({ deps, nowMs }: Context, certificate: Certificate): Download {
  beginLoading(deps.storage);
  const [traversal, hadPieces] = [createTraversal(certificate.state), hasPieces(deps.storage)];
  return {
    certificate,
    traversal,
    hadPieces,
    unasked: [],
    requests: new Map(),
    overdue: new Map(),
    arrived: new WeakSet(),
    unwritten: null,
    grownAtMs: nowMs,
  };
}

/** Returns true if more work is left that needs no peer. */
export function pumpDownload(context: Context, download: Download, sources: Sources): boolean {
  const { requests, unasked } = download;
  expireRequests(context, download, sources);
  const found = unasked.length < PIECES_PER_REQUEST_MAX ? download.traversal.next(PIECES_PER_REQUEST_MAX) : [];
  takeStored(context, download, found);
  const { bytes = 0, atMs = context.nowMs } = download.unwritten ?? {};
  const isComplete = download.traversal.progress.missing === 0;
  if (isComplete || bytes >= UNWRITTEN_MAX.bytes || context.nowMs - atMs >= UNWRITTEN_MAX.ms) flush(context, download);
  if (found.length === 0 && unasked.length === 0) hedge(context, download, sources);
  const peer = unasked.length > 0 && requests.size < REQUESTS_MAX ? nextPeer(context, download, sources) : undefined;
  if (peer === undefined) return found.length > 0;
  const [id, wanted] = [++sources.lastId, missingOf(download, unasked.splice(-PIECES_PER_REQUEST_MAX))];
  if (wanted.length === 0) return true;
  requests.set(peer, { id, wanted, atMs: context.nowMs, isHedged: false });
  const { tableHeight } = download.certificate.state;
  send(context, [peer], { type: "wantPieces", id, tableHeight, keys: wanted.map(({ key }) => key) });
  return true;
}

function expireRequests(context: Context, download: Download, sources: Sources): void {
  const { requests, overdue } = download;
  for (const peer of overdue.keys()) if (!sources.byPeer.has(peer)) overdue.delete(peer);
  for (const [peer, request] of requests) {
    const source = sources.byPeer.get(peer);
    const { atMs } = request;
    const isOver = source === undefined || context.nowMs - atMs >= delayOf(TIMEOUT_MS, source);
    if (!isOver) continue;
    endRequest(context, download, sources, peer, false);
    if (source === undefined) continue;
    overdue.set(peer, request);
    source.restsUntilMs = Math.max(source.restsUntilMs, atMs + LOST_MS);
  }
}

function takeStored(context: Context, download: Download, found: readonly Wanted[]): void {
  for (const wanted of found) {
    const value = download.hadPieces ? readPiece(context.deps.storage, wanted.key) : undefined;
    if (value !== undefined && download.traversal.accept(wanted, value)) keep(context, download, wanted, value);
    else download.unasked.push(wanted);
  }
}

function keep({ nowMs }: Context, download: Download, { key }: Wanted, value: Bytes): void {
  download.unwritten ??= { pieces: [], bytes: 0, atMs: nowMs };
  download.unwritten.pieces.push([key, value]);
  download.unwritten.bytes += key.length + value.length;
  download.grownAtMs = nowMs;
}

export function flush({ deps }: Context, download: Download): void {
  writePieces(deps.storage, download.certificate.state.blockNumber, download.unwritten?.pieces ?? []);
  download.unwritten = null;
}

/** With nothing else to ask for, the node also asks another peer for the pieces of a late request. */
function hedge(context: Context, download: Download, sources: Sources): void {
  const { nowMs } = context;
  const other = nextPeer(context, download, sources);
  if (other === undefined) return;
  // A peer that is just as slow would only send copies.
  const lateMs = Math.max(LATE_MS, sources.byPeer.get(other)?.tookMs ?? 0);
  for (const request of download.requests.values()) {
    if (request.isHedged || nowMs - request.atMs < lateMs) continue;
    request.isHedged = true;
    download.unasked.push(...missingOf(download, request.wanted));
  }
}

const missingOf = ({ arrived }: Download, wanted: readonly Wanted[]) => wanted.filter((each) => !arrived.has(each));

/** The fastest free peer among those with the fewest failures. */
function nextPeer(context: Context, { requests }: Download, { byPeer }: Sources): string | undefined {
  return [...byPeer]
    .filter(([peer, it]) => !requests.has(peer) && it.restsUntilMs <= context.nowMs && !isShunned(context, peer))
    .sort(([, a], [, b]) => a.failures - b.failures || a.tookMs - b.tookMs)[0]?.[0];
}

export function onPieces(
  context: Context,
  download: Download,
  sources: Sources,
  peer: string,
  { id, values }: MessageOf<"pieces">,
): void {
  const isLate = download.overdue.get(peer)?.id === id;
  const request = (isLate ? download.overdue : download.requests).get(peer);
  if (request?.id !== id) return;
  const isTrue = values.every((value, at) => {
    const wanted = request.wanted[at];
    if (wanted === undefined) return false;
    if (download.arrived.has(wanted)) return isPieceOf(wanted.key, value);
    if (!download.traversal.accept(wanted, value)) return false;
    download.arrived.add(wanted);
    keep(context, download, wanted, value);
    return true;
  });
  if (!isTrue) ban(context, peer);
  // A peer that sends a few pieces at a time must not keep its turn.
  const isWhole = values.length === request.wanted.length || sizeOf(values) >= RESPONSE_BYTES;
  if (!isLate) return endRequest(context, download, sources, peer, isTrue && isWhole);
  download.overdue.delete(peer);
  const source = sources.byPeer.get(peer);
  if (source !== undefined && isWhole) source.restsUntilMs = 0;
}

function endRequest({ nowMs }: Context, download: Download, sources: Sources, peer: string, isGood: boolean): void {
  const [request, source] = [download.requests.get(peer), sources.byPeer.get(peer)];
  if (request === undefined) return;
  download.requests.delete(peer);
  if (!request.isHedged) download.unasked.push(...missingOf(download, request.wanted));
  if (source === undefined) return;
  source.tookMs = nowMs - request.atMs;
  source.restsUntilMs = isGood ? 0 : nowMs + delayOf(REST_MS, source);
  if (!isGood) source.failures++;
  else if (source.tookMs < TIMEOUT_MS.first) source.failures = 0;
}
