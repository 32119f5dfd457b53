/**
 * Sends a description together with the candidates that its side finds at once. Apart they are up to a dozen dial messages
 * for each end of a link, all of them signed, carried and verified, and 64 tabs that meet at a table have 2,016 links.
 */
import type SimplePeer from "simple-peer/simplepeer.min.js";
import type { After } from "./drain";
import type { LinkEvents } from "./ports";
import { candidateBody } from "./sdp";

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
