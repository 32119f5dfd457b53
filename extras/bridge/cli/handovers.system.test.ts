/** Handovers between the real derivation and anvil: a relayer that starts late, an endpoint that lags, and a reorg. */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import type { Hex } from "ox/Hex";
import { expect, onTestFinished, test, vi } from "vitest";
import { createBoundBridge, SEATS } from "@/extras/bridge/chain/testing/testBridge";
import { httpCall } from "@/extras/bridge/l1/call";
import { readStatus } from "@/extras/bridge/l1/read";
import { type RelayerStatus, startRelayer } from "@/extras/bridge/relayer/relayer";
import { transact } from "@/extras/bridge/user/sender";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { present } from "@/lib/base/assert";
import { programArgs } from "@/lib/cli/tools";
import { UNSUPERVISED } from "@/tools/harness/peers";
import { textOf } from "@/tools/harness/process";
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

const [RELAYER, ANYBODY] = DEVELOPMENT_ACCOUNTS;

/** `roundtable relay` has submitted two handovers, outputs 2 and 3. A quorum has seen both, so the L2 keeps only the second. */
async function relayHandovers() {
  const { view, order, seat, binding, vote, report } = await createBoundBridge();
  const workspace = openWorkspace("handovers");
  onTestFinished(workspace.close);
  const l1Url = await startAnvil(workspace, "--chain-id", String(view().l1ChainId));
  const [l1, portal] = [httpCall(l1Url), present(view().portal, "the portal")];
  const gateway = createServer(async (request, response) => {
    const { id } = JSON.parse(await text(request));
    response.end(JSON.stringify({ jsonrpc: "2.0", id, result: view() }));
  });
  await once(gateway.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => gateway.close().closeAllConnections());
  const l2Url = `http://127.0.0.1:${(gateway.address() as AddressInfo).port}`;
  const args = ["--l1-url", l1Url, "--l2-url", l2Url, "--poll-ms", "100", "--output-seconds", "0"];
  const launch = { stderr: "keep", env: { ...UNSUPERVISED, RELAYER_KEY: RELAYER.privateKey } } as const;
  const { out } = workspace.start(
    process.execPath,
    [...programArgs("extras/bridge/commands/relay.ts"), ...args],
    launch,
  );
  const reaches = (outputNumber: number) =>
    expect.poll(() => readStatus(l1, portal), PATIENCE).toMatchObject({ outputNumber });
  await reaches(1);
  const [snapshot, block] = [await l1("evm_snapshot"), await l1("eth_blockNumber")];
  let members = SEATS;
  async function handOver(name: string) {
    const next = [...members.slice(1), name];
    seat(next);
    order([binding(name)]);
    order(members.map((member) => vote(member)));
    members = next;
    const outputNumber = present(view().certified.at(-1), "the handover").output.number;
    await reaches(outputNumber);
    order(members.map((member) => report(member, { outputNumber })));
  }
  for (const name of ["e", "f"]) await handOver(name);
  expect(view().certified.map(({ output }) => output.number)).toEqual([3]);
  return { l1, portal, view, snapshot, block, reaches, handOver, log: () => textOf(out) };
}

test("B5: after a reorg has dropped a handover, the relayer says so, and the data in its log restarts the bridge", {
  tags: "long",
}, async () => {
  const { l1, portal, snapshot, reaches, handOver, log } = await relayHandovers();
  await l1("evm_revert", [snapshot]);
  await l1("anvil_mine", ["0x4", "0x0"]);
  await expect.poll(log, PATIENCE).toContain("seems to lag");
  expect(log()).not.toContain("lost a handover");
  await l1("anvil_mine", ["0xa", "0xc"]);
  await expect.poll(log, PATIENCE).toMatch(/ERROR The L1 has lost a handover.*--l1-depth.*after output 1, and send/);
  expect(log()).toContain(`send its data to ${portal}`);
  expect(log()).toContain("/docs/extras/bridge#the-layer-1-has-lost-a-handover");
  expect(log()).not.toContain("present committee");

  const data = log().match(/Sent output 2 in \w+\. It is a handover, with the data (\w+)/)?.[1] as Hex;
  await transact(l1, ANYBODY.privateKey, { to: portal, data });
  await reaches(3);
  await expect.poll(() => log().split("lost a handover")[1], PATIENCE).toContain("works again");
  await handOver("g");
});

test("B5: a relayer whose endpoint lags behind a handover blames the endpoint, however long that lasts", {
  tags: "long",
}, async () => {
  const { l1, view, block } = await relayHandovers();
  let isLagging = true;
  const statuses: RelayerStatus[] = [];
  const relayer = startRelayer({
    l1: async (method, params) => (isLagging && method === "eth_blockNumber" ? block : l1(method, params)),
    l2: async () => view(),
    privateKey: ANYBODY.privateKey,
    pollMs: 5,
    onStatus: (now) => statuses.push(now),
  });
  onTestFinished(relayer.close);
  await expect.poll(() => statuses.at(-1)?.error?.detail, PATIENCE).toContain("seems to lag");
  const later = vi.spyOn(Date, "now").mockReturnValue(Date.now() + 3_600_000);
  onTestFinished(() => later.mockRestore());
  await l1("anvil_mine", ["0x12c", "0xc"]);
  const rounds = statuses.length;
  await expect.poll(() => statuses.length, PATIENCE).toBeGreaterThan(rounds + 10);
  isLagging = false;
  await expect.poll(() => statuses.at(-1)?.error, PATIENCE).toBeNull();
  expect(new Set(statuses.map(({ error }) => error?.reason))).toEqual(new Set(["l1", undefined]));
});
