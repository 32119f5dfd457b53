/**
 * P30, P40: a step (`SeatStep`) proves one change of the validator set or the parameters. It holds the header and the
 * certificate of the block that made the change, and the new validators. This file converts and encodes steps.
 */
import type { FinalityCertificate } from "./certificate";
import { certificateParts } from "./certificate";
import { listUpTo, type Part, struct } from "./codec";
import { type Header, headerPart } from "./header";
import type { NetworkId } from "./ids";
import { unboundedParamsPart } from "./paramsCodec";
import type { SeatStep } from "./proof";
import { isStamped, provesParams } from "./stamp";
import { SEATS_MAX, setHashOf, type ValidatorSet, validatorPart } from "./validatorSet";

export const setOfStep = ({ header, seats, params }: Omit<SeatStep, "certificate">): ValidatorSet => ({
  from: header.height + 1,
  seats,
  ...(params && { params }),
});

export const stepOf = (
  header: Header,
  certificate: FinalityCertificate,
  { seats, params }: ValidatorSet,
): SeatStep => ({
  header,
  certificate,
  seats,
  ...(params && { params }),
});

/**
 * Whether `header` commits to `set` as the next validator set, both to its validators and to its parameters. The header
 * must be that of a block that changes the set.
 */
export const namesSet = (networkId: NetworkId, header: Header, set: ValidatorSet): boolean =>
  header.seatsAfter === setHashOf(networkId, set) && provesParams(header.seedAfter, set.params);

/**
 * The encoding of a step: the header, the certificate, the seats and, optionally, the table's parameters. The
 * parameters are present exactly if the header's `seedAfter` contains their hash (stamp.ts). Every step has them from
 * the table's first amendment on.
 */
export function seatStepPart(certificate: Part<FinalityCertificate>): Part<SeatStep> {
  const plain = struct<Omit<SeatStep, "params">>({
    header: headerPart,
    certificate,
    seats: listUpTo(SEATS_MAX, validatorPart),
  });
  return {
    write(writer, step) {
      if (isStamped(step.header.seedAfter) !== (step.params !== undefined))
        throw new RangeError("got a step whose header and parameters disagree on whether the table is amended");
      plain.write(writer, step);
      if (step.params !== undefined) unboundedParamsPart.write(writer, step.params);
    },
    read(reader) {
      const step = plain.read(reader);
      return isStamped(step.header.seedAfter) ? { ...step, params: unboundedParamsPart.read(reader) } : step;
    },
  };
}

/** The most steps (proofs of validator set changes) in a list. The only limit is the list's 32-bit length field. */
const STEPS_MAX = 2 ** 32 - 1;

export const seatStepsPart = listUpTo(STEPS_MAX, seatStepPart(certificateParts(SEATS_MAX).finality));
