import { expect, onTestFinished, test, vi } from "vitest";
import { createTestBridge, secretOf } from "@/extras/bridge/chain/testing/testBridge";
import type { Bytes } from "@/lib/base/bytes";
import type { TableLink } from "@/lib/validator/port/execution";
import { startAgent } from "./agent";

test("B2: a removed validator that has restarted still votes for the pending output, and then for the committee change", async () => {
  const { order, binding, vote, seat, view } = await createTestBridge();
  seat(["a", "b", "c"]);
  order(["a", "b", "c"].map((name) => binding(name)));
  seat(["a", "b"]);
  const sent: Bytes[] = [];
  const link: TableLink = {
    ...{ onFacts: () => () => {}, onMessage: () => () => {}, send() {}, report() {} },
    bind: async () => null,
    bridgeKey: async () => secretOf("c"),
    submit: (payload) => void sent.push(payload),
  };
  const agent = startAgent({ view, l2: async () => null, links: () => [{ link, signingKey: null }] });
  onTestFinished(agent.close);
  for (const _ of ["the first output", "the handover"]) {
    agent.wake();
    await vi.waitFor(() => expect(sent).toHaveLength(1));
    order([vote("a"), vote("b"), ...sent.splice(0)]);
  }
  expect(view().committee).toHaveLength(2);
});
