/** Loads the seats' agent (extras/bridge/seat) when an executor first reports a bridge. */
import type { AgentDeps } from "@/extras/bridge/seat/agent";
import type { Agent, AgentChain } from "@/extras/ethereum/host/agent";

/** What a host tells the agent, and what the host learns of the Layer 1. */
export type AgentHost = Omit<AgentDeps, keyof AgentChain>;

export function lazyAgent(host: AgentHost, chain: AgentChain): Agent {
  const deps = { ...host, ...chain };
  let agent: Agent | "absent" | "loading" | "closed" = "absent";
  async function load(): Promise<void> {
    agent = "loading";
    // If a page cannot fetch the code, the next status causes another attempt.
    const loaded = await import("@/extras/bridge/seat/agent").catch((cause: unknown) =>
      deps.onL1Error?.(String(cause)),
    );
    if (agent === "loading") agent = loaded?.startAgent(deps) ?? "absent";
  }
  return {
    wake() {
      if (typeof agent === "object") agent.wake();
      else if (agent === "absent" && deps.view() !== null) void load();
    },
    close() {
      if (typeof agent === "object") agent.close();
      agent = "closed";
    },
  };
}
