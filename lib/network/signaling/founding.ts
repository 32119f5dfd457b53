/**
 * The server's part of founding (P25). When all seats are taken, or the starter asks for it, and a quorum of them is
 * linked, the server drafts a genesis with the keys in seat order. Every seat has 15 s to acknowledge it; all n
 * acknowledgements make the signed genesis. A seat that leaves or does not answer is freed, and the next attempt has the
 * next number. Seats keep the promise of an acknowledgement in lib/validator.
 */

import { type Genesis, genesisVersionOf, networkIdOf } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Verified } from "@/lib/protocol/chain/messages";
import { type Params, SEALED_SEATS_MIN } from "@/lib/protocol/chain/params";
import { attemptAfter } from "@/lib/protocol/chain/pinned";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { ProvenRecord } from "./checks";
import { bytesOf, type SignatureHex } from "./fields";
import { isQuorumLinked } from "./links";
import { RECORDS_MAX, type SignedAcknowledgement } from "./messages";
import type { Presence } from "./presence";
import { changed, type Phase, type Room, type RoomStep, refusing, say, seatLinks } from "./state";

/** Timeout of a draft. */
export const FOUNDING_MS = 15_000;
/** Drafted networks remembered per room: before the table starts, records of older drafts are refused. */
const DRAFTED_MAX = 64;

/** The starter asks to start with the seats taken so far, as soon as a quorum of them is linked. */
export function start(step: RoomStep): RoomStep {
  const { room } = step;
  if (room.phase.type === "sealing") return changed(step, { starting: true });
  if (room.phase.type === "sealed") return refusing(step, "room-sealed", "the table has already started");
  if (room.phase.type === "closed") return refusing(step, "room-closed", "a closed room cannot be started");
  const want = seatsMin(room);
  if (room.seats.length < want)
    return refusing(step, "too-few-seats", `got ${room.seats.length} seats taken, want at least ${want}`);
  return changed(step, { starting: true });
}

/** Adds a seat's signature to the current draft. */
export function acknowledge(step: RoomStep, acknowledgement: Verified<SignedAcknowledgement>): RoomStep {
  const { phase } = step.room;
  const { attempt, networkId, seatKey, signature } = acknowledgement;
  const current = phase.type === "sealing" && phase.networkId === networkId ? phase : undefined;
  const seat = current === undefined ? -1 : validatorKeys(current.draft.genesis).indexOf(seatKey);
  if (current === undefined || current.draft.attempt !== attempt || seat < 0)
    return refusing(
      step,
      "wrong-attempt",
      `attempt ${attempt} is not the current draft, or the sender has no seat in it`,
    );
  if (current.signatures.has(seat)) return step;
  const signatures = new Map(current.signatures).set(seat, signature);
  const next = changed(step, { phase: { ...current, signatures } });
  return say(next, { type: "acknowledged", attempt, seat, signature });
}

/**
 * Takes a verified record from a member. Before the table starts, only a network that this server drafted is accepted: some seat
 * has started with it and refuses later drafts. After the table has started, another network under the same code is listed, never
 * merged.
 *
 * Unless its genesis owns the code, a pinned room gives way to any record (P36). Every peer can pin a code that the server
 * has lost, and must not be able to keep that code's running table out.
 */
export function listRecord(step: RoomStep, proven: Verified<ProvenRecord>): RoomStep {
  const { room } = step;
  const { record, networkId } = proven;
  if (record.genesis.roomCode !== room.code)
    return refusing(step, "bad-record", `got the record of room ${record.genesis.roomCode}, want ${room.code}`);
  const listed = room.phase.type === "sealed" ? room.phase.records : [];
  if (listed.some((known) => known.networkId === networkId)) return step;
  const forgotten = room.phase.type === "closed";
  const isForeign = listed.length === 0 && !forgotten && !room.drafted.includes(networkId);
  if (isForeign && (room.pinned === undefined || room.isOwned))
    return refusing(step, "wrong-network", `got a record of network ${networkId}, which was never drafted here`);
  const { name, params, validators } = record.genesis;
  const restored = isForeign && { name, params, seatsMax: validators.length, pinned: undefined, drafted: [] };
  const kept = makeRoom(room, listed);
  if (kept === undefined) return refusing(step, "records-full", `the room already lists ${listed.length} networks`);
  const [first = proven, ...rest] = [...kept, proven];
  return say(changed(step, { ...restored, seats: [], phase: { type: "sealed", records: [first, ...rest] } }), {
    type: "sealed",
    record,
  });
}

/** Drafts, completes or abandons a founding, as the room's state requires. Runs after every input (P25). */
export function settle(step: RoomStep, nowMs: number, dateMs: number): RoomStep {
  const { room } = step;
  if (room.phase.type === "sealing") {
    const settled = settleDraft(step, room.phase, nowMs);
    return settled === undefined ? step : settle(settled, nowMs, dateMs);
  }
  if (room.phase.type !== "open") return step;
  if (room.seats.length === 0 && room.starting) return changed(step, { starting: false });
  const ready = room.starting || room.seats.length === room.seatsMax;
  const mayBegin = ready && room.seats.length >= seatsMin(room) && isQuorumLinked(seatLinks(room));
  return mayBegin ? draft(step, nowMs, dateMs) : step;
}

type Founding = Phase & { readonly type: "sealing" };

/** Ends the draft if a seat was lost, all have signed, or the time is up; else undefined. */
function settleDraft(step: RoomStep, phase: Founding, nowMs: number): RoomStep | undefined {
  const keys = validatorKeys(phase.draft.genesis);
  const lost = keys.filter((key) => !step.room.seats.includes(key));
  if (lost.length > 0) return abandon(step, phase, lost, "left");
  if (phase.signatures.size === keys.length) return complete(step, phase);
  const silent = keys.filter((_key, seat) => !phase.signatures.has(seat));
  return nowMs >= phase.untilMs ? abandon(step, phase, silent, "silent") : undefined;
}

/** Ends the attempt without a table and frees the seats that caused it. */
function abandon(
  step: RoomStep,
  { draft }: Founding,
  freed: readonly PublicKey[],
  reason: "silent" | "left",
): RoomStep {
  const seats = step.room.seats.filter((key) => !freed.includes(key));
  return say(changed(step, { seats, phase: { type: "open" } }), {
    type: "freed",
    attempt: draft.attempt,
    seatKeys: [...freed],
    reason,
    seats: [...seats],
  });
}

function complete(step: RoomStep, { draft, networkId, signatures }: Founding): RoomStep {
  const acknowledgements = draft.genesis.validators.map((_validator, seat) =>
    bytesOf(signatures.get(seat) as SignatureHex),
  );
  const record: SignedGenesis = { genesis: draft.genesis, attempt: draft.attempt, acknowledgements };
  // Every signature was verified over (networkId, attempt) before it was counted.
  const proven = { record, networkId } as Verified<ProvenRecord>;
  return say(changed(step, { seats: [], phase: { type: "sealed", records: [proven] } }), { type: "sealed", record });
}

function draft(step: RoomStep, nowMs: number, dateMs: number): RoomStep {
  const { room } = step;
  const genesis: Genesis = room.pinned?.genesis ?? {
    version: genesisVersionOf(room.params),
    roomCode: room.code,
    name: room.name,
    params: paramsFor(room),
    genesisTimeMs: dateMs,
    validators: room.seats.map((key) => validatorOf(room, key)),
  };
  const networkId = networkIdOf(genesis);
  const attempt = nextAttempt(room);
  const proposed = { attempt, genesis, deadlineMs: dateMs + FOUNDING_MS };
  const next = changed(step, {
    attempt: attempt + 1,
    drafted: [...room.drafted, networkId].slice(-DRAFTED_MAX),
    phase: { type: "sealing", draft: proposed, untilMs: nowMs + FOUNDING_MS, networkId, signatures: new Map() },
  });
  return say(next, { type: "draft", draft: proposed });
}

/** A table that starts early with too few seats for sealed transactions starts without them. */
function paramsFor({ params, seats }: Room): Params {
  const { sealedMax: _, ...unsealed } = params;
  return seats.length < SEALED_SEATS_MIN ? unsealed : params;
}

/** P36: a founder signs only an attempt that is later than its store, which is older than its presence. */
function nextAttempt({ attempt, pinned, members }: Room): number {
  if (pinned === undefined) return attempt;
  const times = Array.from(members.values(), ({ presence }) => (presence.role === "seat" ? presence.issuedAtMs : 0));
  return Math.max(attempt, attemptAfter(pinned, Math.max(...times)));
}

function validatorOf(room: Room, key: PublicKey): Genesis["validators"][number] {
  const members = Array.from(room.members.values(), ({ presence }) => presence);
  const { vrfKey, name } = members.find(({ seatKey }) => seatKey === key) as Presence & { vrfKey: PublicKey };
  return { signingKey: key, vrfKey, name };
}

/** Makes space in the list of networks: drops the oldest that no member belongs to, but never the first. */
function makeRoom(room: Room, listed: readonly ProvenRecord[]): readonly ProvenRecord[] | undefined {
  if (listed.length < RECORDS_MAX) return listed;
  const present = new Set(Array.from(room.members.values(), ({ presence }) => presence.networkId));
  const gone = listed.slice(1).find(({ networkId }) => !present.has(networkId));
  return gone === undefined ? undefined : listed.filter((record) => record !== gone);
}

const validatorKeys = ({ validators }: Genesis): readonly PublicKey[] => validators.map(({ signingKey }) => signingKey);

/** A pinned genesis needs all its founders. The whitepaper's delegation rule divides by n − 1 (P4). */
const seatsMin = ({ params, pinned }: Room): number =>
  pinned?.genesis.validators.length ?? (params.delegation === "whitepaper" ? 2 : 1);
