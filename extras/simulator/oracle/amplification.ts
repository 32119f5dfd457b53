/** S37: no peer can make a correct host flood its other peers, or use up the host's message allowance there (P23). */

import { indexOfPeer } from "@/extras/simulator/network/network";
import { instantOf } from "@/extras/simulator/world/clock";
import { type Delivery, type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import { fullBucket, spend, type TokenRate } from "@/lib/base/tokenBucket";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { fail, hostBook } from "./state";

/** A repeated message may arrive just when it has become useful, or when a retry is due. */
const AFTER_REPEATS: TokenRate = { burst: 6, perSecond: 2 };
/** A request that has replaced another one is new again. The limit is that of all peers together. */
const AFTER_SEAT_REQUESTS: TokenRate = { burst: 33, perSecond: 1 };
/** A partition or a pause can deliver many changed standings at once, and a few messages then wait behind them. */
const WAITING_MAX = 64;
/** After a pause or a clogged link, the messages of minutes arrive at once, however slowly they were sent. */
const TRANSIT_MAX_MS = 10_000;

/** The host has handled this message, with these effects. */
export function judgeAmplification(
  world: World,
  host: Host,
  { from, message, isRepeat }: Delivery,
  effects: readonly NodeEffect[],
): void {
  const isAsk = message.type === "ask";
  if (!(isRepeat || isAsk) || !world.oracle.judging || !isCorrect(host)) return;
  const sent = effects.flatMap((effect) =>
    effect.type === "send" && effect.to.some((peer) => indexOfPeer(peer) !== from) ? [effect.message.type] : [],
  );
  if (isAsk ? !sent.includes("ask") : sent.length === 0) return;
  const { echoes } = hostBook(world.oracle, host.index);
  const [cause, rate] = isAsk ? ["ask", AFTER_SEAT_REQUESTS] : [`${from}`, AFTER_REPEATS];
  const bucket = echoes.get(cause) ?? fullBucket();
  echoes.set(cause, bucket);
  if (spend(bucket, rate, 1, instantOf(world, host).monotonicMs) < 0)
    fail("S37", `host ${host.index} sends ${sent} to other peers for every ${message.type} of host ${from}`);
}

/** The sender has used up its allowance at this host, so its messages wait. */
export function judgeLimited(world: World, host: Host, sender: Host, waiting: readonly Delivery[]): void {
  if (!isCorrect(sender)) return mark(world, "a faulty peer used up its message allowance");
  const { length } = waiting.filter(({ sentMs, arrivedMs = 0 }) => arrivedMs - (sentMs ?? arrivedMs) <= TRANSIT_MAX_MS);
  if (world.oracle.judging && isCorrect(host) && length > WAITING_MAX)
    fail("S37", `${length} messages of host ${sender.index} wait for its allowance at host ${host.index}`);
}
