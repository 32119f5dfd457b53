/**
 * The active faults of one validator, and what they make of its effects. Plain data without a clock: the worker carries
 * out the result in real time (faultInjector.ts), the simulator in virtual time.
 */
import type { Round, Seat } from "@/lib/protocol/chain/ids";
import type { SlotMessage } from "@/lib/protocol/chain/votes";
import { isIntroduction } from "@/lib/protocol/wire/message";
import type { ActiveFault, Fault, Struck, Withheld } from "@/lib/trace/fault";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { type Act, type Behaviour, freshMemory, type Liar, type Memory } from "./behaviour";
import { BEHAVIOURS } from "./catalogue";
import { funnel } from "./funnel";
import { censoring } from "./ordering";

export interface Tampering {
  readonly active: WorkingFault[];
  nextId: number;
  readonly memory: Memory;
  /** A message was forged. From then on the wrapped validator must not give up its seat over the evidence. */
  hasLied: boolean;
}

export interface WorkingFault extends ActiveFault {
  /** Rounds in which it still takes effect; null: all. */
  roundsLeft: number | null;
  /** The last round in which it took effect. */
  struck: Struck | null;
}

export const createTampering = (): Tampering => ({ active: [], nextId: 1, memory: freshMemory(), hasLied: false });

export function addFault(
  tampering: Tampering,
  seat: Seat,
  fault: Fault,
  sinceMs: number,
  untilMs: number,
): WorkingFault {
  const working: WorkingFault = {
    id: tampering.nextId++,
    seat,
    fault,
    sinceMs,
    untilMs,
    roundsLeft: fault.type === "withhold" ? fault.rounds : null,
    struck: null,
  };
  tampering.active.push(working);
  return working;
}

/** Ends one fault by its id, or all for null; returns those that ended. */
export function removeFaults(tampering: Tampering, id: number | null): WorkingFault[] {
  const ended = tampering.active.filter((it) => id === null || it.id === id);
  const left = tampering.active.filter((it) => !ended.includes(it));
  tampering.active.splice(0, tampering.active.length, ...left);
  return ended;
}

/** Ends faults with no rounds left, once the validator has left the last one they affected. */
export function takeDone(tampering: Tampering, effect: NodeEffect): WorkingFault[] {
  if (effect.type !== "trace" || effect.note.type !== "entered") return [];
  const { note } = effect;
  const done = tampering.active.filter((it) => it.roundsLeft === 0 && !isSameRound(it.struck, note));
  return done.flatMap(({ id }) => removeFaults(tampering, id));
}

export type FaultOf<T extends Fault["type"]> = Extract<Fault, { type: T }>;

const faultsOf = <T extends Fault["type"]>({ active }: Tampering, type: T): FaultOf<T>[] =>
  active.flatMap(({ fault }) => (fault.type === type ? [fault as FaultOf<T>] : []));

/** True if everything but an introduction from this seat is dropped. @param seat null for an observer */
export const isDeafTo = (tampering: Tampering, seat: Seat | null): boolean =>
  faultsOf(tampering, "cut").some(({ seats, observers }) =>
    seat === null ? observers === true : seats.includes(seat),
  );

export const isPaused = (tampering: Tampering): boolean => faultsOf(tampering, "pause").length > 0;

/** The acts that replace an effect. */
export function tamper(tampering: Tampering, effect: NodeEffect, liar: Liar): readonly Act[] {
  if (effect.type === "standDown" && tampering.hasLied) return keepSeat(liar);
  if (isWithheld(tampering, effect)) return omitted(effect);
  let acts: readonly Act[] = [effect];
  for (const { how, namespace, address } of faultsOf(tampering, "lie")) {
    const { alter }: Behaviour = how === "censor" ? censoring(namespace, address) : BEHAVIOURS[how];
    acts = acts.flatMap((act) =>
      act.type === "forge" || act.type === "later" ? [act] : exposed(act, alter(act, liar)),
    );
  }
  for (const { to } of faultsOf(tampering, "funnel"))
    acts = acts.flatMap((act) => (act.type === "send" ? funnel(act, to, liar) : [act]));
  if (acts.some(({ type }) => type === "forge")) tampering.hasLied = true;
  return acts.flatMap((act) => (act.type === "send" ? onItsWay(tampering, act, liar) : [act]));
}

/** About six round trips, so that each half has attested its proposal by then. */
const EXPOSE_MS = 150;

/**
 * An equivocation is detected when one seat receives both messages (P18). To make that certain, each half also gets the
 * other half's message after a moment.
 */
function exposed(effect: NodeEffect, acts: readonly Act[]): readonly Act[] {
  if (effect.type !== "send") return acts;
  return acts.flatMap((act): Act[] => {
    if (act.type !== "forge" || act.as.type === "certificate" || act.unsigned.type === "commitment") return [act];
    const others = effect.to.filter((peer) => !act.to.includes(peer));
    // Sent to all peers alike, it contradicts nothing.
    if (others.length === 0) return [act];
    // A second attestation does not hold up the round, and peers drop the votes of a height that is decided.
    const delayMs = act.unsigned.type === "attest" ? 0 : EXPOSE_MS;
    return [
      act,
      { type: "later", delayMs, act: { ...act, to: others } },
      { type: "later", delayMs, act: { ...effect, to: act.to } },
    ];
  });
}

/** Keeps the seat active although its own second signature tells the wrapped validator to stand down. */
function keepSeat({ node, seat }: Liar): readonly Act[] {
  if (seat !== undefined) node.core = { ...node.core, seat, mode: { type: "active" } };
  return [];
}

function isWithheld({ active }: Tampering, effect: NodeEffect): boolean {
  const part = partOf(effect);
  if (part === null) return false;
  const { height, round } = part;
  for (const it of active) {
    if (it.fault.type !== "withhold" || it.fault.what !== part.what || (it.fault.from ?? 0) > height) continue;
    if (isSameRound(it.struck, part)) return true;
    if (it.roundsLeft === 0) continue;
    if (it.roundsLeft !== null) it.roundsLeft--;
    it.struck = { height, round };
    return true;
  }
  return false;
}

/** The part of a round that writing each vote begins. The commitment is none: it has no slot (P5). */
const VOTES: Readonly<Record<SlotMessage["type"], Withheld | null>> = {
  propose: "proposal",
  attest: "attestation",
  finality: "finality",
  nullify: null,
};

/** The part of a round that this effect begins, if it is one that can be withheld. */
function partOf(effect: NodeEffect): (Struck & { readonly what: Withheld }) | null {
  if (effect.type === "prove") return { what: "commitment", height: effect.height, round: effect.round };
  if (effect.type !== "write" || effect.vote === null) return null;
  const { type, height, round } = effect.vote;
  const what = VOTES[type];
  return what === null ? null : { what, height, round };
}

/**
 * Leaves out the part, and still writes what was to be stored with it (P16). Unlike in withhold.ts the validator does
 * not count its own vote either. Nothing is signed, so this is safe with any key.
 */
function omitted(effect: NodeEffect): NodeEffect[] {
  if (effect.type !== "write") return [];
  return [{ ...effect, vote: null, purpose: { type: "nothing" } }];
}

const isSameRound = (a: Struck | null, b: { readonly height: number; readonly round: Round }): boolean =>
  a !== null && a.height === b.height && a.round === b.round;

/** Applies cuts, loss and delay to a message. */
function onItsWay(tampering: Tampering, effect: Extract<NodeEffect, { type: "send" }>, { node, unit }: Liar): Act[] {
  if (isIntroduction(effect.message)) return [effect];
  const percents = faultsOf(tampering, "loss");
  const to = effect.to.filter((peer) => {
    if (isDeafTo(tampering, node.peers.get(peer)?.seat ?? null)) return false;
    return percents.every(({ percent }) => 100 * unit() >= percent);
  });
  if (to.length === 0) return [];
  const sent = to.length === effect.to.length ? effect : { ...effect, to };
  const delayMs = Math.max(0, ...faultsOf(tampering, "delay").map((fault) => fault.delayMs));
  return delayMs === 0 ? [sent] : [{ type: "later", delayMs, act: sent }];
}
