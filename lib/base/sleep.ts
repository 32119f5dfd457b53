/** A delay for code that runs in a browser or under a test's fake timers. Pure code must not import this file. */

// biome-ignore lint/style/noRestrictedGlobals: every platform has this timer, but lib/base is compiled without their types.
const timers = globalThis as unknown as { setTimeout(callback: () => void, ms: number): unknown };

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => timers.setTimeout(resolve, ms));
