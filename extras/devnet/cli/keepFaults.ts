/**
 * Keeps a devnet's faults, so that they outlast its child processes. The gateway puts them into force (extras/gateway/devnet).
 * A stall also pauses every validator. Validators that went on would lengthen their rounds, and recover slowly.
 */

import { randomUUID } from "node:crypto";
import type { Order, Outcome } from "@/extras/devnet/protocol";
import type { Condition, FaultControl, Faults } from "@/extras/gateway/devnet/faults";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok } from "@/lib/base/result";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { quorum } from "@/lib/protocol/chain/quorum";
import { FAULT_MS_MAX } from "@/lib/trace/fault";
import type { Validators } from "./keepValidators";
import { until } from "./startWaits";

/** `ask` also ends the devnet's faults with `healAll`. */
export interface FaultKeeper extends FaultControl, Pick<Validators, "ask"> {
  /** A seat whose transactions can become final at present. */
  workingSeat(): number | undefined;
  /** Call when the devnet is ready. Until then the validators must run, also in a stall. */
  start(): Promise<unknown>;
}

/** Marks the devnet's own requests to its gateway. */
export const SPARED_QUERY = `?devnet=${randomUUID()}`;

/** How often the devnet lists the validators' faults, which expire without notice. */
const POLL_MS = 1_000;

export function keepFaults(first: Faults, ask: Validators["ask"], emit: (condition: Condition) => void): FaultKeeper {
  const inTurn = createSerialQueue();
  let faults = first;
  let last: Outcome | null = null;
  /** An order has got no response, and the validators may still heal or withdraw a fault. */
  let isLastStale = false;
  const workingSeat = () => (last === null || faults.stall ? undefined : workingSeatsOf(last)[0]);
  const hearsGateway = (at: number) =>
    !last?.faults.some(({ seat, fault }) => seat === at && fault.type === "cut" && fault.observers);
  const condition = (): Condition => ({
    faults,
    hasQuorum: last === null || (!faults.stall && workingSeatsOf(last).some(hearsGateway)),
    named: last === null ? [] : censoredByAll(last),
    sparedQuery: SPARED_QUERY,
  });

  async function order(given: Order): Promise<Outcome | null> {
    if (given.type === "healAll") faults = {};
    const outcome = await ask(given);
    last = outcome ?? last;
    isLastStale = outcome === null;
    emit(condition());
    return outcome;
  }

  async function insist(given: Order): Promise<Outcome> {
    const outcome = await until("the validators", () => order(given));
    if (outcome.refused !== undefined) throw new Error(outcome.refused.detail);
    return outcome;
  }

  async function enforce(more: Faults): Promise<void> {
    const before = faults;
    const pauses: Outcome["faults"] = [];
    faults = { ...faults, ...more };
    try {
      await pauseIfStalled(pauses);
    } catch (error) {
      faults = before;
      emit(condition());
      if (!before.stall) for (const { seat, id } of pauses) await order({ type: "heal", seat, id });
      throw error;
    }
  }

  /** @param pauses receives each new pause, also if another one fails */
  async function pauseIfStalled(pauses: Outcome["faults"]): Promise<void> {
    const { seats, faults: active } = await insist({ type: "list" });
    const lasting = active.filter((it) => it.fault.type === "pause" && it.untilMs > Date.now() + FAULT_MS_MAX / 4);
    const running = faults.stall ? seats.filter((seat) => !lasting.some((it) => it.seat === seat)) : [];
    for (const seat of running) {
      const { injected } = await insist({ type: "inject", seat, fault: { type: "pause" }, forMs: FAULT_MS_MAX });
      if (injected !== undefined) pauses.push(injected);
    }
  }

  async function heal(): Promise<void> {
    const { healed, recovering } = await inTurn(() => insist({ type: "healAll" }));
    if (healed === 0 && !recovering?.length) return;
    const heights = async () =>
      ((await insist({ type: "list", views: true })).views ?? []).map(([, view]) => view.tip.height);
    const before = Math.max(...(await heights()));
    // Another client may have injected a fault since.
    await until("a block", async () => Math.min(...(await heights())) > before || last?.faults.length !== 0);
    await until("a vote of each validator that has lied", async () => {
      const now = await insist({ type: "list" });
      return !now.recovering?.length || now.faults.length > 0;
    });
  }

  const change: FaultKeeper["change"] = (wanted) =>
    (wanted === "heal" ? heal() : inTurn(() => enforce(wanted))).then(
      () => ok(faults),
      (error) => err(messageOf(error)),
    );

  async function poll(): Promise<void> {
    if (faults.stall || isLastStale || last?.faults.length !== 0) await change({});
    setTimeout(poll, POLL_MS).unref();
  }

  return {
    condition,
    change,
    workingSeat,
    ask: (given) => (given.type === "healAll" ? inTurn(() => order(given)) : order(given)),
    start: poll,
  };
}

function censoredByAll({ seats, faults }: Outcome): readonly string[] {
  const [first = [], ...others] = seats.map((at) =>
    faults.flatMap(({ seat, fault }) => (seat === at && fault.type === "lie" ? (fault.address ?? []) : [])),
  );
  return first.filter((address) => others.every((addresses) => addresses.includes(address)));
}

/** The seats that reach a quorum of running validators, directly or through others. */
function workingSeatsOf({ seats, faults }: Outcome): readonly number[] {
  const running = seats.filter((seat) => !faults.some((it) => it.seat === seat && it.fault.type === "pause"));
  const cuts = (from: number, to: number) =>
    faults.some(({ seat, fault }) => seat === from && fault.type === "cut" && fault.seats.includes(to));
  return running.filter((seat) => {
    const reached = new Set([seat]);
    for (const from of reached) for (const to of running) if (!cuts(from, to) && !cuts(to, from)) reached.add(to);
    return reached.size >= quorum(seats.length);
  });
}
