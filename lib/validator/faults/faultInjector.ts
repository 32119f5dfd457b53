/**
 * Injects faults into a running validator: checks the request, carries out what tamper.ts makes of each effect, and
 * ends the fault on request, after its time, or when it is done. Effects are intercepted only while there are faults.
 * Only practice seats and the seats of a devnet are given keys here, so that no other key signs twice.
 */
import type { PeerId } from "@/lib/base/peer";
import { err, ok, type Result } from "@/lib/base/result";
import { seatOf } from "@/lib/protocol/chain/genesis";
import type { NetworkId, Seat } from "@/lib/protocol/chain/ids";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { type SignedMessage, signedBytes, type Unsigned } from "@/lib/protocol/chain/votes";
import {
  type ActiveFault,
  type Delay,
  FAULT_MS_MAX,
  FAULTS_MAX,
  type Fault,
  type FaultFact,
  type HealedWhy,
  validateFault,
} from "@/lib/trace/fault";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { SeatKeys } from "@/lib/validator/runtime/messageVerifier";
import type { Clock } from "@/lib/validator/runtime/timers";
import type { Interference } from "@/lib/validator/runtime/validatorRuntime";
import { type Forge, forgedMessage, type ImmediateAct } from "./behaviour";
import {
  addFault,
  createTampering,
  isDeafTo,
  isPaused,
  removeFaults,
  type Tampering,
  takeDone,
  tamper,
} from "./tamper";

export interface FaultInjectorDeps {
  readonly clock: Clock;
  readonly unit: () => number;
  readonly record: (fact: FaultFact) => void;
  /** The validator stops reading and voting, or goes on. */
  readonly pause: (paused: boolean) => void;
  /** A fault has expired. */
  readonly wake: () => void;
  readonly delay?: Delay | undefined;
  /** The faults of a devnet's crashed process, oldest first. Those of this validator's seat are in force before it handles any input. */
  readonly earlierFaults?: readonly ActiveFault[] | undefined;
}

/** The validator that gets the faults. `keys`: null unless they may sign twice. */
export interface Target {
  readonly node: NodeState;
  readonly networkId: NetworkId;
  readonly seat: Seat | null;
  readonly keys: SeatKeys | null;
}

/** Why a fault is not injected; `detail` is of the form "got X, want Y". */
export interface Refused {
  readonly code: "no-seat" | "out-of-range" | "too-many" | "not-practice";
  readonly detail: string;
}

export interface FaultInjector {
  /** Attaches to a validator; faults persist when it restarts from the store and is attached again. */
  of(target: Target): Interference;
  inject(fault: Fault, forMs: number): Result<ActiveFault, Refused>;
  /** Ends one fault by its id, or all for null; returns how many ended. */
  heal(id: number | null): number;
  close(): void;
}

export function createFaultInjector(deps: FaultInjectorDeps): FaultInjector {
  const { clock, unit, record, pause, wake, delay, earlierFaults = [] } = deps;
  const tampering = createTampering();
  const expiries = new Map<number, () => void>();
  const carry = createCarrier({ clock, unit }, tampering, (done) => emit(done, "done"));
  let target: Target | null = null;

  function begin(active: ActiveFault, forMs: number): void {
    const { id, seat, fault, sinceMs, untilMs } = active;
    tampering.nextId = id;
    addFault(tampering, seat, fault, sinceMs, untilMs);
    expiries.set(
      id,
      clock.schedule(forMs, () => {
        end(id, "expired");
        wake(); // So that the healed seat takes part at once.
      }),
    );
    record({ type: "fault", ...active });
    if (fault.type === "pause") pause(true);
  }

  function end(id: number | null, why: HealedWhy): number {
    const wasPaused = isPaused(tampering);
    const ended = removeFaults(tampering, id);
    emit(ended, why);
    if (wasPaused && !isPaused(tampering)) pause(false);
    return ended.length;
  }

  function emit(ended: readonly ActiveFault[], why: HealedWhy): void {
    for (const { id, seat } of ended) {
      expiries.get(id)?.();
      expiries.delete(id);
      record({ type: "healed", id, seat, why });
    }
  }

  return {
    of(next) {
      if (target === null)
        for (const earlier of earlierFaults.filter(({ seat }) => seat === next.seat))
          begin(earlier, Math.max(0, earlier.untilMs - clock.now().wallMs));
      target = next;
      return {
        // After a forged signature the wrapped validator may receive that signature at any time.
        isIdle: () => tampering.active.length === 0 && !tampering.hasLied && !delay?.isActive(),
        intercept: (effect, carryOut) =>
          delay?.isActive() ? holdBack(delay, next, effect, carryOut) : carry(next, effect, carryOut),
        isDeafTo: (peer: PeerId) =>
          tampering.active.length > 0 && isDeafTo(tampering, next.node.peers.get(peer)?.seat ?? null),
      };
    },
    inject(fault, forMs) {
      const refused = refusal(fault, forMs, target, tampering.active.length);
      if (refused !== null || target?.seat == null) return err(refused ?? NO_SEAT);
      const { wallMs } = clock.now();
      const active = { id: tampering.nextId, seat: target.seat, fault, sinceMs: wallMs, untilMs: wallMs + forMs };
      begin(active, forMs);
      return ok(active);
    },
    heal: (id) => end(id, "asked"),
    close() {
      for (const cancel of expiries.values()) cancel();
    },
  };
}

function holdBack(delay: Delay, { networkId }: Target, effect: NodeEffect, carryOut: (effect: NodeEffect) => void) {
  if (effect.type !== "send") return carryOut(effect);
  const { message, to } = effect;
  if (message.type !== "announce" && message.type !== "transactions") return carryOut(effect);
  const ids = message.type === "announce" ? message.ids : message.txs.map((tx) => txIdOf(networkId, tx));
  delay.hold(`${message.type} ${to}`, ids, () => carryOut(effect));
}

const NO_SEAT: Refused = { code: "no-seat", detail: "got a fault for a tab that only watches, want one with a seat" };

function refusal(fault: Fault, forMs: number, target: Target | null, active: number): Refused | null {
  if (target === null || target.seat === null) return NO_SEAT;
  const error = validateFault(fault, target.seat, target.node.table.n);
  if (error !== undefined) return { code: "out-of-range", detail: error };
  if (!(forMs > 0 && forMs <= FAULT_MS_MAX))
    return { code: "out-of-range", detail: `got a fault for ${forMs} ms, want 1 to ${FAULT_MS_MAX}` };
  if (active >= FAULTS_MAX) return { code: "too-many", detail: `got one more than ${FAULTS_MAX} faults at once` };
  if (fault.type === "lie" && target.keys === null)
    return { code: "not-practice", detail: `got ${fault.how} for a person's seat, want a practice seat` };
  return null;
}

/** Delayed messages at one time; more are dropped, as on a link whose buffer is full. */
const DELAYED_MAX = 10_000;

/** Carries out what the faults make of an effect: at once, delayed, or after signing. */
function createCarrier(
  { clock, unit }: Pick<FaultInjectorDeps, "clock" | "unit">,
  tampering: Tampering,
  onDone: (done: readonly ActiveFault[]) => void,
) {
  let delayed = 0;
  function later(delayMs: number, act: ImmediateAct, carryOut: (immediate: ImmediateAct) => void): void {
    if (delayed >= DELAYED_MAX) return;
    delayed++;
    clock.schedule(delayMs, () => {
      delayed--;
      carryOut(act);
    });
  }
  return ({ node, keys, networkId }: Target, effect: NodeEffect, carryOut: (effect: NodeEffect) => void) => {
    // A liar that stands down has already cleared the seat in its state, but its key is still in the validator set.
    const seat = node.core.seat ?? (node.signingKey === null ? null : seatOf(node.table, node.signingKey));
    for (const act of tamper(tampering, effect, { node, seat, memory: tampering.memory, now: clock.now(), unit })) {
      if (act.type === "forge") void forge(act, keys, networkId, carryOut);
      else if (act.type !== "later") carryOut(act);
      else
        later(
          act.delayMs,
          act.act,
          (immediate) =>
            void (immediate.type === "forge" ? forge(immediate, keys, networkId, carryOut) : carryOut(immediate)),
        );
    }
    onDone(takeDone(tampering, effect));
  };
}

async function forge(
  forged: Forge,
  keys: SeatKeys | null,
  networkId: NetworkId,
  carryOut: (effect: NodeEffect) => void,
): Promise<void> {
  if (keys === null) return;
  const unsigned: Unsigned<SignedMessage> = forged.unsigned;
  const signature = await keys.signing.sign(signedBytes(networkId, unsigned));
  const message = forgedMessage(forged, { ...unsigned, signature } as SignedMessage);
  carryOut({ type: "send", to: forged.to, message });
}
