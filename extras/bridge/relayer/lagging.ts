/** A round needs four reads of the newest block, and behind a load balancer each may reach a node that lacks it. */
import { type Call, RpcRefusal } from "@/extras/bridge/l1/call";

const ATTEMPTS = 4;
/** What nodes say of a block that they do not have. */
const UNKNOWN_BLOCK = /not (?:be )?found|(?:unknown|requested) block|out ?of ?range/i;

/** Repeats a read that was refused for its block. */
export const pastLaggingNodes =
  (call: Call): Call =>
  async (method, params) => {
    for (let attempt = 1; ; attempt++)
      try {
        return await call(method, params);
      } catch (error) {
        if (attempt === ATTEMPTS || !(error instanceof RpcRefusal && UNKNOWN_BLOCK.test(error.message))) throw error;
      }
  };
