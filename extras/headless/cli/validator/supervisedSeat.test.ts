import { expect, onTestFinished, test, vi } from "vitest";
import type { HeadlessEvent } from "@/extras/headless/events";
import { serveSupervisor } from "./supervisedSeat";

const link = vi.hoisted(() => ({ send: vi.fn(async (_: unknown) => {}), onMessage: vi.fn(), progressed() {} }));
vi.mock("@/extras/headless/cli/supervise", () => ({ EARLIER_RUNS: 0, supervise: vi.fn(), joinSupervisor: () => link }));

/** Starts the child's side with a validator that does nothing itself. `sent` lists the heights or names in each message. */
function startChild(isForProgram: boolean) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let emit = (_event: HeadlessEvent): void => {};
  let end = (_code: number): void => {};
  const ended = serveSupervisor((_restart, given) => {
    emit = given;
    return { ended: new Promise((resolve) => (end = resolve)), submit: vi.fn(), stop() {} };
  }, isForProgram);
  link.onMessage.mock.lastCall?.[0]({ identity: undefined });
  vi.runAllTimers();
  link.send.mockClear();
  type Sent = readonly { readonly event: { readonly event: string; readonly height?: number } }[];
  return {
    emit,
    blocks: (...heights: number[]) => heights.map((height) => emit({ event: "block", height } as HeadlessEvent)),
    sent: () => link.send.mock.calls.map(([all]) => (all as Sent).map(({ event }) => event.height ?? event.event)),
    end() {
      end(0);
      return ended;
    },
  };
}

test("close blocks reach the log together, in order, and before any other event or the exit", async () => {
  const child = startChild(false);
  child.blocks(1, 2, 3);
  expect(child.sent()).toEqual([[1]]);
  vi.advanceTimersByTime(200);
  child.blocks(4);
  child.emit({ event: "stopped" });
  child.blocks(5);
  await child.end();
  expect(child.sent()).toEqual([[1], [2, 3], [4, "stopped"], [5]]);
});

test("a program that reads the events gets each block at once", () => {
  const child = startChild(true);
  child.blocks(1, 2, 3);
  expect(child.sent()).toEqual([[1], [2], [3]]);
});
