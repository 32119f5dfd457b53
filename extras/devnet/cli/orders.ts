/** Carries out a page's orders in the validators of a devnet, and keeps the list of their active faults. */

import { isRoutinePayload } from "@/extras/devnet/ethereum/routine";
import type { Order, Outcome } from "@/extras/devnet/protocol";
import { fromHex } from "@/lib/base/bytes";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { NodeError } from "@/lib/client/nodeError";
import type { Seat, TxId } from "@/lib/protocol/chain/ids";
import { storedRoundOf } from "@/lib/scenarios/driver/rounds";
import type { ActiveFault, Fault } from "@/lib/trace/fault";
import type { View } from "@/lib/trace/view";
import { parseNamespace, parseSalt, parseTxId } from "@/lib/validator/session/arguments";
import { createFaults } from "@/lib/validator/session/faults";
import type { Controlled } from "@/lib/validator/session/ownSeats";
import { createOwnSeats } from "@/lib/validator/session/ownSeats";
import { recentTransactions } from "@/lib/validator/session/recent";
import type { Session } from "@/lib/validator/session/session";
import type { Ordered } from "./messages";

export interface Orders {
  /** Resolves to null if the order has come too late, and has not been carried out. */
  obey(ordered: Ordered): Promise<Outcome | null>;
  /** Ends the fault that this order has injected, if any, before a later order begins. */
  withdraw(id: number): Promise<Outcome>;
}

/** Call before the sessions start. @param earlier the faults with which the validators will start */
export function createOrders(sessions: readonly Session[], earlier: readonly ActiveFault[]): Orders {
  const { perform, state } = createPerformer(sessions, earlier);
  // After a crash, an order would otherwise miss the validators whose views do not show their seats yet.
  const begun = Promise.all(sessions.map(untilBegun));
  const inTurn = createSerialQueue();
  void inTurn(() => begun);
  /** By the ID of their order. */
  const injections = new Map<number, ActiveFault>();

  async function carryOut({ id, order, untilMs }: Ordered): Promise<Outcome | null> {
    // A late heal is still wanted: the devnet has already forgotten its stall.
    if (Date.now() > untilMs && !order.type.startsWith("heal")) return null;
    const result: Partial<Outcome> = await perform(order).catch((error: unknown) => ({ refused: refusalOf(error) }));
    if (result.injected !== undefined) injections.set(id, result.injected);
    const now = state();
    for (const [at, fault] of injections) if (!now.faults.includes(fault)) injections.delete(at);
    return { ...result, ...now };
  }

  return {
    // Faults change one at a time, so that two lies cannot pass the limit together. Other orders only wait for earlier changes.
    obey: (ordered) =>
      CHANGES.includes(ordered.order.type)
        ? inTurn(() => carryOut(ordered))
        : inTurn(async () => undefined).then(() => carryOut(ordered)),
    withdraw: (id) =>
      inTurn(async () => {
        const fault = injections.get(id);
        // This fails only if the validator has stopped, and its faults have ended with it.
        if (fault) await perform({ type: "heal", seat: fault.seat, id: fault.id }).catch(() => undefined);
        return state();
      }),
  };
}

const CHANGES: readonly Order["type"][] = ["inject", "heal", "healAll"];

interface Performer {
  perform(order: Order): Promise<Partial<Outcome>>;
  state(): Outcome;
}

function createPerformer(sessions: readonly Session[], earlier: readonly ActiveFault[]): Performer {
  const [first, ...others] = sessions;
  if (first === undefined) return { perform: async () => ({}), state: () => ({ seats: [], faults: [] }) };
  const own = createOwnSeats(first, () => others);
  const faults = createFaults(first, own);
  const liars = createLiars(
    () => sessions.map(({ store }) => store.getState().view),
    () => {
      for (const session of sessions) session.node().post({ type: "exitIdle" });
    },
  );
  /** A session's view is updated in batches, too late for the response to an order. */
  let active = earlier;
  function forget({ seat, id }: Pick<ActiveFault, "seat" | "id">): void {
    const ended = active.find((fault) => fault.seat === seat && fault.id === id);
    active = active.filter((fault) => fault !== ended);
    if (ended !== undefined) liars.ended(ended);
  }
  for (const session of sessions) session.onEvent("healed", (event) => event.type === "healed" && forget(event));

  async function perform(order: Order): Promise<Partial<Outcome>> {
    switch (order.type) {
      case "list":
        return order.views
          ? { views: own.seated().map(({ seat, session }) => [seat, session.store.getState().view]) }
          : {};
      case "submit": {
        const { seat, payload, namespace = 0, salt = "" } = order;
        const draft = {
          payload: fromHex(payload),
          namespace: parseNamespace(namespace),
          salt: parseSalt(fromHex(salt)),
        };
        const { txId, duplicate } = await own
          .sessionOf(seat)
          .node()
          .ask({ type: "submit", ...draft });
        return { sent: { seat, id: txId, duplicate } };
      }
      case "restart":
      case "exitIdle":
        own.sessionOf(order.seat).node().post({ type: order.type });
        return {};
      case "transaction":
        return lookUp(own.sessionOf(order.seat), parseTxId(order.id));
      case "block": {
        const node = own.sessionOf(order.seat).node();
        const { block } = await node.ask({ type: "block", height: order.height });
        return { blockId: block?.blockId ?? null, round: storedRoundOf(block) };
      }
      case "recent":
        return { recent: await recentTransactions(own.sessionOf(order.seat)) };
      case "inject": {
        const detail = liars.validate(order.fault, order.seat, active);
        if (detail !== undefined) return { refused: { code: "too-many", detail } };
        const injected = { ...(await faults.inject(order.fault, order.seat, order.forMs)), fault: order.fault };
        active = [...active, injected];
        return { injected };
      }
      case "heal":
        await faults.heal(order);
        forget(order);
        return {};
      case "healAll":
        for (const fault of active) forget(fault);
        return { healed: await faults.healAll() };
    }
  }

  return {
    perform,
    state: () => ({ seats: [...faults.seats()], faults: [...active], recovering: liars.recovering() }),
  };
}

const untilBegun = ({ store }: Session): Promise<void> =>
  new Promise((resolve) => {
    const stop = store.subscribe(({ view }) => {
      if (view.table === null) return;
      stop();
      resolve();
    });
  });

function refusalOf(fault: unknown): NonNullable<Outcome["refused"]> {
  if (fault instanceof NodeError) return { code: fault.code, detail: fault.message };
  if (fault instanceof TypeError && "code" in fault) return { code: String(fault.code), detail: fault.message };
  return { code: "crash", detail: String(fault) };
}

/** What one validator of a devnet knows of a transaction. */
async function lookUp({ node, store }: Controlled, txId: TxId): Promise<Pick<Outcome, "transaction" | "isRoutine">> {
  const { status } = await node().ask({ type: "transaction", txId });
  const namespace = store.getState().view.table?.params.evm?.namespace;
  const tx = namespace === undefined ? undefined : (await node().ask({ type: "content", txId })).content?.tx;
  const isRoutine = tx !== undefined && tx.namespace === namespace && isRoutinePayload(tx.payload);
  return { transaction: status, isRoutine };
}

// Limits a devnet's lying validators to f, the most that the protocol tolerates. A validator still counts after its lie has
// ended, until it has voted at a later height. Before that, its false messages could meet those of the next liar, and
// evidence against itself may keep it from voting (P17).

interface Liars {
  /** Call when a fault has ended. */
  ended(fault: ActiveFault): void;
  /** The seats whose lie has ended, and that have not voted since. */
  recovering(): Seat[];
  /** Why this seat must not get the fault; undefined if it may. */
  validate(fault: Fault, seat: Seat, active: readonly ActiveFault[]): string | undefined;
}

/** By then a liar has sent its delayed messages (tamper.ts), and has received the evidence. */
const EVIDENCE_MS = 500;

/** @param rouse takes the table out of idle mode, in which the next vote could take a minute */
function createLiars(views: () => readonly View[], exitIdle: () => void): Liars {
  /** By seat, the height at which a vote ends the recovery. */
  const due = new Map<Seat, { height: number }>();

  function recovering(): Seat[] {
    for (const [seat, { height }] of due)
      if (views().some(({ seats }) => (seats[seat]?.votedAt ?? 0) >= height)) due.delete(seat);
    return [...due.keys()];
  }

  return {
    recovering,
    ended({ seat, fault }) {
      if (!isLimited(fault)) return;
      const recovery = { height: Number.POSITIVE_INFINITY };
      due.set(seat, recovery);
      exitIdle();
      setTimeout(() => {
        recovery.height = Math.max(...views().map(({ height }) => height)) + 1;
      }, EVIDENCE_MS).unref();
    },
    validate(fault, seat, active) {
      const table = views()[0]?.table;
      if (!isLimited(fault) || !table) return undefined;
      const lying = active.filter((it) => isLimited(it.fault)).map((it) => it.seat);
      const others = [...new Set([...lying, ...recovering()])].filter((other) => other !== seat);
      if (others.length < table.f) return undefined;
      if (table.f === 0) return `got a lie at a table of ${table.n}, which tolerates no liar, want at least 4 seats`;
      const stateOf = (at: Seat) => (lying.includes(at) ? "lies" : "has not voted since its lie ended");
      const states = others.map((at) => `${table.validators[at]?.name} ${stateOf(at)}`).join(" and ");
      return `got another liar while ${states}, want at most ${table.f} of ${table.n} validators to lie; heal the devnet first`;
    },
  };
}

/** Any number of validators may censor, which is how a devnet censors an address. */
const isLimited = (fault: Fault): boolean => fault.type === "lie" && fault.how !== "censor";
