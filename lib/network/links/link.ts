/**
 * Implements LinkFactory with WebRTC through simple-peer 9.11.1, which is no longer developed; its pitfalls are handled
 * here. Import this only where there is WebRTC: in a page, or in Node with @roamhq/wrtc. Signals are validated by
 * sdp.ts, sending is scheduled by mux.ts, and liveness is decided by peerLink.ts.
 */
import "./withoutWebStorage";
import SimplePeer from "simple-peer/simplepeer.min.js";
import { assert, present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { messageOf } from "@/lib/base/messageOf";
import type { DataChannel } from "@/lib/network/meshPort";
import { type After, type SendBuffer, watchBuffer } from "./drain";
import { FRAME_BYTES_MAX } from "./frames";
import type { LinkEvents, LinkFactory } from "./ports";
import { type RoundTrip, watchRoundTrip } from "./roundTrip";
import type { CheckedSignal } from "./sdp";
import { candidateBody } from "./sdp";

export interface WebRtc {
  readonly RTCPeerConnection: typeof RTCPeerConnection;
  readonly RTCSessionDescription: typeof RTCSessionDescription;
  readonly RTCIceCandidate: typeof RTCIceCandidate;
}

export interface LinkDeps {
  readonly rtc: WebRtc;
  /** Always passed on, even if empty: without a list simple-peer uses public STUN servers. */
  readonly iceServers: readonly RTCIceServer[];
  /** Runs a callback once after a delay; used only where there is no `bufferedamountlow` event (drain.ts). */
  readonly after: After;
}

/**
 * Both sides create the second channel with this id, so that it need not be announced. simple-peer's own channel has id
 * 0 or 1; Chromium allows ids up to 1023.
 */
const DATA_CHANNEL_ID = 101;

export const createLinkFactory =
  (deps: LinkDeps): LinkFactory =>
  (initiator, events) => {
    const tap: Tap = { pc: null, channel: null, data: null, onExtraChannel: () => undefined };
    const peer = new SimplePeer({
      initiator,
      trickle: true,
      objectMode: true,
      channelConfig: { ordered: true },
      config: { iceServers: [...deps.iceServers] },
      wrtc: tapped(deps.rtc, tap),
    });
    const end: End = { peer, tap, events, ended: false, buffer: null, trip: null };
    listen(end, deps.after);
    return {
      // Null if the RTCPeerConnection constructor threw, say because of a TURN server without credentials or too many
      // connections. simple-peer catches that and reports it as an `error` event after this task.
      data: tap.data,
      get bufferedBytes() {
        return end.buffer?.bytes ?? 0;
      },
      // ICE asks the other side every few seconds, in a thread that no page keeps busy.
      get isReached() {
        const state = tap.pc?.iceConnectionState;
        return state === "connected" || state === "completed";
      },
      get roundTripMs() {
        return end.trip?.leastMs ?? null;
      },
      // simple-peer throws on a destroyed peer, and browsers on a candidate they cannot read.
      signal(signal) {
        if (signal.type !== "candidate" && signal.isEncrypted) fail(end, "got a response for a different link type");
        else attempt(end, () => peer.signal(signalData(signal)));
      },
      send(frame) {
        assert(frame.length <= FRAME_BYTES_MAX, "a frame fits one send");
        attempt(end, () => peer.send(frame));
        end.buffer?.sent(frame.length);
      },
      close: () => shut(end),
    };
  };

interface End {
  readonly peer: SimplePeer.Instance;
  readonly tap: Tap;
  readonly events: LinkEvents;
  ended: boolean;
  /** Null until the channel is open. */
  buffer: SendBuffer | null;
  trip: RoundTrip | null;
}

/** simple-peer's private objects, captured by the RTCPeerConnection subclass that it is given. */
interface Tap {
  pc: RTCPeerConnection | null;
  channel: RTCDataChannel | null;
  /** The second channel; browsers allow its transfer only in the task that created it. */
  data: RTCDataChannel | null;
  onExtraChannel: () => void;
}

function tapped(rtc: WebRtc, tap: Tap): WebRtc {
  function take(channel: RTCDataChannel): void {
    if (tap.channel === null) tap.channel = channel;
    else tap.onExtraChannel();
  }
  class TappedConnection extends rtc.RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      tap.pc = this;
      tap.data = super.createDataChannel("data", { negotiated: true, id: DATA_CHANNEL_ID, ordered: true });
      this.addEventListener("datachannel", ({ channel }) => take(channel));
    }
    override createDataChannel(label: string, options?: RTCDataChannelInit): RTCDataChannel {
      const channel = super.createDataChannel(label, options);
      take(channel);
      return channel;
    }
  }
  const { RTCSessionDescription, RTCIceCandidate } = rtc;
  return { RTCPeerConnection: TappedConnection, RTCSessionDescription, RTCIceCandidate };
}

/**
 * Must run in the task that made the peer: data can come before `connect`, and an `error` without listener is thrown.
 */
function listen(end: End, after: After): void {
  const { peer, tap, events } = end;
  if (tap.pc !== null) {
    const report = createGathering(tap.pc, after, (kind, body) => {
      if (!end.ended) events.signal(kind, body);
    });
    peer.on("signal", report);
    tap.pc.addEventListener("iceconnectionstatechange", () => {
      if (!end.ended) events.reachChanged?.();
    });
  }
  peer.on("connect", () => {
    if (!end.ended) open(end, after);
  });
  // This bypasses simple-peer's stream, which would set two timers for each message. Null is the end of that stream.
  peer.push = (chunk: unknown) => {
    if (end.ended || chunk === null) return false;
    // simple-peer makes this view from the ArrayBuffer of the message's event.
    if (chunk instanceof Uint8Array) events.data(chunk as Bytes);
    else fail(end, "got a text message, want bytes");
    return true;
  };
  peer.on("error", (error) => fail(end, error.message));
  peer.on("close", () => fail(end, "closed by the peer or the browser"));
  // simple-peer would use a channel opened by the other side in place of its own.
  tap.onExtraChannel = () => fail(end, "got a second data channel, want one");
}

function signalData(signal: CheckedSignal): SimplePeer.SignalData {
  if (signal.type !== "candidate") return { type: signal.type, sdp: signal.sdp };
  const { candidate, sdpMid, sdpMLineIndex } = signal;
  return { type: "candidate", candidate: { candidate, sdpMid, sdpMLineIndex } as RTCIceCandidate };
}

function open(end: End, after: After): void {
  const channel = present(end.tap.channel, "the channel of a connected peer");
  end.buffer = watchBuffer(
    channel as DataChannel,
    after,
    () => end.ended,
    () => end.events.drained(),
  );
  end.trip = end.tap.pc && watchRoundTrip(end.tap.pc, after, () => end.ended);
  end.events.open();
}

function attempt(end: End, run: () => void): void {
  if (end.ended) return;
  try {
    run();
  } catch (cause) {
    fail(end, messageOf(cause));
  }
}

function fail(end: End, detail: string): void {
  if (end.ended) return;
  shut(end);
  end.events.closed(detail);
}

function shut(end: End): void {
  if (end.ended) return;
  end.ended = true;
  // simple-peer closes it only in a later microtask, which does not run when the page is unloaded.
  end.tap.pc?.close();
  end.peer.destroy();
}

// Sends a description together with the candidates that its side finds at once. Apart they are up to a dozen dial messages
// for each end of a link, all of them signed, carried and verified, and 64 tabs that meet at a table have 2,016 links.

/** A description waits until no candidate has come for this long. This machine's addresses come within a few ms. */
export const QUIET_MS = 40;
/** A machine without any address has no candidate. */
const GATHER_MS = 1_000;
/**
 * Ways by TCP, of which Node finds one for each address, are for those who cannot reach each other by UDP. Each would take
 * both ends several open files and connections, whether it is needed or not.
 */
export const TCP_AFTER_MS = 5_000;
const IS_TCP = / tcp /i;
const TCP_LINES = /a=candidate:[^\r\n]* tcp [^\r\n]*\r\n/gi;
/** Of a machine's loopback, which Node tells too. At another machine it would lead to that one itself. */
const LOOPBACK_LINES = /a=candidate:[^\r\n]* (?:127\.[\d.]+|::1) \d+ typ host[^\r\n]*\r\n/gi;

interface Gathering extends Pick<RTCPeerConnection, "localDescription" | "iceGatheringState" | "iceConnectionState"> {
  addEventListener(type: "icegatheringstatechange", handler: () => void): void;
}

/** @returns what takes simple-peer's signals */
export function createGathering(
  connection: Gathering,
  after: After,
  signal: LinkEvents["signal"],
): (data: SimplePeer.SignalData) => void {
  let held: "offer" | "answer" | null = null;
  let isSent = false;
  let found = 0;

  /** The description has every candidate in it that was found before, but for those by TCP. */
  function release(): void {
    const sdp = held && connection.localDescription?.sdp;
    if (held === null || !sdp) return;
    const kind = held;
    held = null;
    isSent = true;
    const transports = sdp.replace(TCP_LINES, "");
    const outward = transports.replace(LOOPBACK_LINES, "");
    // Without a network, validators of one machine have nothing else.
    signal(kind, outward.includes("a=candidate:") ? outward : transports);
  }

  function releaseWhenQuiet(): void {
    const last = found;
    after(QUIET_MS, () => found === last && release());
  }

  function onCandidate(body: string): void {
    if (IS_TCP.test(body)) return after(TCP_AFTER_MS, () => isConnecting(connection) && signal("candidate", body));
    found++;
    if (isSent) signal("candidate", body);
    else releaseWhenQuiet();
  }

  connection.addEventListener("icegatheringstatechange", () => {
    if (connection.iceGatheringState === "complete") release();
  });
  return (data) => {
    if (data.type === "candidate") return onCandidate(candidateBody(data.candidate));
    if (data.type !== "offer" && data.type !== "answer") return;
    held = data.type;
    if (connection.iceGatheringState === "complete") release();
    else if (found > 0) releaseWhenQuiet();
    after(GATHER_MS, release);
  };
}

const isConnecting = ({ iceConnectionState }: Gathering): boolean =>
  iceConnectionState === "new" || iceConnectionState === "checking";
