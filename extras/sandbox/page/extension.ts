"use client";
/** Outside a sandbox, the lab also lists the sandbox's own scenarios, each with a link to a sandbox. */
import type { PageExtension } from "@/lib/page/state/extension";

export const sandboxExtension: PageExtension = {
  scenarios: async () => [(await import("@/extras/sandbox/ethereum/ethereumSandwich")).ethereumSandwich],
};
