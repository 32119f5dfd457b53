/** B2: the seats' bridge keys, and the committee that they form. */
import type { Hex } from "ox/Hex";
import { committeeHash } from "@/extras/bridge/format/output";
import { ZERO_ADDRESS } from "@/extras/bridge/format/parts";
import type { SeatKeys } from "@/extras/ethereum/chain/types";
import { fromHex } from "@/lib/base/bytes";
import { quorum } from "@/lib/protocol/chain/quorum";
import { bindingBytes, type StateBinding } from "@/lib/protocol/chain/stateBinding";
import { verifyZip215 } from "@/lib/protocol/crypto/ed25519";
import { type BridgeState, newSeat } from "./state";

/** A seat that never binds a key must not hold the bridge up. Each handover costs gas, so the committee waits this long for it. */
const BINDING_MS = 30_000;

export const awaitsBinding = ({ seats }: BridgeState, signingKey: string): boolean =>
  seats.some((seat) => seat.signingKey === signingKey && seat.address === null);

export function withBinding(
  state: BridgeState,
  { networkId, nowMs }: { networkId: string; nowMs: number },
  { signingKey, binding }: StateBinding,
  address: Hex,
): BridgeState {
  if (state.seats.some((seat) => seat.address === address)) return state;
  if (!verifyZip215(binding, bindingBytes(networkId, address), fromHex(signingKey))) return state;
  const seats = state.seats.map((seat) => (seat.signingKey === signingKey ? { ...seat, address } : seat));
  return { ...state, seats, changedAtMs: nowMs };
}

/** A validator that stays keeps its binding and its report, also under another seat number. */
export function withSeats(state: BridgeState, { from, signingKeys }: SeatKeys, nowMs: number): BridgeState {
  const seats = signingKeys.map((key) => state.seats.find(({ signingKey }) => signingKey === key) ?? newSeat(key));
  return { ...state, from, seats, changedAtMs: nowMs };
}

/** Null while the seats form no committee. */
export function wantedCommittee(state: BridgeState, nowMs: number): readonly Hex[] | null {
  const { seats, committee, changedAtMs } = state;
  const members = seats.map(({ address }) => address ?? ZERO_ADDRESS);
  if (members.length === committee.length && members.every((member, at) => member === committee[at])) return committee;
  const needed = nowMs - changedAtMs >= BINDING_MS ? quorum(seats.length) : seats.length;
  return seats.filter(({ address }) => address !== null).length >= needed ? members : null;
}

/** Forms the first committee, and notes that the seats need no handover. */
export function withCommittee(
  state: BridgeState,
  wanted: readonly Hex[] | null,
  portalOf: (committee: Hex) => Hex,
): BridgeState {
  if (state.portal === null && wanted !== null) {
    const firstCommittee = committeeHash(wanted);
    const portal = { address: portalOf(firstCommittee), firstCommittee };
    return { ...state, portal, committee: wanted, settledFrom: state.from };
  }
  const isSettled = state.portal === null || wanted === state.committee;
  return isSettled && state.settledFrom !== state.from ? { ...state, settledFrom: state.from } : state;
}
