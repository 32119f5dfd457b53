/** Carries out a page's orders in the validators of a devnet. */
import type { Order, Outcome } from "@/lib/network/signaling/devnet";
import { parseTxId } from "@/lib/validator/session/arguments";
import { createFaults } from "@/lib/validator/session/faults";
import { NodeError } from "@/lib/validator/session/node";
import { createOwnSeats } from "@/lib/validator/session/ownSeats";
import type { Session } from "@/lib/validator/session/session";
import { type ListedFault, openActiveFaults } from "./activeFaults";

/** @param earlier the faults that were active when the last process crashed */
export async function openOrders(
  sessions: readonly Session[],
  earlier: readonly ListedFault[],
): Promise<(order: Order) => Promise<Outcome>> {
  const [first, ...others] = sessions;
  if (first === undefined) return async () => ({ seats: [], faults: [] });
  const own = createOwnSeats(first, () => others);
  const faults = createFaults(first, own);
  const active = await openActiveFaults(sessions, faults, earlier);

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
        own.sessionOf(order.seat).node().post({ type: "restart" });
        return {};
      case "transaction": {
        const node = own.sessionOf(order.seat).node();
        return { transaction: (await node.ask({ type: "transaction", txId: parseTxId(order.id) })).status };
      }
      case "block": {
        const node = own.sessionOf(order.seat).node();
        return { blockId: (await node.ask({ type: "block", height: order.height })).block?.blockId ?? null };
      }
      case "inject":
        return { injected: await active.inject(order.fault, order.seat, order.forMs) };
      case "heal":
        await active.heal(order);
        return {};
      case "healAll":
        return { healed: await active.healAll() };
    }
  }

  return async (order) => {
    const result = await perform(order).catch((fault: unknown) => ({ refused: refusalOf(fault) }));
    return { ...result, seats: [...faults.seats()], faults: active.list() };
  };
}

function refusalOf(fault: unknown): NonNullable<Outcome["refused"]> {
  if (fault instanceof NodeError) return { code: fault.code, detail: fault.message };
  if (fault instanceof TypeError && "code" in fault) return { code: String(fault.code), detail: fault.message };
  return { code: "crash", detail: String(fault) };
}
