/**
 * P36: creates the room of a genesis file when its first founder joins. Every founder sends the genesis with each join
 * until the table is sealed, so the room also returns after the server has closed or lost it.
 */
import type { Hub } from "@/lib/network/server/hub";
import type { Presence } from "@/lib/network/signaling/presence";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { newRoom } from "@/lib/network/signaling/state";
import { openChainConfig, seatOf, UNBOUNDED_LOG_VERSION } from "@/lib/protocol/chain/genesis";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { Verified } from "@/lib/protocol/chain/messages";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import { newEntry, type RoomEntry } from "./entry";
import { unknownRoom } from "./rooms";

/**
 * Refuses with `bad-parameter` if the genesis is invalid, `unknown-room` if there is no room and the presence is not a
 * founder's, `wrong-network` if another table has the room code, and `server-full`.
 */
export async function pinRoom(
  hub: Hub,
  { room: code, seatKey }: Verified<Presence>,
  pinned: PinnedGenesis,
): Promise<Refusal | undefined> {
  const table = openChainConfig(pinned.genesis);
  if (!table.ok) return refuse("bad-parameter", table.error.detail);
  const { genesis, networkId, params, n } = table.value;
  if (genesis.roomCode !== code || genesis.version < UNBOUNDED_LOG_VERSION)
    return refuse("bad-parameter", `want a genesis of version 3 for room ${code}`);
  const known = await hub.rooms.find(code);
  if (known !== undefined && known.room.phase.type !== "closed") return conflictWith(known, networkId, pinned);
  if (seatKey === null || seatOf(table.value, seatKey) === null) return unknownRoom(code);
  if (known !== undefined) await hub.rooms.remove(code);
  const room = newRoom({ code, name: genesis.name, params, seatsMax: n }, hub.rooms.now());
  // The network counts as drafted, so that a member that already has the sealed record can supply it.
  const added = await hub.rooms.add(newEntry({ ...room, pinned, drafted: [networkId] }, null, pinned.api));
  if (!added.ok) return added.error;
  if (added.value) return undefined;
  // Another founder was faster, perhaps through another server.
  const created = await hub.rooms.find(code);
  return created === undefined ? unknownRoom(code) : conflictWith(created, networkId, pinned);
}

function conflictWith({ room }: RoomEntry, networkId: NetworkId, { api }: PinnedGenesis): Refusal | undefined {
  const { phase, pinned, drafted, code } = room;
  const networks = phase.type === "sealed" ? phase.records.map((record) => record.networkId) : pinned ? drafted : [];
  if (!networks.includes(networkId))
    return refuse(
      "wrong-network",
      `room ${code} on this server belongs to another table than the genesis file: use another server, or write a new genesis file if the table has not started`,
    );
  return phase.type === "sealed" || pinned?.api === api
    ? undefined
    : refuse("wrong-network", `got a genesis file with "api": ${api}, but another founder's file has ${!api}`);
}
