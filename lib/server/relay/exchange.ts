/**
 * Forwards packets between the relay's sockets of one room. A sender that exceeds a rate is slowed: its socket is not read
 * while its packets wait for their turn. A packet is dropped only if a queue stays full, and the sender is then told
 * that there is no route, which ends its link.
 */
import type { Duplex } from "node:stream";
import type { WebSocket } from "ws";
import type { TokenRate } from "@/lib/base/tokenBucket";
import { fullBucket, spend, type TokenBucket, tokensAt } from "@/lib/base/tokenBucket";
import type { RoomCode, SessionId } from "@/lib/network/signaling/fields";
import { PACKET_HEADER_BYTES, PEER_BYTES, ROUTE } from "@/lib/network/signaling/relayPacket";
import type { Buckets } from "@/lib/server/http/buckets";
import { createInbox, type Inbox } from "./inbox";
import type { RelayLimits } from "./limits";
import type { RelayCounts } from "./metrics";
import { createOutbox, type Outbox } from "./outbox";

export interface Room {
  readonly code: RoomCode;
  /** By the start of the session key, in hexadecimal. The newest socket comes last. */
  readonly members: Map<string, Member>;
  readonly bucket: TokenBucket;
  queuedBytes: number;
}

export interface Member {
  readonly socket: WebSocket;
  /** The connection below the WebSocket. */
  readonly wire: Duplex;
  readonly room: Room;
  readonly session: SessionId;
  readonly address: string;
  readonly isProxied: boolean;
  readonly openedAtMs: number;
  readonly inbox: Inbox;
  readonly outbox: Outbox<Member>;
  readonly patience: TokenBucket;
  /** Since when the first packet of the inbox has waited for a full queue. */
  blockedAtMs: number | null;
  notBeforeMs: number;
}

export interface ExchangeDeps {
  readonly limits: RelayLimits;
  readonly rooms: ReadonlyMap<RoomCode, Room>;
  /** The bytes that each address may still send. */
  readonly budgets: Buckets;
  readonly counts: RelayCounts;
  now(): number;
  onSpent(member: Member): void;
  /** Must end the member: the relay is out of memory, and this inbox is the longest queue. */
  onCrowded(member: Member): void;
  onNoRoute(room: RoomCode): void;
}

export const peerOf = (session: SessionId): string => session.slice(0, 2 * PEER_BYTES);

export type Exchange = ReturnType<typeof createExchange>;

export function createExchange(deps: ExchangeDeps) {
  const { counts } = deps;
  const giveTurns = createTurns<Member>(deps.limits, deps.now, (sender) => forward(deps, sender));
  return {
    memberOf(place: Pick<Member, "socket" | "wire" | "room" | "session" | "address" | "isProxied">): Member {
      const { socket, wire } = place;
      function onGrowth(bytes: number): void {
        place.room.queuedBytes += bytes;
        counts.queuedBytes += bytes;
      }
      const outbox = createOutbox<Member>((packet, done) => {
        // The packets of one turn share a system call.
        if (wire.writableCorked === 0) {
          wire.cork();
          process.nextTick(() => wire.uncork());
        }
        socket.send(packet, done);
      }, onGrowth);
      return {
        ...place,
        openedAtMs: deps.now(),
        inbox: createInbox(onGrowth),
        outbox,
        patience: fullBucket(),
        blockedAtMs: null,
        notBeforeMs: 0,
      };
    },
    /** @param packet has a header with the route `onward` */
    receive(sender: Member, packet: Buffer): void {
      sender.inbox.push(packet);
      if (sender.inbox.first === packet) giveTurns(sender);
      if (counts.queuedBytes > deps.limits.totalBytesMax) shed(deps, sender, sender);
      if (sender.inbox.first === undefined || sender.socket.isPaused) return;
      sender.socket.pause();
      counts.slowed++;
    },
  };
}

function forward(deps: ExchangeDeps, sender: Member): boolean {
  const { room, inbox } = sender;
  const packet = inbox.first as Buffer;
  const peer = packet.toString("hex", 1, 1 + PEER_BYTES);
  const receiver = room.members.get(peer);
  if (deps.now() < sender.notBeforeMs || waitsFor(deps, sender, receiver) || !pay(deps, sender, packet)) return false;
  inbox.shift();
  if (inbox.first === undefined && sender.socket.isPaused) sender.socket.resume();
  if (receiver === undefined) {
    deps.counts.unrouted++;
    deps.onNoRoute(room.code);
    respondWithNone(sender, peer, packet);
  } else {
    deps.counts.packets++;
    deps.counts.bytes += packet.length;
    receiver.outbox.push(sender, addressed(packet, ROUTE.arrived, peerOf(sender.session)));
  }
  shed(deps, receiver ?? sender, sender);
  return true;
}

/** Whether the sender waits for space in its queue at the receiver. */
function waitsFor({ limits, now }: ExchangeDeps, sender: Member, receiver: Member | undefined): boolean {
  if (sender.blockedAtMs !== null) spend(sender.patience, limits.patience, now() - sender.blockedAtMs, now());
  const queuedBytes = receiver?.outbox.queues.get(sender)?.bytes ?? 0;
  const waits = queuedBytes > limits.queueBytesMax / 2 && tokensAt(sender.patience, limits.patience, now()) > 1;
  sender.blockedAtMs = waits ? now() : null;
  return waits;
}

/** Charges the sender's address. Returns false if its budget is used up. */
function pay({ limits, budgets, now, onSpent }: ExchangeDeps, sender: Member, { length }: Buffer): boolean {
  const left = budgets.owe(sender.address, length, now());
  if (left < limits.address.burst / 4) sender.notBeforeMs = now() + (1_000 * length) / limits.sparingBytesPerSecond;
  if (left < 0) onSpent(sender);
  return left >= 0;
}

/** Restores the bounds of the queues. The longest queue goes first, so that a flood costs only its own links. */
function shed({ limits, counts, rooms, onCrowded }: ExchangeDeps, receiver: Member, sender: Member): void {
  function drop(
    to: Member | undefined,
    from = to && largest(to.outbox.queues, ([, { bytes }]) => bytes)?.[0],
  ): boolean {
    if (to === undefined || from === undefined) return false;
    const packets = to.outbox.drop(from);
    counts.dropped += packets.length;
    // Other links of the pair notice the gap at their next packet.
    if (from !== to) respondWithNone(from, peerOf(to.session), packets.at(-1) as Uint8Array);
    return true;
  }
  if ((receiver.outbox.queues.get(sender)?.bytes ?? 0) > limits.queueBytesMax) drop(receiver, sender);
  while (receiver.outbox.bytes > limits.receiverBytesMax && drop(receiver));
  while (counts.queuedBytes > limits.totalBytesMax) {
    const members = largest(rooms.values(), (room) => room.queuedBytes)?.members.values() ?? [];
    const member = largest(members, ({ inbox, outbox }) => Math.max(inbox.bytes, outbox.bytes));
    if (member !== undefined && member.inbox.bytes > member.outbox.bytes) onCrowded(member);
    else if (!drop(member)) return;
  }
}

function respondWithNone(sender: Member, peer: string, packet: Uint8Array): void {
  sender.outbox.push(sender, addressed(packet.subarray(0, PACKET_HEADER_BYTES), ROUTE.none, peer));
}

/** Makes a copy, because a waiting packet would otherwise keep the whole buffer of its read in memory. */
function addressed(packet: Uint8Array, route: number, peer: string): Buffer {
  const copy = Buffer.allocUnsafeSlow(packet.length);
  copy.set(packet);
  copy[0] = route;
  copy.write(peer, 1, "hex");
  return copy;
}

function largest<T>(items: Iterable<T>, sizeOf: (item: T) => number): T | undefined {
  let found: T | undefined;
  for (const item of items) if (found === undefined || sizeOf(item) > sizeOf(found)) found = item;
  return found;
}

// Decides whose packets the relay forwards next. Rooms take turns, and so do the senders of a room. A turn ends after a fixed
// cost, and the event loop runs between two turns. While the bucket of a room or of the server is empty, its senders wait.

/** As much as the largest packet, so that senders of small packets get the same share. */
const TURN_COST = 16 * 1024;
/** How often waiting senders are tried again. */
const RETRY_MS = 4;

interface Sender {
  readonly room: { readonly bucket: TokenBucket };
  /** Packets that have been read, and not forwarded yet. */
  readonly inbox: Pick<Inbox, "first">;
}

/**
 * @param forward forwards the first packet of the sender's inbox, or returns false if the sender has to wait
 * @returns a function that gives a sender turns until its inbox is empty
 */
function createTurns<S extends Sender>(
  limits: RelayLimits,
  now: () => number,
  forward: (sender: S) => boolean,
): (sender: S) => void {
  const waiting = new Map<Sender["room"], Set<S>>();
  const server = fullBucket();
  let isDue = false;
  let isRetrying = false;

  const has = (bucket: TokenBucket, rate: TokenRate): boolean => tokensAt(bucket, rate, now()) > 0;

  function serve(sender: S): boolean {
    let spent = 0;
    for (let packet = sender.inbox.first; packet !== undefined && spent < TURN_COST; packet = sender.inbox.first) {
      if (!forward(sender)) break;
      spent += packet.length + limits.packetCost;
    }
    spend(sender.room.bucket, limits.room, spent, now());
    spend(server, limits.server, spent, now());
    return spent > 0;
  }

  /** Serves the first sender that can proceed, and moves it and its room to the end of the line. */
  function takeTurn(): boolean {
    if (!has(server, limits.server)) return false;
    for (const [room, senders] of waiting) {
      if (!has(room.bucket, limits.room)) continue;
      for (const sender of senders) {
        if (!serve(sender) && sender.inbox.first !== undefined) continue;
        senders.delete(sender);
        if (sender.inbox.first !== undefined) senders.add(sender);
        waiting.delete(room);
        if (senders.size > 0) waiting.set(room, senders);
        return true;
      }
    }
    return false;
  }

  function run(): void {
    isDue = false;
    const hasServed = takeTurn();
    if (waiting.size === 0) return;
    if (hasServed) return runSoon();
    if (isRetrying) return;
    isRetrying = true;
    setTimeout(() => {
      isRetrying = false;
      runSoon();
    }, RETRY_MS).unref();
  }

  function runSoon(): void {
    if (!isDue) setImmediate(run);
    isDue = true;
  }

  return (sender) => {
    const { room } = sender;
    // A room in which no sender waits does not have to wait for the turns of other rooms.
    if (!waiting.has(room) && has(server, limits.server) && has(room.bucket, limits.room)) serve(sender);
    if (sender.inbox.first === undefined) return;
    waiting.set(room, (waiting.get(room) ?? new Set<S>()).add(sender));
    runSoon();
  };
}
