/**
 * S31: a correct validator signs an amendment or a removal only if its own operator and enough others have asked for it (P41).
 * It keeps a request until P41 ends it, also across restarts, and never announces or signs one that was withdrawn, or that a later
 * request or a later amendment on the same subject has ended.
 */
import { indexOfPeer } from "@/extras/simulator/network/network";
import { keyIndexOf, signerOf } from "@/extras/simulator/world/keys";
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import type { Height } from "@/lib/protocol/chain/ids";
import { changeIdOf, type TableChange } from "@/lib/protocol/chain/seatChange";
import { type Motion, motionIdOf, type Standing } from "@/lib/protocol/chain/standing";
import { validateRequest } from "@/lib/validator/machine/requests/requests";
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import { isFulfilled, isSameSubject, paramsAfter } from "./ownAmendment";
import { quorumOf } from "./ownCodec";
import type { AskedMotion } from "./requestBook";
import { setOf } from "./setBooks";
import { fail, type SetBook } from "./state";

function askedAt({ oracle: { requests } }: World, { index }: Pick<Host, "index">): Map<string, AskedMotion> {
  const asked = requests.motions.get(index) ?? new Map<string, AskedMotion>();
  requests.motions.set(index, asked);
  return asked;
}

const signedAt = ({ oracle }: World, { index }: Host) => oracle.requests.signed.get(index) ?? [];

/** Call before the host handles the input. */
export function noteRequest(world: World, host: Host, input: NodeInput): void {
  if (input.type === "message" && input.message.type === "standing") {
    const key = world.hosts[indexOfPeer(input.from)]?.key;
    world.oracle.requests.told.set(`${host.index}<${key}`, input.message.motions.map(motionIdOf));
  } else if (input.type === "operatorRequest" && input.request.type !== "revive") {
    if (host.node === null || validateRequest(host.node, input.request) !== undefined) return;
    const motion = input.request;
    const set = setOf(world, host);
    withdraw(world, host, (held) => isRival(held, motion));
    const tip = host.node.core.tip.height;
    const corrects = signedAt(world, host)
      .filter(({ from, until }) => from === set.from && until > tip)
      .flatMap(({ id, amendment }) =>
        motion.type === "amend" && isSameSubject(amendment, motion.amendment) ? [id] : [],
      );
    const request = { motion, from: set.from, isWithdrawn: false, corrects, isStored: false };
    if (!isDone(set, motion) || corrects.length > 0) askedAt(world, host).set(motionIdOf(motion), request);
  } else if (input.type === "vouch" && typeof input.seat === "number") {
    const owner = setOf(world, host).keys[input.seat];
    withdraw(world, host, (held) => held.type === "remove" && keyIndexOf(held.key) === owner);
  } else if (input.type === "retract") withdraw(world, host, (held) => motionIdOf(held) === input.id);
}

function withdraw(world: World, host: Host, isMeant: (motion: Motion) => boolean): void {
  const asked = askedAt(world, host);
  for (const [id, held] of asked)
    if (isMeant(held.motion)) asked.set(id, { ...held, isWithdrawn: true, isStored: false });
}

/** Two different amendments on the same subject. */
export const isRival = (a: Motion, b: Motion): boolean =>
  a.type === "amend" &&
  b.type === "amend" &&
  motionIdOf(a) !== motionIdOf(b) &&
  isSameSubject(a.amendment, b.amendment);

/** Why the host must no longer have this motion, or null. */
function whyEnded(world: World, host: Host, id: string): string | null {
  const asked = askedAt(world, host).get(id);
  if (asked?.isWithdrawn !== false) return "its operator does not ask for it";
  const { motion, from: askedFrom } = asked;
  const later = [...world.oracle.requests.amendments].find(
    ([from, { id: changeId, amendment }]) =>
      !asked.corrects.includes(changeId) &&
      from > askedFrom &&
      from <= setOf(world, host).from &&
      motion.type === "amend" &&
      isSameSubject(amendment, motion.amendment),
  );
  return later === undefined ? null : `the later amendment from height ${later[0]} has decided its subject`;
}

/** The host has handled the end of a write of requests. An operator's command returns when no such write is left. */
export function noteRequestsStored(world: World, host: Host): void {
  if (host.writes.some(({ purpose }) => purpose.type === "requests")) return;
  for (const signed of signedAt(world, host)) signed.isStored = true;
  for (const [id, asked] of askedAt(world, host))
    asked.isStored ||= asked.isWithdrawn || host.node?.seating.requests.motions.has(id) === true;
}

/** The host passes the sets that begin above `after` and up to `last`, by an anchor or by a restart. */
export function noteUnseenSets({ oracle }: World, host: Host, after: Height, last: Height): void {
  for (const { from, isAmended } of oracle.sets)
    if (isAmended && from > after && from <= last) oracle.requests.unseen.add(`${host.index}/${from}`);
}

function mayHaveEnded(world: World, host: Host, { motion, from }: AskedMotion): boolean {
  const { sets, requests } = world.oracle;
  const since = sets.filter((set) => set.from > from && set.from <= setOf(world, host).from);
  const mayBeOvertaken = (set: SetBook) => motion.type === "amend" && requests.unseen.has(`${host.index}/${set.from}`);
  return (
    whyEnded(world, host, motionIdOf(motion)) !== null ||
    since.some((set) => isDone(set, motion) || !set.keys.includes(host.key ?? -1) || mayBeOvertaken(set))
  );
}

/** The host has restarted. */
export function judgeKeptRequests(world: World, host: Host): void {
  const own = setOf(world, host);
  const kept = host.node?.seating.requests;
  const signed = signedAt(world, host).filter(
    ({ id, isStored }) => isStored || kept?.signed.some((it) => it.id === id),
  );
  world.oracle.requests.signed.set(host.index, signed);
  noteUnseenSets(world, host, host.disk.requests?.setFrom ?? own.from, own.from);
  for (const [id, asked] of askedAt(world, host)) {
    const held = kept?.motions.get(id);
    const isHeld = held !== undefined;
    if (!asked.isStored)
      askedAt(world, host).set(id, { ...asked, isWithdrawn: !isHeld, corrects: held?.corrects ?? [] });
    else if (asked.isWithdrawn ? isHeld : !isHeld && !mayHaveEnded(world, host, asked))
      fail("S31", `host ${host.index} restarts ${isHeld ? "with the withdrawn" : "without the stored"} request ${id}`);
    else if (isHeld) mark(world, "a request survived a restart");
  }
}

export const forgetRequests = (world: World, host: Host): void => {
  for (const entry of [...askedAt(world, host).values(), ...signedAt(world, host)]) entry.isStored = false;
};

export const isDone = ({ keys, params }: SetBook, motion: Motion): boolean =>
  motion.type === "remove" ? !keys.includes(keyIndexOf(motion.key)) : isFulfilled(params, motion.amendment);

export function judgeStanding(world: World, host: Host, { motions }: Standing): void {
  const ids = motions.map(motionIdOf);
  for (const [id, asked] of askedAt(world, host))
    if (!ids.includes(id) && !mayHaveEnded(world, host, asked))
      fail("S31", `host ${host.index} has ended the request ${id} without a cause`);
  for (const id of ids) {
    const cause = whyEnded(world, host, id);
    if (cause !== null) fail("S31", `host ${host.index} announces the motion ${id}, although ${cause}`);
  }
}

/** A correct validator is about to sign its approval of a motion. */
export function judgeMotion(world: World, host: Host, change: TableChange): void {
  const { oracle, hosts } = world;
  const set = setOf(world, host);
  const motion: Motion =
    change.type === "amend"
      ? { type: "amend", amendment: change.amendment }
      : { type: "remove", key: signerOf(set.keys[change.seat] ?? 0).publicKey };
  const id = motionIdOf(motion);
  const refuse = (cause: string) =>
    fail("S31", `host ${host.index} signs ${JSON.stringify(motion)}, although ${cause}`);
  const cause = whyEnded(world, host, id);
  if (cause !== null) refuse(cause);
  const movers = set.keys.filter((key) => {
    const other = hosts[key] as Host;
    const hasTold = oracle.requests.told.get(`${host.index}<${key}`)?.includes(id);
    return other === host || hasTwin(world, key) || (hasTold && (!isCorrect(other) || askedAt(world, other).has(id)));
  });
  if (movers.length < quorumOf(set.keys.length)) refuse(`only the operators of keys ${movers} ask for it`);
  if (motion.type === "remove") return;
  const entry = {
    id: changeIdOf(world.table.networkId, change),
    amendment: motion.amendment,
    from: set.from,
    until: change.until,
    isStored: false,
  };
  oracle.requests.signed.set(host.index, [...signedAt(world, host), entry]);
  if (paramsAfter(set.params, set.keys.length, motion.amendment) === null) refuse("the amendment is invalid");
}

const hasTwin = ({ hosts }: World, key: number): boolean => hosts.filter((host) => host.key === key).length > 1;
