/** Verifies the snapshot of a room: members and networks that fail are left out. */
import { err, type Result } from "@/lib/base/result";
import type { ProvenRecord, SignalChecks } from "./checks";
import type { RoomCode } from "./fields";
import type { RoomSnapshot } from "./messages";
import { type Refusal, refuse } from "./problem";
import type { RoomView } from "./signalingEvents";

type SignedGenesis = RoomSnapshot["records"][number];

/** @param blame called for each member and network that was left out */
export async function provenView(
  { records, ...rest }: RoomSnapshot,
  checks: SignalChecks,
  blame: (refusal: Refusal) => void,
): Promise<RoomView> {
  const networks = await Promise.all(records.map((record) => provenNetwork(record, rest.code, checks)));
  const members = await Promise.all(rest.members.map((presence) => checks.presence(presence)));
  const kept = <T>(results: readonly Result<T, Refusal>[]): T[] =>
    results.flatMap((result) => {
      if (result.ok) return [result.value];
      blame(result.error);
      return [];
    });
  return { ...rest, members: kept(members), networks: kept(networks) };
}

/** Verifies a record and checks that it is of this room (P25). */
export async function provenNetwork(
  record: SignedGenesis,
  room: RoomCode,
  checks: SignalChecks,
): Promise<Result<ProvenRecord, Refusal>> {
  const { roomCode } = record.genesis;
  if (roomCode === room) return checks.record(record);
  return err(refuse("bad-record", `got the record of room ${roomCode}, want ${room}`));
}
