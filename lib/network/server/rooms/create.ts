/** `POST /api/rooms` creates a room, and `GET /api/rooms/:code` returns its snapshot. */
import { err, ok, type Result } from "@/lib/base/result";
import type { Hub } from "@/lib/network/server/hub";
import { OPEN_ATTEMPT_FIRST } from "@/lib/network/signaling/listedTable";
import type { Created, CreateRoom, RoomSnapshot } from "@/lib/network/signaling/messages";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { newRoom, snapshotOf } from "@/lib/network/signaling/state";
import {
  AWAY_MS,
  CHANGE_BYTES_MIN,
  type Params,
  PRESETS,
  paramsFault,
  unboundedParams,
} from "@/lib/protocol/chain/params";
import { newEntry } from "./entry";
import { codeFrom, defaultName } from "./ownCode";
import { unknownRoom } from "./rooms";

/**
 * Refuses with `bad-parameter` if the parameters do not make a valid table, and with `server-full` if there are too many
 * rooms and none is empty.
 * @param origin the server's origin as the client sees it, for the room's URL in the response
 */
export async function createRoom(
  hub: Hub,
  asked: CreateRoom,
  origin: string,
  isHosted = false,
): Promise<Result<Created, Refusal>> {
  const params = paramsOf(asked);
  if (!params.ok) return err(refuse("bad-parameter", params.error));
  const starter = Buffer.from(hub.random(16)).toString("hex");
  for (;;) {
    const code = codeFrom(hub.random(8));
    const about = { code, name: asked.name ?? defaultName(code), params: params.value, seatsMax: asked.seats };
    const room = {
      ...newRoom(about, hub.rooms.now()),
      attempt: asked.api ? OPEN_ATTEMPT_FIRST : 0,
      ...(isHosted && { isHosted }),
    };
    const added = await hub.rooms.add(
      newEntry(asked.byInvitation ? { ...room, admitted: [] } : room, starter, asked.api),
    );
    if (!added.ok) return added;
    if (added.value) return ok({ code, url: `${origin}/r/${code}`, starter });
  }
}

/** A request that uses nothing of genesis version 3 gets an earlier version, which deployed programs can verify (P1). */
function paramsOf({
  preset,
  params: asked = {},
  delegation,
  version,
  seats,
  byInvitation,
}: CreateRoom): Result<Params, string> {
  const { sealedMax = 0 } = asked;
  const given = Object.entries({
    ...asked,
    delegation: delegation ?? asked.delegation,
    sealedMax: sealedMax === 0 ? undefined : sealedMax,
  });
  const params: Params = {
    ...PRESETS[preset],
    ...Object.fromEntries(given.filter(([, value]) => value !== undefined)),
  };
  if (asked.evm !== undefined && version === 2) return err("got evm with version 2, want version 3");
  if (sealedMax > 0 && version === 2) return err("got sealedMax with version 2, want version 3");
  const needsThird =
    sealedMax > 0 || [asked.dedupWindow, asked.submitters, asked.readers, asked.evm].some((it) => it !== undefined);
  if (needsThird && version === 2) return err("got dedupWindow, submitters or readers with version 2, want version 3");
  if (byInvitation && version === 2) return err("got byInvitation with version 2, want version 3");
  const isUnbounded = needsThird || byInvitation || version === 3;
  if (isUnbounded && asked.maxLogSize !== undefined)
    return err(`got maxLogSize ${asked.maxLogSize}, want none: the log of genesis version 3 has no end`);
  // If the maximum transaction size is too small for a validator set change, the set is fixed (P29).
  const isFixed = version === undefined && params.awayMs === undefined && params.maxTxBytes < CHANGE_BYTES_MIN;
  const bounded = isFixed ? params : { awayMs: AWAY_MS, ...params };
  const chosen = isUnbounded ? unboundedParams(params) : bounded;
  const fault = paramsFault(chosen, seats);
  return fault === undefined ? ok(chosen) : err(fault);
}

/** Refuses with `unknown-room`, and with `room-closed` if the room was empty for a day. */
export async function lookAt(hub: Hub, code: string): Promise<Result<RoomSnapshot, Refusal>> {
  const entry = await hub.rooms.find(code);
  if (entry === undefined) return err(unknownRoom(code));
  const snapshot = snapshotOf(entry.room, hub.dateMs());
  return snapshot === undefined
    ? err(refuse("room-closed", `room ${code} was closed after being empty for a day`))
    : ok(snapshot);
}
