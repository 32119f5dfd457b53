/** The agent acts for the seats in a chain's bridge. extras/bridge implements it, and the host hands it to the worker's client. */
import type { BridgeView } from "@/extras/ethereum/settlement/view";
import type { TableLink } from "@/lib/validator/port/execution";

export interface Agent {
  /** The view has changed. */
  wake(): void;
  close(): void;
}

/** What the worker's client gives to the agent. */
export interface AgentChain {
  /** The attached validators, and the key of each one's seat. */
  links(): readonly { readonly link: TableLink; readonly signingKey: string | null }[];
  /** Null unless the executor has caught up. */
  view(): BridgeView | null;
  /** The JSON-RPC of the executor's own chain. */
  l2(method: string, params?: unknown): Promise<unknown>;
}
