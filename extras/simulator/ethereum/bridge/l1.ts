/** A model of the Layer 1: an inbox, and the rules of the portal (B5). It has its own hashes, which follow the contract. */
import { encodePacked } from "ox/AbiParameters";
import { keccak256 } from "ox/Hash";
import { concat, fromNumber, type Hex, padLeft } from "ox/Hex";
import { getSignPayload } from "ox/TypedData";
import type { Deposit } from "@/extras/bridge/format/deposit";
import type { Output } from "@/extras/bridge/format/output";
import type { BridgeView, CertifiedView, PortalReading } from "@/extras/bridge/format/view";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import type { BridgeRun, L1, Portal } from "./types";

export const NEW_PORTAL: Portal = { newest: null, isFrozen: false };
export const L1_PARAMS = { chainId: 900, deadlineSeconds: 10 };

export const word = (value: number | bigint): Hex => fromNumber(value, { size: 32 });

export function addDeposit({ inbox }: L1, deposit: Deposit, atMs: number): void {
  const { from, to, mint, value, gasLimit, data } = deposit;
  const words = [padLeft(from), padLeft(to), ...[mint, value, gasLimit].map(word), keccak256(data)];
  inbox.push({ deposit, atMs, hash: keccak256(concat(inbox.at(-1)?.hash ?? word(0), ...words)) });
}

export function setPortal(l1: L1, portal: Portal, atMs: number): void {
  l1.portal = portal;
  l1.history.push({ atMs, portal });
}

/** Drops the outputs and the freeze after this time. The later deposits come back in reverse order, in other blocks. */
export function reorganize(l1: L1, fromMs: number, nowMs: number): void {
  const later = <T extends { readonly atMs: number }>(list: T[]): T[] =>
    list.splice(list.findLastIndex(({ atMs }) => atMs <= fromMs) + 1);
  later(l1.history);
  l1.portal = l1.history.at(-1)?.portal ?? NEW_PORTAL;
  for (const { deposit } of later(l1.inbox).reverse())
    addDeposit(l1, { ...deposit, sourceHash: keccak256(deposit.sourceHash) }, nowMs);
}

export const isOverdue = ({ inbox, portal }: L1, nowMs: number): boolean =>
  nowMs - (inbox[portal.newest?.deposits ?? 0]?.atMs ?? nowMs) > 1000 * L1_PARAMS.deadlineSeconds;

/** What an endpoint answers whose newest block is of this time. */
export function readAt({ inbox, history }: L1, timeMs: number, first: number): PortalReading {
  const { newest, isFrozen } = history.findLast(({ atMs }) => atMs <= timeMs)?.portal ?? NEW_PORTAL;
  const deposits = inbox.slice(first, first + 64).flatMap(({ deposit, atMs }) => (atMs <= timeMs ? [deposit] : []));
  return { outputNumber: newest?.number ?? 0, l2BlockNumber: newest?.l2BlockNumber ?? 0, isFrozen, first, deposits };
}

export const newestAt = ({ foreign, history }: L1, timeMs: number): Output | null =>
  foreign !== null && foreign.atMs <= timeMs
    ? foreign.output
    : (history.findLast(({ atMs }) => atMs <= timeMs)?.portal.newest ?? null);

/** Why `submit` reverts on a portal that is not frozen; null if it takes the output. */
export function refusalOf(
  run: BridgeRun,
  { newest }: Portal,
  view: BridgeView,
  certified: CertifiedView,
): string | null {
  const { output, members, signatures } = certified;
  const committee = newest?.nextCommittee ?? view.firstCommittee;
  if (output.number <= (newest?.number ?? 0)) return "an old output";
  if (output.committee !== committee || keccak256(encodePacked(["address[]"], [members])) !== committee)
    return "another committee";
  if (output.deposits < (newest?.deposits ?? 0)) return "fewer deposits than before";
  if (output.inboxHash !== (output.deposits === 0 ? word(0) : run.l1.inbox[output.deposits - 1]?.hash))
    return "a false inbox";
  const digest = digestOf(view, output);
  const places = (signatures.slice(2).match(/.{130}/g) ?? []).map((digits) => {
    const signed = run.signatures.get(`0x${digits}`);
    return signed?.digest === digest ? members.indexOf(signed.signer) : -1;
  });
  const isOrdered = places.every((place, at) => place > (places[at - 1] ?? -1));
  return isOrdered && places.length === quorumOf(members.length) ? null : `the votes of the members [${places}]`;
}

const OUTPUT = [
  { name: "number", type: "uint64" },
  { name: "l2BlockNumber", type: "uint64" },
  { name: "outputRoot", type: "bytes32" },
  { name: "deposits", type: "uint64" },
  { name: "inboxHash", type: "bytes32" },
  { name: "committee", type: "bytes32" },
  { name: "nextCommittee", type: "bytes32" },
] as const;

export function digestOf({ portal }: BridgeView, output: Output): Hex {
  const { number, l2BlockNumber, deposits } = output;
  return getSignPayload({
    domain: { name: "Roundtable Bridge", version: "1", chainId: L1_PARAMS.chainId, verifyingContract: portal ?? "0x" },
    types: { Output: OUTPUT },
    primaryType: "Output",
    message: { ...output, number: BigInt(number), l2BlockNumber: BigInt(l2BlockNumber), deposits: BigInt(deposits) },
  });
}
