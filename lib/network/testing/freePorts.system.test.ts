import { expect, test, vi } from "vitest";

test("callers that share no memory, as in two processes, never get the same port", async () => {
  const ports: number[] = [];
  for (let caller = 0; caller < 4; caller++) {
    vi.resetModules();
    const { freePorts } = await import("./freePorts");
    ports.push(...(await Promise.all([freePorts(60), freePorts(60)])).flat());
  }
  expect(new Set(ports).size).toBe(480);
});
