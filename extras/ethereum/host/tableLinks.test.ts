import { expect, test, vi } from "vitest";
import type { TableLink } from "@/lib/validator/port/execution";
import { createTableLinks } from "./tableLinks";

test("only a bounded number of peer messages is queued for a stalled worker, and forwarding resumes when the worker reads", () => {
  const [emit, onMessage] = [vi.fn(), vi.fn<TableLink["onMessage"]>(() => () => {})];
  const links = createTableLinks(emit);
  links.attach({
    onMessage,
    onFacts: () => () => {},
    send() {},
    bind: async () => null,
    bridgeKey: async () => null,
    submit() {},
    report() {},
  });
  links.start("0x01");
  const bytes = new Uint8Array(255 * 1024);
  function flood(): void {
    for (let i = 0; i < 200; i++) onMessage.mock.lastCall?.[0]("peer", bytes);
  }
  flood();
  expect(emit).toHaveBeenCalledTimes(128);
  links.taken();
  flood();
  expect(emit).toHaveBeenCalledTimes(144);
});
