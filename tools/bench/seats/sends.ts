/** Counts the messages and bytes that validators send over WebRTC data channels or TCP. */

import type { listenForTcp, TcpPort } from "@/extras/headless/tcp";
import { ok } from "@/lib/base/result";
import type { WebRtc } from "@/lib/network/links/link";

export interface Sends {
  messages: number;
  /** Includes frame headers and encryption overhead, but not the headers of SCTP, DTLS, UDP and TCP. */
  bytes: number;
  /** The number of open link ends. */
  links: number;
}

/** The first byte of a frame that begins a message (lib/network/links/frames.ts). */
const START = 32;

export function countSends(rtc: WebRtc, sends: Sends): WebRtc {
  class CountedConnection extends rtc.RTCPeerConnection {
    override createDataChannel(label: string, options?: RTCDataChannelInit): RTCDataChannel {
      const channel = super.createDataChannel(label, options);
      // The other channel carries only the handshake and heartbeats.
      if (options?.negotiated !== true) return channel;
      channel.addEventListener("open", () => {
        sends.links++;
        channel.addEventListener("close", () => sends.links--);
      });
      const send = channel.send.bind(channel) as (frame: Uint8Array) => void;
      channel.send = (frame: unknown) => {
        const bytes = frame as Uint8Array;
        if (bytes[0] === START) sends.messages++;
        sends.bytes += bytes.length;
        send(bytes);
      };
      return channel;
    }
  }
  return { ...rtc, RTCPeerConnection: CountedConnection };
}

/** Encrypted control frames, such as pings and flow-control credit, are shorter than this. */
const MESSAGE_BYTES_MIN = 40;

/** Wraps the validators' TCP listener so that it counts what is sent. */
export function countTcp(listen: typeof listenForTcp, sends: Sends): typeof listenForTcp {
  const counted = ({ open, ...port }: TcpPort): TcpPort => ({
    ...port,
    open(events) {
      const wires = open(events);
      const links = new Set<string>();
      return {
        ...wires,
        send(way, id, message) {
          if (!links.has(id)) sends.links++;
          links.add(id);
          if (message.length >= MESSAGE_BYTES_MIN) sends.messages++;
          sends.bytes += message.length;
          return wires.send(way, id, message);
        },
        close(id) {
          if (links.delete(id)) sends.links--;
          wires.close(id);
        },
      };
    },
  });
  return async (options) => {
    const port = await listen(options);
    return port.ok && port.value !== null ? ok(counted(port.value)) : port;
  };
}
