/** What a devnet and the child process with its validators tell each other. A response has its request's `id`. */
import type { Order, Outcome } from "@/extras/devnet/protocol";
import type { FromExecutor, ToExecutor } from "@/extras/gateway/ethereum/sharedExecutor";
import type { NetworkId } from "@/lib/protocol/chain/ids";

/** The environment variable that holds the {@link Plan} as JSON, and marks the child process. */
export const PLAN_VARIABLE = "ROUNDTABLE_DEVNET_PLAN";

export interface Plan {
  readonly origin: string;
  readonly code: string;
  /** Null until the table has started. */
  readonly networkId: NetworkId | null;
  readonly seats: number;
  readonly hasEvm: boolean;
  readonly folder: string;
  readonly isTemporary: boolean;
  readonly isTcpOnly: boolean;
  readonly gatewayPid: number | null;
}

export type ToValidators =
  /** The first message to each process: the faults that were active when the last process crashed. */
  | { readonly type: "earlierFaults"; readonly faults: Outcome["faults"] }
  | { readonly type: "mine"; readonly seat: number }
  | { readonly type: "executor"; readonly message: FromExecutor }
  | Ordered
  /** The order has timed out, so its caller assumes that it has injected no fault. */
  | { readonly type: "withdraw"; readonly id: number };

export interface Ordered {
  readonly type: "order";
  readonly id: number;
  readonly order: Order;
  /** Milliseconds since the Unix epoch. The validators do not begin the order after this time. */
  readonly untilMs: number;
}

export type FromValidators =
  | { readonly type: "executor"; readonly message: ToExecutor }
  /** Every validator has finalized a block in this run. */
  | { readonly type: "final"; readonly networkId: NetworkId }
  | { readonly type: "outcome"; readonly id: number; readonly outcome: Outcome };
