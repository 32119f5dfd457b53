/** The server's relay on virtual time, without its limits. */
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import type { RelaySocket } from "@/lib/network/links/ports";
import type { SessionId } from "@/lib/network/signaling/fields";
import { PACKET_HEADER_BYTES, PEER_BYTES, ROUTE } from "@/lib/network/signaling/relayPacket";
import type { VirtualTime } from "./virtualTime";

export interface MemoryRelay {
  /** Null while the server is down. */
  open(session: SessionId): RelaySocket | null;
  /** Closes every socket. With `isSilent`, the clients are not told, as after a change of their network. */
  cut(isSilent?: boolean): void;
  /** The reason with which each new socket is closed; null if the relay works. */
  refusal: string | null;
  /** How long a new socket takes to open. */
  openingMs: number;
  /** By the start of the session key. */
  readonly sockets: Map<string, unknown>;
  opened: number;
  forwardedBytes: number;
}

type Emit = (type: string, event?: object) => void;

const LATENCY_MS = 20;

export function createMemoryRelay(time: VirtualTime, isUp: () => boolean): MemoryRelay {
  const sockets = new Map<string, Emit>();

  function forward(from: string, packet: Bytes): void {
    const emit = sockets.get(toHex(packet.subarray(1, 1 + PEER_BYTES)));
    if (emit === undefined) {
      packet[0] = ROUTE.none;
      return sockets.get(from)?.("message", { data: packet.slice(0, PACKET_HEADER_BYTES).buffer });
    }
    packet.set([ROUTE.arrived, ...fromHex(from)]);
    relay.forwardedBytes += packet.length;
    emit("message", { data: packet.buffer });
  }

  function open(session: SessionId): RelaySocket {
    const peer = session.slice(0, 2 * PEER_BYTES);
    const listeners = new Map<string, (event: never) => void>();
    const emit: Emit = (type, event = {}) => void time.after(LATENCY_MS, () => listeners.get(type)?.(event as never));
    const onArrival = (run: () => void) => void time.after(LATENCY_MS, () => sockets.get(peer) === emit && run());
    relay.opened++;
    time.after(relay.openingMs, () => {
      emit("open");
      if (relay.refusal === null) sockets.set(peer, emit);
      else emit("close", { code: 4_000, reason: relay.refusal });
    });
    return {
      binaryType: "blob",
      addEventListener: (type: string, listener: (event: never) => void) => void listeners.set(type, listener),
      send: (packet) => onArrival(() => forward(peer, packet)),
      close: () => onArrival(() => sockets.delete(peer)),
    };
  }

  const relay: MemoryRelay = {
    open: (session) => (isUp() ? open(session) : null),
    cut(isSilent = false) {
      if (!isSilent) for (const emit of sockets.values()) emit("close", { code: 1_006, reason: "" });
      sockets.clear();
    },
    refusal: null,
    openingMs: 0,
    sockets,
    opened: 0,
    forwardedBytes: 0,
  };
  return relay;
}
