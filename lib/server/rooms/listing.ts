/**
 * Tells the gateway which tables are open to programs.
 *
 * A server that has lost a room gets only the signed genesis back from the members, so the record itself must show that
 * the table was created open. The attempt number shows it (P25): an open table numbers its drafts from
 * OPEN_ATTEMPT_FIRST instead of 0. Every validator signs that number, so a third party can neither add nor
 * remove the mark, and clients of every release preserve it.
 */

import { recordField } from "@/lib/network/signaling/fields";
import { hasSeatOf, isMarkedOpen, type ListedTable } from "@/lib/network/signaling/listedTable";
import { toJson } from "@/lib/network/signaling/messages";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { RoomEntry } from "./entry";

/**
 * The tables under a room's code, in the room's order. Empty for a room that is unknown or closed.
 * @param keptNetwork as in `Hub`
 */
export function listTables(entry: RoomEntry | undefined, keptNetwork?: NetworkId): readonly ListedTable[] {
  if (entry === undefined || entry.room.phase.type === "closed") return [];
  const { phase, drafted } = entry.room;
  const members = Array.from(entry.room.members.values(), ({ presence }) => presence);
  const asCreated = entry.api ? "open" : "closed";
  const hasCode = remembersCode(entry);
  if (phase.type !== "sealed")
    return [{ networkId: null, record: null, access: asCreated, hasSeat: hasSeatOf(members, null), hasCode }];
  const isRestored = !drafted.includes(phase.records[0].networkId);
  return phase.records.map(({ networkId, record }, at) => {
    const asRestored = isMarkedOpen(record) ? "open" : "unknown";
    // Any member can add a further network to a room; it never inherits the room's setting.
    const asListed = at > 0 && !isRestored ? "closed" : asRestored;
    return {
      networkId,
      record: toJson(recordField, record),
      access: drafted.includes(networkId) ? asCreated : asListed,
      hasSeat: hasSeatOf(members, networkId),
      hasCode: (hasCode && at === 0) || networkId === keptNetwork,
    };
  });
}

/**
 * Whether the room's lobby, or its first network, is the one that the code was made for. Any genesis can name a code that the server
 * has lost, so only a room that was created here, or pinned by the code's owner, tells.
 */
export function remembersCode({ starter, room: { isOwned, phase, drafted } }: RoomEntry): boolean {
  if (starter === null && !isOwned) return false;
  return phase.type !== "sealed" || drafted.includes(phase.records[0].networkId);
}
