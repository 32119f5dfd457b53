/** A relayer that starts late, between the real derivation and anvil. */
import { expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { createBoundBridge, SEATS } from "@/lib/bridge/chain/testing/testBridge";
import { httpCall } from "@/lib/bridge/l1/call";
import { readStatus } from "@/lib/bridge/l1/read";
import { type RelayerStatus, startRelayer } from "@/lib/bridge/relay/relayer";
import { DEVELOPMENT_ACCOUNTS } from "@/lib/evm/development/keys";
import { PATIENCE, startAnvil } from "@/tools/harness/settledTable";
import { openWorkspace } from "@/tools/harness/workspace";

test("B5: a relayer that starts late posts to Layer 1 only the L2 states that change the bridge committee, in order", {
  tags: "long",
}, async () => {
  const { view, order, seat, binding, vote } = await createBoundBridge();
  const workspace = openWorkspace("handovers");
  onTestFinished(workspace.close);
  const l1 = httpCall(await startAnvil(workspace, "--chain-id", String(view().l1ChainId)));
  let members = SEATS;
  for (const name of ["e", "f", "g"]) {
    const next = [...members.slice(1), name];
    seat(next);
    order([binding(name)]);
    order(members.map((member) => vote(member)));
    members = next;
  }
  const statuses: RelayerStatus[] = [];
  const { privateKey } = DEVELOPMENT_ACCOUNTS[0];
  const relayer = startRelayer({
    l1,
    l2: async () => view(),
    privateKey,
    pollMs: 20,
    onStatus: (now) => statuses.push(now),
  });
  onTestFinished(relayer.close);
  await expect
    .poll(() => readStatus(l1, present(view().portal, "the portal")), PATIENCE)
    .toMatchObject({ outputNumber: 4 });
  await expect.poll(() => statuses.at(-1)?.portal?.outputNumber).toBe(4);
  expect(statuses.flatMap(({ sent }) => sent?.what ?? [])).toEqual(["the portal", "output 2", "output 3", "output 4"]);
});
