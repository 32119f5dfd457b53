/**
 * What a person at a table that has begun does about its seats and parameters (P31, P41). A request resolves when it is
 * durable, and rejects with a NodeError that gives the cause.
 */

import { NodeError } from "@/lib/client/nodeError";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { VouchScope } from "@/lib/protocol/chain/seatChange";
import type { AgendaView, RequestView } from "@/lib/trace/trace";
import type { NodeClient } from "./node";

export interface SeatCommands {
  /** Waits for a seat, with new keys if this tab has none that wait already. */
  standIn(): Promise<void>;
  /** Vouches for a newcomer. */
  vouch(signingKey: PublicKey, seat: VouchScope): Promise<void>;
  /** Gives up this validator's seat permanently: to this newcomer, or for removal if `successor` is null. */
  handOver(successor: PublicKey | null): Promise<void>;
  /**
   * Makes any request, and returns the agenda after it.
   * @param dryRun only check that the validator would take it
   */
  request(request: RequestView, dryRun?: boolean): Promise<AgendaView>;
  withdraw(id: string): Promise<AgendaView>;
}

type Asked = Pick<NodeClient, "ask">;

/** @param standIn joins the table again as a newcomer */
export function createSeatCommands(node: () => Asked | undefined, standIn: () => Promise<void>): SeatCommands {
  function running(): Asked {
    const client = node();
    if (client === undefined) throw new NodeError("no-seat", "got a tab without a running validator");
    return client;
  }
  const request: SeatCommands["request"] = async (request, dryRun = false) =>
    (await running().ask({ type: "request", request, dryRun })).agenda;
  return {
    standIn,
    vouch: (key, scope) => request({ type: "vouch", key, scope }).then(() => undefined),
    handOver: (successor) => request({ type: "leave", successor }).then(() => undefined),
    request,
    withdraw: async (id) => (await running().ask({ type: "retract", id })).agenda,
  };
}

/** Where nobody sits, as in a replay. */
export const NO_SEAT_COMMANDS: SeatCommands = createSeatCommands(
  () => undefined,
  async () => undefined,
);
