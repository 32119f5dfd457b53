/** Loads the code for envelopes and its WebAssembly when the first envelope is sealed or opened. */
import { once } from "@/extras/sdk/turns";

async function load() {
  const [{ seal, sealedPayloadMax }, { createOpener }, { loadPrimitives }] = await Promise.all([
    import("@/lib/protocol/envelope/envelope"),
    import("@/lib/protocol/envelope/opener"),
    import("@/lib/protocol/envelope/primitives"),
  ]);
  return { seal, sealedPayloadMax, createOpener, primitives: await loadPrimitives() };
}

export const loadEnvelopes = once(load);
