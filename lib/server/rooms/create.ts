/** `POST /api/rooms` creates a room, and `GET /api/rooms/:code` returns its snapshot. */
import { err, ok, type Result } from "@/lib/base/result";
import { OPEN_ATTEMPT_FIRST } from "@/lib/network/signaling/listedTable";
import type { Created, CreateRoom, RoomSnapshot } from "@/lib/network/signaling/messages";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { newRoom, snapshotOf } from "@/lib/network/signaling/state";
import { defaultRules, type EvmParams, PORTAL_VERSION } from "@/lib/protocol/chain/evmParams";
import { validateDrift } from "@/lib/protocol/chain/harm";
import { type Params, PRESETS, unboundedParams, validateParams } from "@/lib/protocol/chain/params";
import type { Hub } from "@/lib/server/hub";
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

/** Every new table has genesis version 3 (P1). */
function paramsOf({ preset, params: asked = {}, delegation, seats }: CreateRoom): Result<Params, string> {
  if (asked.maxLogSize !== undefined)
    return err(`got maxLogSize ${asked.maxLogSize}, want none: the log of a new table has no end`);
  const given = Object.entries({
    ...asked,
    delegation: delegation ?? asked.delegation,
    evm: asked.evm && newChainOf(asked.evm),
  });
  const params = unboundedParams({
    ...PRESETS[preset],
    ...Object.fromEntries(given.filter(([, value]) => value !== undefined)),
  });
  const error = validateParams(params, seats) ?? validateDrift(params);
  return error === undefined ? ok(params) : err(error);
}

/**
 * Gives a new chain the second rules and the current portal. The schema cannot add them, because it also reads stored rooms,
 * in which their absence means the first versions.
 */
const newChainOf = ({ rules, l1, ...evm }: EvmParams): EvmParams => ({
  ...evm,
  rules: rules ?? { ...defaultRules(), keyless: evm.faucet },
  ...(l1 && { l1: { ...l1, portal: PORTAL_VERSION } }),
});

/** Refuses with `unknown-room`, and with `room-closed` if the room was empty for a day. */
export async function lookAt(hub: Hub, code: string): Promise<Result<RoomSnapshot, Refusal>> {
  const entry = await hub.rooms.find(code);
  if (entry === undefined) return err(unknownRoom(code));
  const snapshot = snapshotOf(entry.room, hub.dateMs());
  return snapshot === undefined
    ? err(refuse("room-closed", `room ${code} was closed after being empty for a day`))
    : ok(snapshot);
}
