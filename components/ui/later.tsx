"use client";
/**
 * Components that are loaded when first rendered, or in the background, because the page must keep working without its
 * server. Unlike React's `lazy`, a failed load is tried again at the next render.
 */
import { type ComponentType, lazy, type ReactNode, Suspense, useState } from "react";
import { sleep } from "@/lib/base/sleep";

const known: (() => Promise<unknown>)[] = [];

const REFUSED = "the server did not deliver it; the server may be unreachable, or newer than this page";

/**
 * @param load if it rejects, the error goes to the next error boundary
 * @param meanwhile displayed until the component is there: see loading.tsx
 * @param isAhead false for a part that most pages never need, which `fetchParts` then leaves out
 */
export function later<P extends object>(
  load: () => Promise<ComponentType<P>>,
  meanwhile: ReactNode,
  isAhead = true,
): ComponentType<P> {
  let loaded: ComponentType<P> | null = null;
  const fetchPart = async () => {
    loaded ??= await load().catch((cause: unknown) => {
      throw new Error(REFUSED, { cause });
    });
    return loaded;
  };
  if (isAhead) known.push(fetchPart);
  // biome-ignore lint/correctness/noComponentHookFactories: Called once for each part, when its module begins.
  return function Later(props: P) {
    const [Part] = useState<ComponentType<P>>(() => loaded ?? lazy(async () => ({ default: await fetchPart() })));
    return (
      <Suspense fallback={meanwhile}>
        <Part {...props} />
      </Suspense>
    );
  };
}

/** The same for code that draws nothing. Returns `load`. */
export function loadedAhead<T>(load: () => Promise<T>): () => Promise<T> {
  known.push(load);
  return load;
}

/** At once, the parts of four tabs would take a second of the processors that validate. */
const BETWEEN_PARTS_MS = 300;

/**
 * Loads all remaining parts in the background, one by one. Failures are tried again when the part is needed.
 * @param first further parts, which are loaded before the others
 */
export async function fetchParts(first: readonly (() => Promise<unknown>)[] = []): Promise<void> {
  await Promise.allSettled(first.map((load) => load()));
  for (const fetchPart of known) {
    await sleep(BETWEEN_PARTS_MS);
    await fetchPart().catch(() => undefined);
  }
}
