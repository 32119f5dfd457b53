/** If a validator fails one of its own assertions, the result of the run is still the same on every machine (S12). */
import { expect, test, vi } from "vitest";
import { run } from "@/extras/simulator/run";
import { replay, traceOfFailure } from "@/extras/simulator/traces/traceFile";
import { calmConfig } from "@/extras/simulator/world/config";
import type { happen } from "@/extras/simulator/world/events";
import { AssertionError } from "@/lib/base/assert";
import { PRESETS } from "@/lib/protocol/chain/params";

vi.mock("@/extras/simulator/world/events", async (original) => {
  const real = await original<{ readonly happen: typeof happen }>();
  return {
    ...real,
    happen(...[world, event]: Parameters<typeof happen>) {
      if (world.events === 60) throw new AssertionError("our own mistake");
      return real.happen(world, event);
    },
  };
});

const SEED = 7;
const config = calmConfig(4, PRESETS.fast);

test("a simulation that fails an internal assertion can be rerun from its saved event log, with identical events", () => {
  const { text } = traceOfFailure(SEED, config, "assertion");
  const line = JSON.parse(text.trimEnd().split("\n").at(-1) ?? "");
  expect(line).toEqual({ type: "violation", atMs: line.atMs, invariant: "assertion", detail: "our own mistake" });
  expect(replay(text)).toMatchObject({ ok: true, value: { equal: true, differsAt: null } });
});

test("a run that fails an internal assertion reports the message and the stack trace", () => {
  expect(run(SEED, config).violation).toMatchObject({
    detail: "our own mistake",
    stack: expect.stringMatching(/^AssertionError: our own mistake\n.*ownMistake\./s),
  });
});
