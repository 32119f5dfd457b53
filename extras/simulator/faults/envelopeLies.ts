/**
 * What a Byzantine validator does about envelopes. As a proposer it orders an altered copy in place of a victim's
 * envelope, hoping that honest validators publish the victim's shares, or it breaks the limits of P20. It also lies in
 * its answers (P38).
 */

import { primitivesOf } from "@/extras/simulator/world/primitives";
import { chance, pick, type Random, randomStream } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, isTwin, type World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { UnsignedAnswer } from "@/lib/protocol/envelope/answer";
import { envelopeIn, envelopePayload } from "@/lib/protocol/envelope/format";
import { type ImmediateAct, unknownBlock } from "@/lib/validator/faults/behaviour";
import { injectFault } from "./draws";
import { noise, signedAgain, unreadable } from "./envelopeMakers";
import { ALTERED_COPIES, FALSE_ANSWERS } from "./faultNames";
import { forgedProposal } from "./forgedProposal";

/** A liar exceeds `sealedMax` only up to this value, and not in every round, because those rounds decide nothing. */
const EXCESS = { sealedMax: 3, share: 0.15 };

/** What the host does in place of the act; null if it does the act. */
export function withEnvelopeLies(world: World, host: Host, act: ImmediateAct): readonly ImmediateAct[] | null {
  const { envelopes } = world.config;
  const sealedMax = host.node?.table.params.sealedMax;
  if (envelopes === undefined || !sealedMax || !host.liar || host.behaviours.length > 0 || isTwin(world, host))
    return null;
  return forgedProposal(host, act, ({ header, txIds, body }) => {
    // The stream belongs to the round, so that a proposal that is sent again is altered in the same way.
    const slot = `${header.height}/${header.round}`;
    const random = randomStream(world.seed, `envelope lie ${slot}`);
    if (!chance(random, envelopes.lies)) return null;
    const more = (length: number) => [...body, ...Array.from({ length }, () => unreadable(random, 0))];
    if (header.seatsAfter !== host.node?.table.setHash)
      return injectFault(world, "envelope in a change", slot) ? more(1) : null;
    if (sealedMax <= EXCESS.sealedMax && chance(random, EXCESS.share))
      return injectFault(world, "more envelopes than sealedMax", slot) ? more(sealedMax + 1) : null;
    const at = txIds.findIndex((id) => world.oracle.envelopes.sealed.has(id));
    const [victim, kind] = [body[at], pick(random, ALTERED_COPIES)];
    if (victim === undefined || !injectFault(world, kind, slot)) return null;
    return body.with(at, copyOf(world, random, victim, kind, header.proposer));
  });
}

function copyOf(
  world: World,
  random: Random,
  victim: Transaction,
  kind: (typeof ALTERED_COPIES)[number],
  ownSeat: number,
): Transaction {
  const envelope = present(envelopeIn(victim), "a well-formed envelope");
  switch (kind) {
    case "copy with the proposer's slot changed": {
      const slots = envelope.slots.map((slot, seat) =>
        seat === ownSeat ? { ...slot, sealedShare: noise(random, slot.sealedShare.length) } : slot,
      );
      return { ...victim, payload: envelopePayload({ ...envelope, slots }) };
    }
    case "copy under another one-time key": {
      const secret = noise(random, 32);
      const oneTimeKey = primitivesOf(world.config).publicKeyOf(secret);
      return signedAgain(world, victim, { ...envelope, oneTimeKey }, secret);
    }
    case "copy with another salt":
      return { ...victim, salt: noise(random, 4) };
    case "copy in another namespace":
      return { ...victim, namespace: victim.namespace + 1 };
  }
}

/** The answers that the host signs in place of a true one. */
export function answersInPlaceOf(world: World, host: Host, answer: UnsignedAnswer): readonly UnsignedAnswer[] {
  const { envelopes } = world.config;
  if (envelopes === undefined || !host.liar || isTwin(world, host)) return [answer];
  const random = streamOf(world, `false answers ${host.index}`);
  const kind = envelopes.late ? "withheld answer" : pick(random, FALSE_ANSWERS);
  if (
    !chance(random, envelopes.late ? 1 : envelopes.lies) ||
    !injectFault(world, kind, `${random.purpose}#${random.counter}`)
  )
    return [answer];
  const unfit = { ...answer, entries: answer.entries.map(({ txId }) => ({ txId, share: null })) };
  switch (kind) {
    case "withheld answer":
      return [];
    case "share falsely called unfit":
      return [unfit];
    case "false share":
      return [{ ...answer, entries: answer.entries.map(({ txId }) => ({ txId, share: noise(random, 32) })) }];
    case "conflicting answers":
      return [unfit, answer];
    case "answer for another block":
      return [{ ...answer, blockId: unknownBlock(answer.height) }];
    case "answers for other seats":
      return [0, 1, 2, 3].map((seat) => ({ ...unfit, seat }));
  }
}
