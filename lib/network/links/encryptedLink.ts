/**
 * Implements Link without WebRTC, over whatever carries messages to the other end: a TCP connection, a neighbour that has
 * links with both, or the server. The keys travel in the signed offer and answer, and messages are encrypted and numbered, so that nobody
 * between can read or change them; the link ends if one is lost. Of the ways that are asked, the first to answer is taken.
 */
import { assert } from "@/lib/base/assert";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import type { AUTH_TAG_BYTES, ChannelHalf, EncryptedChannel } from "@/lib/protocol/crypto/encryptedChannel";
import { BUFFER_HIGH_BYTES, BUFFER_LOW_BYTES, FRAME_BYTES_MAX, readU32, writeU32 } from "./frames";
import type { Link, LinkEvents, World } from "./ports";
import { encryptedBody } from "./sdp";

/** The ways to the other end of one link, each with a name. */
export interface Transports {
  /** Those that may lead there. */
  find(): readonly string[];
  /** Whether to look for a way until the attempt times out, because no attempt of another kind waits for its turn. */
  readonly allowsRarePings: boolean;
  /** Returns false if the way is gone, or takes nothing more. The caller reuses the buffer of `message`. */
  send(transport: string, message: Bytes): boolean;
  /** Whether the way leads through a neighbour or the server, which have little room for each link. */
  isIndirect(transport: string): boolean;
  /** Whether the way itself checks that the other machine answers, and is lost if it does not. */
  isWatched(transport: string): boolean;
  /** The link has ended. */
  close(): void;
}

export interface EncryptedLink extends Link {
  /** Null until one is found. */
  readonly transport: string | null;
  /** A message that came by `way`. It may be decrypted in place. */
  receive(transport: string, message: Bytes): void;
  lost(transport: string): void;
  /** Called every TICK_MS. */
  tick(): void;
}

/** The first byte of a message. The offerer looks for a way; the answerer takes the first one, and answers on it. */
const KIND = { find: 1, found: 2, encrypted: 3 } as const;
/** The first byte of the plaintext. */
const CONTENT = { frame: 1, read: 2, end: 3 } as const;

/** Ticks in which a way must be found, unless the ways are patient: five seconds, since the other end may be busy. */
const FIND_TICKS = 10;
const NOTHING = new Uint8Array(0);
/** Not imported as a value, because a page loads the cipher only when it needs it. */
const TAG_BYTES: typeof AUTH_TAG_BYTES = 16;
/** Every link encrypts in this buffer. */
const outgoing = new Uint8Array(2 + FRAME_BYTES_MAX + TAG_BYTES);

/** @param half resolves to this end's key */
export function createEncryptedLink(
  initiator: boolean,
  events: LinkEvents,
  transports: Transports,
  half: Promise<ChannelHalf>,
  world: Pick<World, "nowMs">,
): EncryptedLink {
  const end: End = {
    initiator,
    events,
    transports,
    world,
    half: null,
    remote: null,
    channel: null,
    transport: null,
    ticks: 0,
    encrypted: 0,
    opened: 0,
    window: createSendWindow(),
    readBytes: 0,
    isClosed: false,
  };
  half.then(
    (made) => begin(end, made),
    (cause: unknown) => fail(end, `key generation failed: ${String(cause)}`),
  );
  return {
    data: null,
    get transport() {
      return end.transport;
    },
    get isReached() {
      return end.transport !== null && transports.isWatched(end.transport);
    },
    roundTripMs: null,
    get bufferedBytes() {
      return bufferedBytes(end);
    },
    signal(signal) {
      if (end.isClosed || signal.type === "candidate") return;
      if (!signal.isEncrypted) return fail(end, "got a response for a different link type");
      end.remote = fromHex(signal.fingerprint);
      if (end.half !== null) join(end, end.half, end.remote);
    },
    send(frame) {
      assert(frame.length <= FRAME_BYTES_MAX, "a frame fits one send");
      if (end.isClosed) return;
      noteSent(end.window, frame.length, world.nowMs);
      say(end, CONTENT.frame, frame);
    },
    receive(transport, message) {
      if (!end.isClosed && end.channel !== null) receive(end, end.channel, transport, message);
    },
    lost(transport) {
      if (transport === end.transport) fail(end, "the connection to the peer was lost");
    },
    tick() {
      if (!initiator || end.channel === null || end.transport !== null) return;
      if (++end.ticks >= FIND_TICKS && !transports.allowsRarePings) fail(end, "there is no route to the peer");
      else find(end, end.channel);
    },
    close: () => shut(end),
  };
}

interface End {
  readonly initiator: boolean;
  readonly events: LinkEvents;
  readonly transports: Transports;
  readonly world: Pick<World, "nowMs">;
  half: ChannelHalf | null;
  /** The other end's public key. */
  remote: Bytes | null;
  /** Null until both keys are known. */
  channel: EncryptedChannel | null;
  /** Null until one is found. */
  transport: string | null;
  /** Since both keys are known. */
  ticks: number;
  /** Numbers of the last message encrypted and of the last one decrypted; number 0 finds the way. */
  encrypted: number;
  opened: number;
  readonly window: SendWindow;
  /** Bytes read here since this end has said so. */
  readBytes: number;
  isClosed: boolean;
}

function begin(end: End, half: ChannelHalf): void {
  if (end.isClosed) return;
  end.half = half;
  if (end.initiator) end.events.signal("offer", encryptedBody(toHex(half.publicKey)));
  else if (end.remote !== null) join(end, half, end.remote);
}

function join(end: End, half: ChannelHalf, remote: Bytes): void {
  end.channel = half.join(remote, end.initiator);
  if (end.channel === null) return fail(end, "got a key from which no shared secret can be derived");
  if (end.initiator) find(end, end.channel);
  else end.events.signal("answer", encryptedBody(toHex(half.publicKey)));
}

function find({ transports }: End, channel: EncryptedChannel): void {
  const message = concatBytes(new Uint8Array([KIND.find]), channel.encrypt(0, NOTHING));
  for (const transport of transports.find()) transports.send(transport, message);
}

function receive(end: End, channel: EncryptedChannel, transport: string, message: Bytes): void {
  const kind = message[0];
  const encrypted = message.subarray(1);
  if (kind === KIND.encrypted) {
    // Only the way that was taken brings them in order.
    if (transport === end.transport) open(end, channel, encrypted);
    return;
  }
  const isExpected = kind === (end.initiator ? KIND.found : KIND.find) && end.transport === null;
  if (!isExpected || channel.open(0, encrypted) === null) return;
  end.transport = transport;
  if (!end.initiator)
    end.transports.send(transport, concatBytes(new Uint8Array([KIND.found]), channel.encrypt(0, NOTHING)));
  end.events.open();
}

function open(end: End, channel: EncryptedChannel, encrypted: Bytes): void {
  const plain = channel.open(end.opened + 1, encrypted);
  if (plain === null) return fail(end, "a relayed message was lost or modified");
  end.opened++;
  const content = plain.subarray(1);
  if (plain[0] === CONTENT.end) return fail(end, "closed by the peer");
  if (plain[0] === CONTENT.read) return onRead(end, content);
  end.readBytes += content.length;
  end.events.data(content);
  if (end.isClosed || end.readBytes < ACKNOWLEDGE_BYTES) return;
  const read = new Uint8Array(4);
  writeU32(read, 0, end.readBytes);
  end.readBytes = 0;
  say(end, CONTENT.read, read);
}

function onRead(end: End, content: Bytes): void {
  const before = bufferedBytes(end);
  const bytes = content.length === 4 ? readU32(content, 0) : 0;
  noteRead(end.window, bytes, end.world.nowMs());
  if (before > BUFFER_LOW_BYTES && bufferedBytes(end) <= BUFFER_LOW_BYTES) end.events.drained();
}

const bufferedBytes = ({ transports, transport, window }: End): number =>
  transport !== null && transports.isIndirect(transport) ? unreadBytes(window) : queuedBytes(window);

function say(end: End, kind: number, content: Uint8Array): void {
  if (end.channel === null || end.transport === null) return;
  if (!end.transports.send(end.transport, encrypt(end, end.channel, kind, content)))
    fail(end, "the connection accepts no more data");
}

function encrypt(end: End, channel: EncryptedChannel, kind: number, content: Uint8Array = NOTHING): Bytes {
  const message = outgoing.subarray(0, 2 + content.length + TAG_BYTES);
  message[0] = KIND.encrypted;
  message[1] = kind;
  message.set(content, 2);
  channel.encrypt(++end.encrypted, message.subarray(1, -TAG_BYTES), message.subarray(1));
  return message;
}

function fail(end: End, detail: string): void {
  if (end.isClosed) return;
  shut(end);
  end.events.closed(detail);
}

/** Tells the other end, if there is a way. */
function shut(end: End): void {
  if (end.isClosed) return;
  end.isClosed = true;
  if (end.channel !== null && end.transport !== null)
    end.transports.send(end.transport, encrypt(end, end.channel, CONTENT.end));
  end.transports.close();
}

interface SendWindow {
  sentBytes: number;
  readBytes: number;
  /** The frames after which the receiver will acknowledge, oldest first. */
  readonly marks: Mark[];
  /** `sentBytes` at the newest mark. */
  markedBytes: number;
  shortestTripMs: number;
  /** The bytes that the path carries without a queue. */
  transitBytes: number;
}

interface Mark {
  readonly sentBytes: number;
  readonly unreadBytes: number;
  readonly atMs: number;
}

/** The receiver acknowledges after each frame that brings its unacknowledged bytes to this number. */
export const ACKNOWLEDGE_BYTES = BUFFER_LOW_BYTES / 2;
/** P23: bounds the memory that a peer occupies when it stops reading. Allows 40 MB/s at a round trip of 100 ms. */
export const TRANSIT_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Estimates how many sent bytes of an encrypted link are waiting in a queue. The receiver's acknowledgements show only how many
 * bytes are unread, and on a long path most of those are in transit. If they counted as queued, the mux would send
 * BUFFER_HIGH_BYTES per round trip, and a vote would wait a round trip behind a block. As in TCP Vegas, the share of the bytes
 * that is in transit is the shortest round trip divided by the current one.
 */
export const createSendWindow = (): SendWindow => ({
  sentBytes: 0,
  readBytes: 0,
  marks: [],
  markedBytes: 0,
  shortestTripMs: Number.POSITIVE_INFINITY,
  transitBytes: 0,
});

export const unreadBytes = ({ sentBytes, readBytes }: SendWindow): number => sentBytes - readBytes;

export const queuedBytes = (window: SendWindow): number => Math.max(0, unreadBytes(window) - window.transitBytes);

export function noteSent(window: SendWindow, bytes: number, nowMs: () => number): void {
  window.sentBytes += bytes;
  if (window.sentBytes - window.markedBytes < ACKNOWLEDGE_BYTES) return;
  window.markedBytes = window.sentBytes;
  window.marks.push({ sentBytes: window.sentBytes, unreadBytes: unreadBytes(window), atMs: nowMs() });
}

/** @param bytes as the peer reports them, which may be more than were sent */
export function noteRead(window: SendWindow, bytes: number, nowMs: number): void {
  const { marks } = window;
  window.readBytes = Math.min(window.sentBytes, window.readBytes + bytes);
  const mark = marks.splice(0, marks.findLastIndex(({ sentBytes }) => sentBytes <= window.readBytes) + 1).at(-1);
  if (mark === undefined || nowMs <= mark.atMs) return;
  const tripMs = nowMs - mark.atMs;
  window.shortestTripMs = Math.min(window.shortestTripMs, tripMs);
  const transit = Math.min(TRANSIT_BYTES_MAX, Math.floor((mark.unreadBytes * window.shortestTripMs) / tripMs));
  // A sender with little to send says nothing about the path, so only a long queue lowers the estimate.
  const isCongested = mark.unreadBytes - transit > BUFFER_HIGH_BYTES;
  window.transitBytes = isCongested ? transit : Math.max(transit, window.transitBytes);
}
