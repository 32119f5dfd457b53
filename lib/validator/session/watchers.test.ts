import { expect, test, vi } from "vitest";
import type { TraceEvent } from "@/lib/trace/trace";
import { createWatchers } from "./watchers";

test("when an event handler throws, the other handlers still get the event, and the error is logged to the console", () => {
  const complaints = vi.spyOn(console, "error").mockImplementation(() => undefined);
  const error = new Error("a fault of mine");
  const heard: string[] = [];
  const watchers = createWatchers(() => undefined);
  watchers.on("final", () => heard.push("before"));
  watchers.on("final", () => {
    throw error;
  });
  watchers.on("final", () => heard.push("after"));
  const final = { type: "final" } as TraceEvent;
  watchers.emit([final, final]);
  expect(heard).toEqual(["before", "after", "before", "after"]);
  expect(complaints.mock.calls).toEqual([[error], [error]]);
  complaints.mockRestore();
});

test("calling an unsubscribe function twice does not cancel a later subscription", () => {
  const heard: string[] = [];
  const watchers = createWatchers(() => undefined);
  const end = watchers.on("final", () => heard.push("first"));
  end();
  watchers.on("final", () => heard.push("second"));
  end();
  watchers.emit([{ type: "final" } as TraceEvent]);
  expect(heard).toEqual(["second"]);
});
