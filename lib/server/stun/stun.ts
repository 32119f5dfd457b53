/**
 * Responds to STUN Binding requests (RFC 8489) with the sender's address, and ignores everything else. A response has
 * at most {@link RESPONSE_BYTES_MAX} bytes, which makes it useless for amplification attacks with a forged sender. The
 * socket is in stunSocket.ts.
 */
import { isIPv4, isIPv6 } from "node:net";

/** RFC 8489 §5. */
const HEADER_BYTES = 20;
const MAGIC_COOKIE = 0x2112_a442;
const BINDING_REQUEST = 0x0001;
const BINDING_SUCCESS = 0x0101;
const BINDING_ERROR = 0x0111;

const ERROR_CODE = 0x0009;
const UNKNOWN_ATTRIBUTES = 0x000a;
const XOR_MAPPED_ADDRESS = 0x0020;
/** USERNAME, MESSAGE-INTEGRITY, REALM, NONCE and the like: ignored, because this server needs no credentials. */
const IGNORED: readonly number[] = [0x0006, 0x0008, 0x0014, 0x0015, 0x001c, 0x001d, 0x001e];
/** Unknown attributes from this type on may be ignored (§14). */
const OPTIONAL_FROM = 0x8000;

/** Browsers' requests have 20 to 60 bytes. Any network carries this many bytes without fragmentation (§6.1). */
export const REQUEST_BYTES_MAX = 548;
/** Maximum number of unknown attributes listed in an error response. */
const UNKNOWN_MAX = 8;
/** The size of a response to an IPv6 address, and of an error response with eight unknown attributes. */
export const RESPONSE_BYTES_MAX = 48;

/** The sender of a request, as the socket reports it. */
export interface Asker {
  /** IPv4, IPv6, or an IPv4-mapped IPv6 address. */
  readonly address: string;
  readonly port: number;
}

/** The response to a datagram; undefined if the datagram is ignored. */
export function respondToStun(request: Uint8Array, { address, port }: Asker): Uint8Array | undefined {
  const unknown = unknownAttributes(request);
  if (unknown === undefined) return undefined;
  const transaction = request.subarray(4, HEADER_BYTES);
  if (unknown.length > 0)
    return message(BINDING_ERROR, transaction, [
      ...attribute(ERROR_CODE, [0, 0, 4, 20]),
      ...attribute(UNKNOWN_ATTRIBUTES, unknown.slice(0, UNKNOWN_MAX).flatMap(u16)),
    ]);
  const bytes = addressBytes(address);
  if (bytes === undefined) return undefined;
  // §14.2: masked, because some routers rewrite everything that looks like an address.
  const masked = bytes.map((byte, at) => byte ^ (transaction[at] ?? 0));
  const family = bytes.length === 4 ? 1 : 2;
  return message(
    BINDING_SUCCESS,
    transaction,
    attribute(XOR_MAPPED_ADDRESS, [0, family, ...u16(port ^ (MAGIC_COOKIE >>> 16)), ...masked]),
  );
}

/** The types of the unknown attributes that must not be ignored; undefined if this is not a Binding request. */
function unknownAttributes(request: Uint8Array): readonly number[] | undefined {
  if (request.length < HEADER_BYTES || request.length > REQUEST_BYTES_MAX) return undefined;
  const view = new DataView(request.buffer, request.byteOffset, request.length);
  const isBinding = view.getUint16(0) === BINDING_REQUEST && view.getUint32(4) === MAGIC_COOKIE;
  if (!isBinding || view.getUint16(2) !== request.length - HEADER_BYTES || request.length % 4 !== 0) return undefined;
  const unknown: number[] = [];
  for (let at = HEADER_BYTES; at < request.length; ) {
    const type = view.getUint16(at);
    at += 4 + padded(view.getUint16(at + 2));
    if (at > request.length) return undefined;
    if (type < OPTIONAL_FROM && !IGNORED.includes(type)) unknown.push(type);
  }
  return unknown;
}

const message = (type: number, transaction: Uint8Array, body: readonly number[]): Uint8Array =>
  Uint8Array.from([...u16(type), ...u16(body.length), ...transaction, ...body]);

const attribute = (type: number, value: readonly number[]): readonly number[] => [
  ...u16(type),
  ...u16(value.length),
  ...value,
  ...Array.from({ length: padded(value.length) - value.length }, () => 0),
];

const u16 = (value: number): readonly [number, number] => [(value >>> 8) & 0xff, value & 0xff];

/** Attributes begin at multiples of four bytes. */
const padded = (length: number): number => Math.ceil(length / 4) * 4;

/** The address in 4 or 16 bytes. An IPv4-mapped IPv6 address counts as IPv4. */
function addressBytes(text: string): readonly number[] | undefined {
  const address = text.replace(/%.*$/, "").replace(/^::ffff:(?=[\d.]+$)/i, "");
  if (isIPv4(address)) return address.split(".").map(Number);
  if (!isIPv6(address) || address.includes(".")) return undefined;
  const [head = [], tail] = address.split("::").map((half) => half.split(":").filter((group) => group !== ""));
  const zeros = Array.from({ length: 8 - head.length - (tail?.length ?? 0) }, () => "0");
  return [...head, ...(tail === undefined ? [] : zeros), ...(tail ?? [])].flatMap((group) =>
    u16(Number.parseInt(group, 16)),
  );
}
