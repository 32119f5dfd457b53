/** Unmodified viem uses the bridge of `roundtable devnet --evm --l1`, on the practice L1, on anvil and on geth. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { type Hex, parseEther } from "viem";
import { describe, expect, onTestFinished, test } from "vitest";
import { httpCall } from "@/extras/bridge/l1/call";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { programArgs, ROOT } from "@/lib/cli/tools";
import { listenLocally } from "@/lib/network/testing/loopback";
import { installAnvil, withAnvil } from "@/tools/bench/evm/nodes";
import { findGeth, startDevGeth } from "@/tools/checks/geth/node";
import { portalGas } from "@/tools/checks/geth/portalGas";
import { bridgeUser } from "@/tools/harness/bridgeUser";
import { startEvmDevnet } from "@/tools/harness/devnet";
import { withWorkspace } from "@/tools/harness/workspace";

const [ALICE] = DEVELOPMENT_ACCOUNTS;
const BOB: Hex = `0x${"b0".repeat(20)}`;
const ETHER = parseEther("1");

async function start(args: readonly string[]) {
  // A devnet would otherwise keep every state.
  const env = { LOG_LEVEL: "warn", GATEWAY_EVM_STATE_SECONDS: "600" };
  const child = startEvmDevnet(["--no-webrtc", ...args], env);
  onTestFinished(async () => void (await child.stop()));
  const devnet = await child.ready;
  return { devnet, stop: child.stop, user: await bridgeUser(devnet, ALICE.privateKey) };
}

type Started = Awaited<ReturnType<typeof start>>;

async function useElevenActions({ devnet, user }: Started): Promise<void> {
  const { l1, l2 } = user;
  for (const { address } of devnet.accounts) {
    expect(await l2.getBalance({ address })).toBe(100n * ETHER);
    expect(await l1.getBalance({ address })).toBeGreaterThanOrEqual(100n * ETHER);
  }
  await user.arrival(await user.deposit({ to: ALICE.address, mint: 5n * ETHER }));
  // A forced transaction pays from the balance on the L2.
  expect(await user.arrival(await user.deposit({ to: BOB, value: 2n * ETHER }))).toMatchObject({ type: "0x7e" });
  expect(await l2.getBalance(ALICE)).toBe(103n * ETHER);
  expect(await l2.getBalance({ address: BOB })).toBe(2n * ETHER);

  const receipt = await user.withdraw(BOB, 3n * ETHER);
  expect(await user.status(receipt)).toMatch(/^(waiting|ready)-to-prove$/);
  const finalize = await user.prove(receipt);
  await finalize();
  expect(await user.status(receipt)).toBe("finalized");
  expect(await l1.getBalance({ address: BOB })).toBe(3n * ETHER);
  expect(await l1.getBalance({ address: devnet.l1.portal })).toBe(1_002n * ETHER);
}

describe("the bridge of a devnet", () => {
  test("works on the built-in L1, also for a withdrawal that is proved after 200 blocks, 20 minutes and a restart", () =>
    withWorkspace("bridge", async ({ folder }) => {
      const data = ["--data", join(folder, "devnet")];
      const first = await start(["--evm", "--l1", ...data]);
      expect(first.devnet.l1).toMatchObject({ rpc: `${first.devnet.url}/api/v1/l1`, chainId: 900 });
      await useElevenActions(first);

      const receipt = await first.user.withdraw(BOB, ETHER);
      const l2 = httpCall(first.devnet.rpc);
      await l2("evm_mine");
      await l2("evm_increaseTime", [20 * 60]);
      await l2("anvil_mine", [200]);
      // Only a new block prunes, and never the states of the last seconds' certificates (E19) or of the L1's output (B4).
      const oldBalance = () => l2("evm_mine").then(() => l2("eth_getBalance", [BOB, "0x1"]).catch(String));
      await expect.poll(oldBalance, { timeout: 60_000, interval: 250 }).toContain("is not available");
      await first.stop();

      const { devnet, user, stop } = await start(data);
      expect(devnet.l1.portal).toBe(first.devnet.l1.portal);
      const finalize = await user.prove(receipt);
      await finalize();
      expect(await user.l1.getBalance({ address: BOB })).toBe(4n * ETHER);
      expect(await user.l1.getBalance({ address: devnet.l1.portal })).toBe(1_001n * ETHER);
      await stop();
    }));

  test("refuses Ethereum's mainnet, and names the account that needs ether", async () => {
    const results: Record<string, unknown> = {
      eth_chainId: "0x1",
      eth_call: "0x",
      eth_getBalance: "0x0",
      eth_accounts: [],
    };
    const node = createServer(async (request, response) =>
      response.end(JSON.stringify({ result: results[JSON.parse(await text(request)).method] })),
    );
    const port = await listenLocally(node);
    onTestFinished(() => void node.close());
    const args = ["--evm", "--no-webrtc", "--l1-url", `http://127.0.0.1:${port}`];
    const program = [...programArgs("extras/devnet/cli/testing/withoutPages.ts"), ...args];
    const run = () =>
      promisify(execFile)(process.execPath, program, { env: { ...process.env, PORT: "0", HOSTNAME: "127.0.0.1" } });
    await expect(run()).rejects.toMatchObject({ code: 1, stderr: expect.stringContaining("Ethereum's mainnet") });
    results.eth_chainId = "0x539";
    await expect(run()).rejects.toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/Send 4011 test ether to 0x\w{40}/),
    });
  });

  test("works with anvil as its L1, and the devnet picks a chain ID other than anvil's", { tags: "long" }, async () => {
    await installAnvil();
    await withAnvil(31_337, 0, async (_, url) => {
      // The announcement leaves out the password.
      const started = await start(["--evm", "--l1-url", url.replace("//", "//ada:secret@")]);
      expect(started.devnet).toMatchObject({ chainId: 31_338, l1: { rpc: url, chainId: 31_337 } });
      await useElevenActions(started);
      await started.stop();
    });
  });

  test.for(["default", "Amsterdam"] as const)(
    "works on geth under the %s rules",
    { tags: "long", timeout: 900_000 },
    async (fork, { skip }) => {
      const program = (await findGeth()) ?? skip("neither GETH nor Go is available");
      const started = await start(["--evm", "--l1-url", await startDevGeth(program, fork)]);
      await useElevenActions(started);
      const { rpc, l1 } = started.devnet;
      const gas = await portalGas(l1.rpc, l1.portal);
      // The examples have fixed gas limits for their withdrawals.
      const env = { ...process.env, RPC_URL: rpc, L1_URL: l1.rpc, PRIVATE_KEY: ALICE.privateKey };
      for (const name of ["ether", "token"])
        await promisify(execFile)(process.execPath, [`examples/bridge/${name}.mjs`], {
          cwd: ROOT,
          env,
          timeout: 300_000,
        });
      if (fork !== "Amsterdam") return;
      const page = readFileSync(join(ROOT, "docs/specification/bridge.md"), "utf8");
      const stated = (pattern: string) => Number(new RegExp(pattern).exec(page)?.[1]?.replaceAll(",", ""));
      expect(Number(gas.submit) / stated("([\\d,]+) gas under Amsterdam")).toBeCloseTo(1, 1);
      expect(Number(gas.deployment) / stated("deployment costs about ([\\d,]+)")).toBeCloseTo(1, 1);
    },
  );
});
