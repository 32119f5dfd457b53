/**
 * P36: creates the room of a genesis file when its first founder joins. Every founder sends the genesis with each join
 * until the table has started, so the room also returns after the server has closed or lost it. A genesis that owns its room
 * code (ownCode.ts) takes the room from any other table.
 */

import { isRoomOf, pinnedRoom } from "@/lib/network/signaling/pinning";
import type { Presence } from "@/lib/network/signaling/presence";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { openChainConfig, seatOf, UNBOUNDED_LOG_VERSION } from "@/lib/protocol/chain/genesis";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { Verified } from "@/lib/protocol/chain/messages";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import { bill, type Hub } from "@/lib/server/hub";
import { newEntry, type RoomEntry } from "./entry";
import { ownsCode } from "./ownCode";
import { unknownRoom } from "./rooms";

/** Deriving a room code takes about 25 ms of CPU time, and anyone can be the founder of a genesis. */
const DERIVATION_COST = 30;

/**
 * Refuses with `bad-parameter` if the genesis is invalid, `unknown-room` if there is no room and the presence is not a
 * founder's, `wrong-network` if another table has the room code, and `server-full`.
 */
export async function pinRoom(
  hub: Hub,
  { room: code, seatKey }: Verified<Presence>,
  pinned: PinnedGenesis,
  address: string,
): Promise<Refusal | undefined> {
  const table = openChainConfig(pinned.genesis);
  if (!table.ok) return refuse("bad-parameter", table.error.detail);
  const { genesis, networkId } = table.value;
  if (genesis.roomCode !== code || genesis.version < UNBOUNDED_LOG_VERSION)
    return refuse("bad-parameter", `want a genesis of version 3 for room ${code}`);
  const known = await hub.rooms.find(code);
  const isFounder = seatKey !== null && seatOf(table.value, seatKey) !== null;
  const isTaken = known !== undefined && known.room.phase.type !== "closed";
  if (isTaken && (!isFounder || isRoomOf(known.room, networkId))) return conflictWith(known, networkId, pinned);
  if (!isFounder) return unknownRoom(code);
  if (known !== undefined && !isTaken) await hub.rooms.remove(code);
  bill(hub, address, DERIVATION_COST);
  const isOwner = await ownsCode(genesis);
  if (!isTaken) {
    const room = { ...pinnedRoom(pinned, hub.rooms.now()), ...(isOwner && { isOwned: true }) };
    const added = await hub.rooms.add(newEntry(room, null, pinned.api));
    if (!added.ok) return added.error;
    if (added.value) return undefined;
  }
  // Another table has the room, or another founder was faster, perhaps through another server.
  if (isOwner) await hub.rooms.apply(code, { type: "claim", pinned });
  const created = await hub.rooms.find(code);
  return created === undefined ? unknownRoom(code) : conflictWith(created, networkId, pinned);
}

function conflictWith({ room }: RoomEntry, networkId: NetworkId, { api }: PinnedGenesis): Refusal | undefined {
  const { phase, pinned, code } = room;
  if (!isRoomOf(room, networkId))
    return refuse(
      "wrong-network",
      `room ${code} on this server belongs to another table than the genesis file: use another server, or write a new genesis file if the table has not started`,
    );
  return phase.type === "sealed" || pinned?.api === api
    ? undefined
    : refuse("wrong-network", `got a genesis file with "api": ${api}, but another founder's file has ${!api}`);
}
