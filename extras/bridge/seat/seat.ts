/** B1: which messages one seat sends, and when it repeats them. It has no clock or socket of its own, so the simulator runs it too. */

import { DEPOSITS_AHEAD_MAX, type Deposit, depositHash } from "@/extras/bridge/format/deposit";
import { type Body, encodeMessage } from "@/extras/bridge/format/messages";
import { outputDigest } from "@/extras/bridge/format/output";
import { ZERO_ADDRESS } from "@/extras/bridge/format/parts";
import {
  type BridgeView,
  type NewestOutput,
  type PortalReading,
  portalConflict,
  type SeatView,
} from "@/extras/bridge/format/view";
import type { StateSigner } from "@/extras/ethereum/certificates/signatures";
import type { Bytes } from "@/lib/base/bytes";
import { doubled } from "@/lib/base/doubled";
import type { StateBinding } from "@/lib/protocol/chain/stateBinding";

export interface Seat {
  /**
   * The payloads to submit now. The host calls it after each change of an argument, and about once a second.
   * @param view of an executor that has caught up
   * @param reading the newest one, or null
   * @param newest null until the seat has read it
   */
  next(view: BridgeView, reading: PortalReading | null, newest: NewestOutput | null, nowMs: number): readonly Bytes[];
}

/** A message is repeated until it has had its effect. A seat whose endpoint disagrees with the others slows down. */
const REPEAT_MS = { first: 3_000, longest: 30_000 };
/** Every table with a Layer 1 takes a transaction of 128 KiB. A deposit has fewer than 256 bytes besides its data. */
const REPORT_BYTES_MAX = 120 * 1024;

/** @param signer has the seat's bridge key, which `binding` names. A former validator has no binding, and only votes. */
export function createSeat(signer: StateSigner, binding: StateBinding | null): Seat {
  const sent = new Map<Body["type"], { readonly news: string; readonly atMs: number; readonly pauseMs: number }>();
  let reportedAt = 0;

  /** A message with other news than the last of its type is due at once. Null stands for the same news. */
  function isDue(type: Body["type"], news: string | null, nowMs: number): boolean {
    const last = sent.get(type);
    const isRepeated = last !== undefined && (news === null || news === last.news);
    if (isRepeated && nowMs < last.atMs + last.pauseMs) return false;
    const pauseMs = isRepeated ? doubled(last.pauseMs, REPEAT_MS.longest) : REPEAT_MS.first;
    sent.set(type, { news: news ?? last?.news ?? "", atMs: nowMs, pauseMs });
    return true;
  }

  function report(view: BridgeView, own: SeatView, reading: PortalReading, nowMs: number): Body | null {
    const { tableHeight, accepted: first } = view;
    const { outputNumber, l2BlockNumber, isFrozen } = reading;
    const deposits = unaccepted(view, reading);
    const hashes = deposits.map(depositHash).join();
    const isRecorded = outputNumber === own.outputNumber && isFrozen === own.isFrozen && hashes === own.deposits.join();
    // A deposit is accepted only from a report that has its bytes, so even a recorded one is repeated.
    if (isRecorded && deposits.length === 0) return null;
    // The chain would ignore a second report of one height, unless the first is lost.
    const isNews = !isRecorded && tableHeight > reportedAt;
    if (!isDue("report", isNews ? `${outputNumber} ${isFrozen} ${hashes}` : null, nowMs)) return null;
    reportedAt = tableHeight;
    return { type: "report", tableHeight, outputNumber, l2BlockNumber, isFrozen, first, deposits };
  }

  return {
    next(view, reading, newest, nowMs) {
      const { networkId, open, portal } = view;
      if (view.isFrozen) return [];
      const payloads: Bytes[] = [];
      const send = (body: Body | null, sign = signer.sign) =>
        body && payloads.push(encodeMessage(networkId, body, sign));
      const own = view.seats.find(({ signingKey }) => signingKey === binding?.signingKey);
      if (binding !== null && own?.address === null && isDue("binding", "", nowMs))
        send({ type: "binding", ...binding });
      // B4: a chain that lacks an output of the portal may lack withdrawals that the portal has paid.
      const isPortalsChain = newest !== null && portalConflict(view, newest) === null;
      if (own?.address === signer.address && reading !== null && (isPortalsChain || reading.isFrozen))
        send(report(view, own, isPortalsChain ? reading : onlyFreeze(own), nowMs));
      if (!isPortalsChain) return payloads;
      // B2: a validator that has lost its seat is a member until the handover is certified.
      const mayVote = view.committee.includes(signer.address) && !open?.signers.includes(signer.address);
      if (portal !== null && open !== null && mayVote && isDue("vote", `${open.output.number}`, nowMs))
        send({ type: "vote", number: open.output.number }, () =>
          signer.sign(outputDigest({ chainId: view.l1ChainId, portal }, open.output)),
        );
      return payloads;
    },
  };
}

/** B2: whether an output is open whose committee has a former validator. That can be the handover, or an output before it. */
export const awaitsLeaver = ({ open, committee, seats }: BridgeView): boolean =>
  open !== null &&
  committee.some((member) => member !== ZERO_ADDRESS && !seats.some(({ address }) => address === member));

/** A freeze ends every chain of the portal. Block 0 lets no node prune a state that an escape may need. */
const onlyFreeze = ({ outputNumber }: SeatView): PortalReading => ({
  outputNumber,
  l2BlockNumber: 0,
  isFrozen: true,
  first: 0,
  deposits: [],
});

/** The next deposits, as many as the chain would remember and one report can hold. */
function unaccepted({ accepted, executed }: BridgeView, { first, deposits }: PortalReading): readonly Deposit[] {
  if (first > accepted) return [];
  let bytes = 0;
  return deposits.slice(accepted - first, executed + DEPOSITS_AHEAD_MAX - first).filter(({ data }) => {
    bytes += 256 + data.length / 2;
    return bytes <= REPORT_BYTES_MAX;
  });
}
