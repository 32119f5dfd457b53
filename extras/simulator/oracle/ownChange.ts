/**
 * The oracle's own implementation of validator sets and changes (P28, P29): their encodings, their hashes, and the set
 * after a change. Like ownCodec.ts, it shares no code with lib/protocol/chain.
 */

import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import type { Amendment } from "@/lib/protocol/chain/amendment";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { ascii, sha256 } from "@/lib/protocol/crypto/hash";
import { bigEndian } from "./ownCodec";
import type { Member } from "./state";

export interface OwnChange {
  readonly does: "replace" | "add" | "remove" | "amend";
  readonly amendment: Amendment | null;
  readonly before: string;
  readonly until: number;
  readonly seat: number;
  readonly newcomer: Member | null;
  readonly id: string;
  readonly consent: Bytes;
  readonly approvals: readonly { readonly seat: number; readonly vouched: boolean; readonly signature: Bytes }[];
}

const DOES = { 1: "replace", 2: "add", 3: "remove", 4: "amend" } as const;
const HASH = 32;
const SIGNATURE = 64;

/** Decodes the change in a transaction's payload. Returns null if the payload is malformed or has trailing bytes. */
export function readChange(networkId: string, payload: Bytes): OwnChange | null {
  let at = 0;
  const take = (length: number): Bytes => {
    if (at + length > payload.length) throw new RangeError("the payload ends too early");
    at += length;
    return payload.slice(at - length, at);
  };
  const number = (length: number): number => take(length).reduce((sum, byte) => 256 * sum + byte, 0);
  const list = <T>(item: () => T): T[] => Array.from({ length: Math.min(number(4), payload.length) }, item);
  const value = () => ({ name: new TextDecoder().decode(take(number(4))), value: number(8) });
  const listing = () => ({
    list: number(1) === 0 ? ("readers" as const) : ("submitters" as const),
    key: toHex(take(HASH)) as PublicKey,
    isListed: number(1) === 1,
  });
  try {
    const does = DOES[number(1) as 1 | 2 | 3 | 4];
    if (does === undefined) return null;
    const about = { does, before: toHex(take(HASH)), until: number(8), seat: does === "amend" ? 0 : number(1) };
    const amendment = does === "amend" ? { values: list(value), keys: list(listing) } : null;
    const newcomer =
      does === "remove" || does === "amend"
        ? null
        : { signingKey: toHex(take(HASH)), vrfKey: toHex(take(HASH)), name: new TextDecoder().decode(take(number(4))) };
    const id = toHex(sha256(concatBytes(ascii("rt/change/v1"), fromHex(networkId), payload.slice(0, at))));
    const consent = take(SIGNATURE);
    const approvals = Array.from({ length: number(4) }, () => {
      const [seat, flag] = [number(1), number(1)];
      if (flag > 1) throw new RangeError("a flag is 0 or 1");
      return { seat, vouched: flag === 1, signature: take(SIGNATURE) };
    });
    return at === payload.length ? { ...about, amendment, newcomer, id, consent, approvals } : null;
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** The bytes that a newcomer signs to consent, and the bytes that a validator signs to approve. */
export const consented = (id: string): Bytes => concatBytes(ascii("rt/consent/v1"), fromHex(id));
export const approved = (id: string, seat: number, vouched: boolean): Bytes =>
  concatBytes(ascii("rt/approve/v1"), fromHex(id), Uint8Array.of(seat, vouched ? 1 : 0));

/** The hash that identifies a validator set in headers. */
export function hashOfSet(networkId: string, from: number, members: readonly Member[]): string {
  const parts = members.flatMap(({ signingKey, vrfKey, name }) => {
    const text = new TextEncoder().encode(name);
    return [fromHex(signingKey), fromHex(vrfKey), bigEndian(text.length, 4), text];
  });
  const bytes = concatBytes(bigEndian(from, 8), bigEndian(members.length, 4), ...parts);
  return toHex(sha256(concatBytes(ascii("rt/seats/v1"), fromHex(networkId), bytes)));
}

/** The members after a change. */
export function membersAfter(members: readonly Member[], { does, seat, newcomer }: OwnChange): readonly Member[] {
  const next = [...members];
  if (does === "remove") {
    const last = next.pop() as Member;
    if (seat < next.length) next[seat] = last;
  } else if (does !== "amend") next[does === "add" ? next.length : seat] = newcomer as Member;
  return next;
}
