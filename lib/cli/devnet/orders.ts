/** Carries out a page's orders in the validators of a devnet, and keeps the list of their active faults. */
import { type Order, type Outcome, storedRoundOf } from "@/lib/network/signaling/devnet";
import type { ActiveFault } from "@/lib/trace/fault";
import { parseTxId } from "@/lib/validator/session/arguments";
import { createFaults } from "@/lib/validator/session/faults";
import { NodeError } from "@/lib/validator/session/node";
import { createOwnSeats } from "@/lib/validator/session/ownSeats";
import type { Session } from "@/lib/validator/session/session";

type Listed = Outcome["faults"][number];

/** Call before the sessions start. @param earlier the faults with which the validators will start */
export function createOrders(
  [first, ...others]: readonly Session[],
  earlier: readonly Listed[],
): (order: Order) => Promise<Outcome> {
  if (first === undefined) return async () => ({ seats: [], faults: [] });
  const own = createOwnSeats(first, () => others);
  const faults = createFaults(first, own);
  /** A session's view is updated in batches, too late for the response to an order. */
  let active = earlier;
  function forget({ seat, id }: Pick<ActiveFault, "seat" | "id">): void {
    active = active.filter((fault) => fault.seat !== seat || fault.id !== id);
  }
  for (const session of [first, ...others])
    session.onEvent("healed", (event) => event.type === "healed" && forget(event));

  async function perform(order: Order): Promise<Partial<Outcome>> {
    switch (order.type) {
      case "list":
        return order.views
          ? { views: own.seated().map(({ seat, session }) => [seat, session.store.getState().view]) }
          : {};
      case "submit": {
        const { seat, text } = order;
        const draft = { payload: new TextEncoder().encode(text), namespace: 0, salt: new Uint8Array(0) };
        const { txId, duplicate } = await own
          .sessionOf(seat)
          .node()
          .ask({ type: "submit", ...draft });
        return { sent: { seat, id: txId, duplicate } };
      }
      case "restart":
      case "rouse":
        own.sessionOf(order.seat).node().post({ type: order.type });
        return {};
      case "transaction": {
        const node = own.sessionOf(order.seat).node();
        return { transaction: (await node.ask({ type: "transaction", txId: parseTxId(order.id) })).status };
      }
      case "block": {
        const node = own.sessionOf(order.seat).node();
        const { block } = await node.ask({ type: "block", height: order.height });
        return { blockId: block?.blockId ?? null, round: storedRoundOf(block) };
      }
      case "inject": {
        const injected = { ...(await faults.inject(order.fault, order.seat, order.forMs)), fault: order.fault };
        active = [...active, injected];
        return { injected };
      }
      case "heal":
        await faults.heal(order);
        forget(order);
        return {};
      case "healAll":
        active = [];
        return { healed: await faults.healAll() };
    }
  }

  // After a crash, an order would otherwise miss the validators whose views do not show their seats yet.
  const begun = Promise.all([first, ...others].map(untilBegun));
  return async (order) => {
    await begun;
    const result = await perform(order).catch((fault: unknown) => ({ refused: refusalOf(fault) }));
    return { ...result, seats: [...faults.seats()], faults: [...active] };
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
