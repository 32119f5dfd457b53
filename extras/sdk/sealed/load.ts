/** Loads the code for envelopes and its WebAssembly when the first envelope is sealed or opened. */
async function load() {
  const [{ seal, sealedPayloadMax }, { createOpener }, { loadPrimitives }] = await Promise.all([
    import("@/lib/protocol/envelope/envelope"),
    import("@/lib/protocol/envelope/opener"),
    import("@/lib/protocol/envelope/primitives"),
  ]);
  return { seal, sealedPayloadMax, createOpener, primitives: await loadPrimitives() };
}

let loaded: ReturnType<typeof load> | null = null;

export function loadEnvelopes(): ReturnType<typeof load> {
  loaded ??= load().catch((error: unknown) => {
    loaded = null;
    throw error;
  });
  return loaded;
}
