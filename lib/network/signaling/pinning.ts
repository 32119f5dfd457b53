/** P36: the room of a genesis file, and how such a genesis takes its room from another table. */
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import { expire } from "./members";
import { newRoom, type Room, type RoomStep } from "./state";

export function pinnedRoom(pinned: PinnedGenesis, nowMs: number): Room {
  const { roomCode: code, name, params, validators } = pinned.genesis;
  const room = newRoom({ code, name, params, seatsMax: validators.length }, nowMs);
  // The network counts as drafted, so that a member that already has the signed genesis can supply it.
  return { ...room, pinned, drafted: [networkIdOf(pinned.genesis)] };
}

/** Whether the room lists this network, or waits for its founders. */
export const isRoomOf = ({ phase, pinned, drafted }: Room, networkId: NetworkId): boolean =>
  phase.type === "sealed"
    ? phase.records.some((record) => record.networkId === networkId)
    : pinned !== undefined && drafted.includes(networkId);

/** Replaces another table. Its members expire, so that those who wait for this genesis join again. */
export function claim(step: RoomStep, pinned: PinnedGenesis, nowMs: number): RoomStep {
  if (isRoomOf(step.room, networkIdOf(pinned.genesis))) return step;
  const emptied = expire(step, [...step.room.members.keys()], nowMs);
  // The revision must grow even without an event, because a room's file is rewritten only then.
  const revision = emptied.room.revision + 1;
  return { ...emptied, room: { ...pinnedRoom(pinned, nowMs), isOwned: true, revision } };
}
