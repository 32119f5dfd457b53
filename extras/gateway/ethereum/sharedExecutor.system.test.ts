/** E17: the seats of a real devnet sign states through the executor of its gateway. */
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { validatorFolder } from "@/extras/devnet/cli/folder";
import type { Order } from "@/extras/devnet/protocol";
import { peerMessageCodec } from "@/extras/ethereum/executor/messages";
import { sessionLinkOf } from "@/extras/gateway/observerSession";
import { openHeadless } from "@/extras/headless/headless";
import { CONTROL_PATH } from "@/lib/network/signaling/messages";
import { createRpcClient, post } from "@/tools/bench/evm/client";
import type { Certified } from "@/tools/bench/evm/nodes";
import { type EvmDevnet, startEvmDevnet } from "@/tools/harness/devnet";
import { openWorkspace, type Workspace } from "@/tools/harness/workspace";

const PATIENCE = { timeout: 60_000, interval: 200 };

describe("a devnet with --evm", { tags: "long" }, () => {
  let workspace: Workspace;
  let devnet: EvmDevnet;
  let about: Awaited<EvmDevnet["ready"]>;
  const data = (): string => join(workspace.folder, "devnet");

  beforeAll(async () => {
    workspace = openWorkspace("shared-executor");
    devnet = startEvmDevnet(["--evm", "--no-webrtc", "--data", data()], { LOG_LEVEL: "error" });
    about = await devnet.ready;
  });
  afterAll(() => devnet.stop().then(workspace.close));

  const order = (it: Order) => post(about.url + CONTROL_PATH, { secret: about.link.split("/control=")[1], order: it });

  /** Waits for a certificate with this many signers, for a table block that is submitted from now on. */
  async function expectSigners(count: number): Promise<void> {
    let from: number | undefined;
    async function signers(): Promise<number> {
      const { height } = await post<{ height: number }>(`${about.api}/transactions?wait=final`, {
        text: crypto.randomUUID(),
      });
      from ??= height;
      const found = await createRpcClient(about.rpc).call<Certified>("roundtable_getCertificate");
      return Number(found.tableHeight) >= from ? found.signers.length : 0;
    }
    await expect.poll(signers, PATIENCE).toBe(count);
  }

  test("stores the Ethereum chain in one shared file, and all four validators sign its state", async () => {
    await expectSigners(4);
    const files = readdirSync(data(), { recursive: true, encoding: "utf8" });
    expect(files.filter((file) => /^evm-.*\.db$/.test(basename(file)))).toHaveLength(1);
  });

  test("certifies states without a paused validator's signature, until that validator resumes", async () => {
    await order({ type: "inject", seat: 1, fault: { type: "pause" }, forMs: 60_000 });
    await expectSigners(3);
    await order({ type: "healAll" });
    await expectSigners(4);
  });

  test.each([
    ["gateway", () => join(data(), "gateway", about.code)],
    ["validators", () => validatorFolder(data(), 0)],
  ])("certifies states with all four signatures again after a crash of its %s", async (_, folder) => {
    // The lock of a folder starts with the ID of its process.
    process.kill(Number.parseInt(readFileSync(join(folder(), "lock"), "utf8"), 10), "SIGKILL");
    await expectSigners(4);
  });

  test("lets a non-validator node request Ethereum state signatures from each of the four validators", async () => {
    const table = { origin: about.url, roomCode: about.code, networkId: null, addresses: { isTcpOnly: true } };
    const folder = join(workspace.folder, "observer");
    const opened = await openHeadless({ ...table, folder, name: "observer", watch: true, linksWithAll: true });
    if (!opened.ok) throw new Error(opened.error);
    const { session, api, close } = opened.value;
    onTestFinished(close);
    const link = sessionLinkOf(session);
    const responded = new Set<string>();
    link.onMessage((peer) => responded.add(peer));
    await session.start();
    function ask(): readonly string[] {
      const validators = api.view().peers.flatMap((peer) => (peer.seat === null ? [] : [peer.session]));
      link.send(validators, peerMessageCodec.encode({ type: "wantVotes", from: 1 }));
      return validators.filter((peer) => responded.has(peer));
    }
    await expect.poll(ask, PATIENCE).toHaveLength(4);
    // The gateway recognizes itself among the validators' peers by this ID.
    expect(JSON.stringify(await order({ type: "list", views: true }))).toContain(`"session":"${link.session()}"`);
  });
});
