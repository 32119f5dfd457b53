import { expect, test } from "vitest";
import type { PageSession } from "@/lib/page/state/pageSession";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { isCatchingUp } from "@/lib/trace/phase";
import { entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { TraceEvent } from "@/lib/trace/trace";
import { createTabStore } from "@/lib/validator/session/store";
import { watchPageSeats } from "./neighbours";

test("a hidden page whose view is late catches up after a pause, but not after another event", () => {
  const view = viewOf([peerUp(1), peerUp(2), entered()]);
  const handlers = new Map<string, (event: TraceEvent) => void>();
  const session = {
    store: createTabStore({ ...initialPageState("7QK4MZ2X", "Ada", null), view }),
    onEvent(type: string, handler: (event: TraceEvent) => void) {
      handlers.set(type, handler);
      return () => void handlers.delete(type);
    },
  } as PageSession;
  const seats = watchPageSeats(
    () => [session],
    () => undefined,
  );
  const minutesLater = (minutes: number) => ({
    seq: view.seq + 100 * minutes,
    at: view.at + 60_000 * minutes,
    causeSeq: null,
  });
  const states = () => seats.list().map((it) => isCatchingUp(it.view));

  handlers.get("healed")?.({ type: "healed", id: 1, seat: 0, why: "asked", ...minutesLater(1) });
  expect(states()).toEqual([false]);
  handlers.get("mode")?.({ type: "mode", mode: { type: "paused" }, ...minutesLater(2) });
  handlers.get("mode")?.({ type: "mode", mode: { type: "validating" }, ...minutesLater(3) });
  expect(states()).toEqual([true]);
});
