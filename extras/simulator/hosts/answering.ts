/** P38: runs the runtime's procedures for answering envelopes with a simulated host's keys and disk. */

import { drawFault, injectFault } from "@/extras/simulator/faults/draws";
import { answersInPlaceOf } from "@/extras/simulator/faults/envelopeLies";
import { noteSigned } from "@/extras/simulator/oracle/answers";
import { latestSet, seatAt } from "@/extras/simulator/oracle/setBooks";
import { put } from "@/extras/simulator/world/heap";
import { cryptoOf, drawerOf, signerOf } from "@/extras/simulator/world/keys";
import { primitivesOf, sealingTierOf } from "@/extras/simulator/world/primitives";
import { integer } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { answerBytes, answerIn, answerTransaction } from "@/lib/protocol/envelope/answer";
import type { AnsweringEffect, AnsweringInput } from "@/lib/validator/machine/state/answeringState";
import { type Answerer, performAnswering } from "@/lib/validator/runtime/answering";
import { runSync } from "@/lib/validator/storage/procedure";
import { storeOf } from "./history";

/** A crash before answering comes within this many effects. */
const CRASH_AFTER_MAX = 12;

export function answerEnvelopes(world: World, host: Host, effect: AnsweringEffect): AnsweringInput {
  const key = present(host.key, "the key of a host that answers");
  const sign = (bytes: Bytes): Bytes => cryptoOf(sealingTierOf(world.config)).sign(signerOf(key), bytes);
  const answerer: Answerer = {
    store: storeOf(world, host),
    sets: present(host.node, "a running validator"),
    primitives: primitivesOf(world.config),
    vrfSecret: drawerOf(key).seed,
    sign,
    pace: () => undefined,
  };
  const input = runSync(performAnswering(answerer, effect));
  if (input.type !== "envelopesAnswered" || !input.answers?.length) return input;
  if (input.height <= host.startHeight) mark(world, "a validator answered after a restart");
  if (world.oracle.log.anchored.has(host.index)) mark(world, "a validator answered after joining by an anchor");
  if (world.oracle.envelopes.fetched.has(`${host.index}/${input.height}`))
    mark(world, "a validator answered a block that it had backfilled or repaired");
  const answers = host.liar
    ? input.answers
        .flatMap((tx) => answersInPlaceOf(world, host, present(answerIn(tx), "an own answer")))
        .map((answer) => answerTransaction(answer, sign(answerBytes(world.table.networkId, answer))))
    : input.answers;
  const own = answers.filter((tx) => answerIn(tx)?.seat === seatAt(world, input.height, host));
  noteSigned(world, host, input.height, own, `${host.index}/${host.incarnation}/${input.height}`);
  return { ...input, answers };
}

/** Draws how long the host needs for the effect, and whether it crashes soon. */
export function answeringMs(world: World, host: Host, effect: AnsweringEffect): number {
  const delayMs = drawDelayMs(world, host, effect);
  const { workingUntilMs } = world.oracle.envelopes;
  workingUntilMs.set(host.index, Math.max(workingUntilMs.get(host.index) ?? 0, world.nowMs + delayMs));
  return delayMs;
}

function drawDelayMs(world: World, host: Host, { type }: AnsweringEffect): number {
  const { envelopes } = world.config;
  if (envelopes === undefined || world.healed) return 1;
  const lateMs = envelopes.late?.seats.includes(host.index) ? envelopes.late.untilMs - world.nowMs : 0;
  if (type === "answerEnvelopes" && lateMs > 0 && injectFault(world, "late answer", `host ${host.index}`))
    return lateMs;
  const random = streamOf(world, `answering ${host.index}`);
  const [delayMs, effects] = [integer(random, 1, envelopes.answerMs), integer(random, 0, CRASH_AFTER_MAX)];
  if (type === "answerEnvelopes" && drawFault(world, random, "crash before answering", envelopes.crashAtAnswer))
    host.crashAfter = effects;
  return delayMs;
}

/**
 * L5 under load: while users vouch for the probe's newcomer, a client submits an envelope after every block that changes
 * nothing. The table is therefore never free of envelopes and answers until the newcomer has its seat.
 */
export function keepSealing(world: World, height: number): void {
  const { envelopes } = world.config;
  const { candidacy } = world.oracle;
  if (envelopes === undefined || !candidacy?.vouchers.size) return;
  const { from, keys } = latestSet(world.oracle);
  if (!keys.includes(candidacy.key))
    put(world.heap, world.nowMs, { type: "envelope", number: envelopes.count + height });
  else if (from === height + 1) mark(world, "a newcomer got its seat while envelopes kept coming");
}
