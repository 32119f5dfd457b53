/**
 * Validates SDP and ICE candidates before they reach the browser's WebRTC stack, to keep its attack surface small. An
 * offer or answer must describe exactly one data channel with exactly one certificate fingerprint, because the
 * handshake binds that fingerprint to the session key. For an encrypted link it has a public key in place of SDP, which is bound
 * in the same way. The sender's signature has been verified before.
 */

import type { Brand } from "@/lib/base/brand";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { err, ok, type Result } from "@/lib/base/result";

export type LinkSignalKind = "offer" | "answer" | "candidate";

export interface Description {
  readonly type: "offer" | "answer";
  readonly sdp: string;
  /** SHA-256 of the DTLS certificate, or the key of an encrypted link: 64 lower-case hexadecimal digits. */
  readonly fingerprint: string;
  /** For a link without WebRTC (encryptedLink.ts). */
  readonly isEncrypted: boolean;
}

/** RTCIceCandidateInit as simple-peer spells it. */
export interface Candidate {
  readonly type: "candidate";
  readonly candidate: string;
  readonly sdpMid: string | null;
  readonly sdpMLineIndex: number | null;
}

/** Made only by {@link parseSignal}. */
export type CheckedSignal = Brand<Description | Candidate, "CheckedSignal">;

/** A data-channel description is about 600 characters, and about 100 more for each candidate in it. */
export const SDP_CHARS_MAX = 16 * 1024;
const CANDIDATE_CHARS_MAX = 1_024;
const MID_CHARS_MAX = 16;

/** Validates one signaling body. The error says what was got and what is wanted. */
export function parseSignal(kind: LinkSignalKind, body: string): Result<CheckedSignal, string> {
  const parsed = kind === "candidate" ? parseCandidate(body) : parseDescription(kind, body);
  return parsed.ok ? ok(parsed.value as CheckedSignal) : parsed;
}

/** Encodes a candidate as a signaling body. The body of a description is its SDP. */
export const candidateBody = ({ candidate, sdpMid, sdpMLineIndex }: Omit<Candidate, "type">): string =>
  JSON.stringify({ candidate, sdpMid, sdpMLineIndex });

/** The body of an offer or answer for an encrypted link. @param publicKey 64 hexadecimal digits */
export const encryptedBody = (publicKey: string): string => `sealed ${publicKey}`;

/**
 * Says in an offer or answer that this side understands encrypted links, in a line that must come last. Every peer has the
 * first three features, but the last release uses them only if it reads their lines. A peer ignores the lines that it does not know.
 * @param allowsRarePings this side accepts rare pings while ICE reaches the peer (heartbeat.ts)
 */
export const withFeatures = (body: string, allowsRarePings = false): string =>
  isEncryptedBody(body)
    ? body
    : body + BUNDLES_LINE + TRAFFIC_LINE + FALLBACK_LINE + (allowsRarePings ? RARE_PINGS_LINE : "") + ENCRYPTED_LINE;

export const offersRarePings = (body: string): boolean => body.includes(RARE_PINGS_LINE);

export const offersEncryption = (body: string): boolean => isEncryptedBody(body) || body.endsWith(ENCRYPTED_LINE);

export const isEncryptedBody = (body: string): boolean => ENCRYPTED.test(body);

function parseDescription(type: "offer" | "answer", sdp: string): Result<Description, string> {
  const key = ENCRYPTED.exec(sdp)?.[1];
  if (key !== undefined) return ok({ type, sdp, fingerprint: key, isEncrypted: true });
  if (sdp.length > SDP_CHARS_MAX) return err(`got ${sdp.length} characters of SDP, want at most ${SDP_CHARS_MAX}`);
  if (!sdp.startsWith("v=0\r\n")) return err("got a body that does not begin like SDP");
  if (!PRINTABLE_LINES.test(sdp)) return err("got SDP with characters outside printable ASCII");
  const lines = sdp.split("\r\n");
  const media = lines.filter((line) => line.startsWith("m="));
  if (media.length !== 1 || !DATA_CHANNEL.test(media[0] ?? ""))
    return err(`got ${media.length} media sections, want exactly one data channel`);
  const fingerprints = lines.filter((line) => /^a=fingerprint:/i.test(line));
  const match = FINGERPRINT.exec(fingerprints[0] ?? "");
  if (fingerprints.length !== 1 || match?.[1] === undefined)
    return err(`got ${fingerprints.length} fingerprints, want exactly one SHA-256 fingerprint`);
  return ok({ type, sdp, fingerprint: match[1].replaceAll(":", "").toLowerCase(), isEncrypted: false });
}

function parseCandidate(body: string): Result<Candidate, string> {
  if (body.length > CANDIDATE_CHARS_MAX)
    return err(`got a candidate of ${body.length} characters, want at most ${CANDIDATE_CHARS_MAX}`);
  const fields = jsonObject(body);
  if (fields === undefined) return err("got a candidate that is not a JSON object");
  const { candidate, sdpMid, sdpMLineIndex, ...rest } = fields;
  if (Object.keys(rest).length > 0) return err("got a candidate with unknown fields");
  // Firefox sends an empty string as end-of-candidates.
  if (typeof candidate !== "string" || !/^(candidate:[\x20-\x7e]+)?$/.test(candidate))
    return err("got an invalid candidate");
  if (sdpMid !== null && !(typeof sdpMid === "string" && sdpMid.length <= MID_CHARS_MAX))
    return err("got a candidate with a bad sdpMid");
  // One media section: index 0. RTCIceCandidate throws when both are null.
  if (sdpMLineIndex !== 0 && !(sdpMLineIndex === null && sdpMid !== null))
    return err("got a candidate for a media section that does not exist");
  return ok({ type: "candidate", candidate, sdpMid, sdpMLineIndex });
}

function jsonObject(body: string): Record<string, unknown> | undefined {
  try {
    const value = boundedJson(body, JSON_LIMITS.request);
    return typeof value === "object" && value !== null && !Array.isArray(value) ? { ...value } : undefined;
  } catch {
    return undefined;
  }
}

const BUNDLES_LINE = "a=x-roundtable-bundles\r\n";
const TRAFFIC_LINE = "a=x-roundtable-traffic\r\n";
const FALLBACK_LINE = "a=x-roundtable-fallback\r\n";
const RARE_PINGS_LINE = "a=x-roundtable-patient\r\n";
const ENCRYPTED_LINE = "a=x-roundtable-sealed\r\n";
const ENCRYPTED = /^sealed ([0-9a-f]{64})$/;
const PRINTABLE_LINES = /^(?:[\x20-\x7e]*\r\n)*$/;
// RFC 8841 §5.1.
const DATA_CHANNEL = /^m=application \d{1,5} (?:UDP|TCP)\/DTLS\/SCTP webrtc-datachannel$/;
// RFC 8122 §5.
const FINGERPRINT = /^a=fingerprint:sha-256 ([0-9a-f]{2}(?::[0-9a-f]{2}){31})$/i;
