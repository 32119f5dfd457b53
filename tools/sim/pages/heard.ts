/** What one node has received from each key. Rules 4 and 9 need it to tell a false claim from one that the node cannot know. */

import type { Known } from "@/extras/headless/failedRounds";
import { indexOfPeer } from "@/extras/simulator/network/network";
import { keyAt } from "@/extras/simulator/oracle/setBooks";
import type { World } from "@/extras/simulator/world/world";
import type { PeerId } from "@/lib/base/peer";
import type { TraceEvent } from "@/lib/trace/trace";

export interface Heard {
  /** By key: the greatest height at which the node has received its vote, counted or not. */
  readonly votedAt: Map<number, number>;
  /** By key: when the node has last counted its vote or verified its Status, in the time of the world. */
  readonly heardMs: Map<number, number>;
  /** "key/height" of each round that was nullified while the node waited for that key's commitment or proposal. */
  readonly missedTurns: Set<string>;
}

export const nothingHeard = (): Heard => ({ votedAt: new Map(), heardMs: new Map(), missedTurns: new Set() });

/** @param leader the validator for which the node was waiting before this event */
export function hear(
  world: World,
  { votedAt, heardMs, missedTurns }: Heard,
  event: TraceEvent,
  leader: Known["leader"],
): void {
  function voted(key: number | null | undefined, height: number): void {
    if (typeof key === "number") votedAt.set(key, Math.max(votedAt.get(key) ?? 0, height));
  }
  const isStatus = event.type === "message" && event.kind === "status" && event.verified === true;
  const sender = isStatus ? world.hosts[indexOfPeer(event.peer as PeerId)]?.key : undefined;
  const key = event.type === "counted" ? keyAt(world, event.height, event.seat) : sender;
  if (typeof key === "number") heardMs.set(key, world.nowMs);
  if (event.type === "message" && event.direction === "in" && event.kind === "vote")
    voted(world.hosts[indexOfPeer(event.peer as PeerId)]?.key, event.height ?? 0);
  else if (event.type === "counted") voted(keyAt(world, event.height, event.seat), event.height);
  else if (event.type === "final") {
    const { height, signers } = event.block;
    for (const seat of signers ?? []) voted(keyAt(world, height, seat), height);
  } else if (event.type === "certified" && event.certificate.type === "nullify") {
    const { height, round } = event.certificate;
    if (leader?.height === height && leader.round === round)
      missedTurns.add(`${keyAt(world, height, leader.seat)}/${height}`);
  }
}
