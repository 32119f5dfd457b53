/** How a gateway learns which tables a room has, and whether their validators are present. */

import { parse } from "@/lib/network/signaling/fields";
import { hasSeatOf, type ListedTable } from "@/lib/network/signaling/listedTable";
import { snapshotSchema } from "@/lib/network/signaling/messages";
import { responseJson } from "@/lib/network/signaling/responseJson";
import { networkIdOf } from "@/lib/protocol/chain/genesis";

/** Resolves to no table for a room that the server does not have, and to null if the server can't tell at present. */
export type Directory = (room: string) => Promise<readonly ListedTable[] | null>;

const REQUEST_MS = 3_000;

/** For a standalone gateway. It does not trust the server, so it takes neither tables nor records from the response. */
export const directoryAt =
  (origin: string, fetch = globalThis.fetch): Directory =>
  async (room) => {
    try {
      const response = await fetch(`${origin}/api/rooms/${room}`, { signal: AbortSignal.timeout(REQUEST_MS) });
      const snapshot = parse(snapshotSchema, await responseJson(response));
      if (!snapshot.ok) return response.status === 404 || response.status === 410 ? [] : null;
      const { records, members } = snapshot.value;
      const networkIds = records.length === 0 ? [null] : records.map(({ genesis }) => networkIdOf(genesis));
      return networkIds.map((networkId) => ({
        networkId,
        record: null,
        access: "closed",
        hasSeat: hasSeatOf(members, networkId),
        hasCode: false,
      }));
    } catch {
      return null;
    }
  };
