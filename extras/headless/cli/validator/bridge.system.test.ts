/** B2 with real processes: known validators, a gateway, `roundtable relay` and anvil keep a bridge working while the seats change. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Hex, parseEther } from "viem";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import type { BridgeView } from "@/extras/bridge/format/view";
import { httpCall } from "@/extras/bridge/l1/call";
import { deposit, finalization, proof, withdrawal, withdrawalsIn } from "@/extras/bridge/user/actions";
import { quantity, transact } from "@/extras/bridge/user/sender";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { createKeyFile } from "@/extras/headless/keys/keyFile";
import { present } from "@/lib/base/assert";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { scriptArgs } from "@/lib/cli/tools";
import { freePorts } from "@/lib/network/testing/freePorts";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import { installAnvil, withAnvil } from "@/tools/bench/evm/nodes";
import { type Peer, startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { responds, textOf } from "@/tools/harness/process";
import { openWorkspace } from "@/tools/harness/workspace";

const [ALICE, RELAYER] = DEVELOPMENT_ACCOUNTS;
const BOB: Hex = `0x${"b0".repeat(20)}`;
const ETHER = parseEther("1");
const L1_CHAIN_ID = 31_337;
const LONG = { timeout: 600_000 };
const PATIENCE = { timeout: 120_000, interval: 250 };

beforeAll(installAnvil, LONG.timeout);

test("the bridge works across a replacement of all four validators", LONG, () =>
  withAnvil(L1_CHAIN_ID, 0, async (_, l1Url) => {
    const seats = ["ada", "ben", "cleo", "dan"];
    const table = await found(seats, l1Url, "--param dedupWindow=1024");
    const { at } = table;
    const user = await table.open();
    await user.deposit(5n * ETHER);
    const early = await user.withdraw(ETHER);
    const { committee } = await table.bridge();

    for (const [seat, name] of ["eve", "fay", "gus", "hal"].entries()) {
      const leaver = present(seats[seat], "the leaver");
      await table.createKey(name);
      await table.ready(await table.start(name, "--stand-in"));
      // Cleo dies, and so never votes for her handover.
      if (leaver === "cleo") await at(leaver).end("SIGKILL");
      const others = seats.filter((other) => other !== leaver);
      await Promise.all(others.map((other) => table.vouch(other, name, seat)));
      await at(name).until("its seat", () => at(name).of("validators").at(-1)?.seat === seat);
      if (leaver !== "cleo") await at(leaver).end();
      seats[seat] = name;
      if (seat !== 1) continue;
      // The next newcomers cannot replay the blocks with the bindings, so they take the bridge's state from a snapshot.
      await user.deposit(ETHER);
      await table.prune(seats);
    }
    expect(at("hal").of("snapshot-loaded")).not.toEqual([]);

    await user.deposit(2n * ETHER);
    await user.collect(early);
    await user.collect(await user.withdraw(3n * ETHER));
    expect(await user.onL1(BOB)).toBe(4n * ETHER);
    expect(await user.onL1(user.portal)).toBe(4n * ETHER);
    await expect
      .poll(async () => (await table.bridge()).committee.filter((member) => committee.includes(member)), PATIENCE)
      .toEqual([]);
  }),
);

test(
  "a replaced validator signs the bridge's committee change after a restart, at a two-validator table that restricts who may submit",
  LONG,
  () =>
    withAnvil(L1_CHAIN_ID, 0, async (_, l1Url) => {
      const table = await found(["ada", "ben"], l1Url, "--submitter none");
      const { must, run, at } = table;
      const identity = await table.createKey("eve");
      const eve = "validator --genesis table.json --key eve.key --stand-in --data eve --no-webrtc";
      const server = `--server ${table.serverUrl}`;
      expect(await run(`${eve} ${server}`)).toMatchObject({ code: 64, said: expect.stringContaining("need --l1-url") });
      for (const [chainId, cause] of [
        [1, "mainnet"],
        [5, "serves chain 5"],
      ] as const)
        expect(await withAnvil(chainId, 0, (_, url) => run(`${eve} ${server} --l1-url ${url}`))).toMatchObject({
          code: 1,
          said: expect.stringContaining(cause),
        });

      // Every block needs Eve's vote from now on, although her endpoint is down.
      const [closed] = await freePorts(1);
      await table.ready(await table.start("eve", "--stand-in", "--l1-url", `http://127.0.0.1:${closed}`));
      await table.vouch("ben", "eve", 0);
      await expect.poll(() => must("seats list --data ada"), PATIENCE).toContain("asks for seat");
      const leaving = must(`seats hand-over ${identity} --data ada`);
      await expect.poll(() => must("seats list --data ada"), PATIENCE).toContain("add its key to the submitters");
      for (const name of ["ada", "ben"]) await must(`amend --add-submitter ${table.identityOf("ada")} --data ${name}`);
      await at("ada").until("the loss of its seat", () => at("ada").of("validators").at(-1)?.seat === null);
      await at("ada").end();
      await table.start("ada");
      expect(await leaving).toContain("can be stopped");
      await expect.poll(() => must("seats list --data ben"), PATIENCE).not.toContain("Changes of the seats wait");

      await at("eve").until("a warning", () =>
        at("eve")
          .of("warning")
          .some(({ code }) => code === "l1-unreadable"),
      );
      expect(await (await fetch(`${at("eve").monitor}/metrics`)).text()).toMatch(
        /^roundtable_validator_l1_unreadable 1$/m,
      );
    }),
);

async function found(founders: readonly string[], l1Url: string, options: string) {
  const operator = await openOperator(l1Url);
  const { must, createKey, ready, start, at, workspace, serverUrl } = operator;
  const named = await Promise.all(founders.map(async (name) => `--validator ${name}=${await createKey(name)}`));
  await must(`genesis table.json --preset fast --evm --l1-chain-id ${L1_CHAIN_ID} ${options} ${named.join(" ")}`);
  await Promise.all(founders.map(async (name) => ready(await start(name))));
  const { roomCode, networkId } = JSON.parse(readFileSync(join(workspace.folder, "table.json"), "utf8"));
  const [port] = await freePorts(1);
  const l2Url = `http://127.0.0.1:${port}/api/v1/tables/${roomCode}/rpc`;
  const bridge = async () => (await httpCall(l2Url)("roundtable_getBridge")) as BridgeView;
  return {
    ...operator,
    bridge,
    /** Starts a gateway and a relayer, and waits for the portal. */
    async open() {
      const args = ["--room", `${serverUrl}/r/${roomCode}#${networkId}`, "--no-webrtc"];
      startPeer(workspace, "gateway", "gateway", args, { env: { ...UNSUPERVISED, GATEWAY_PORT: String(port) } });
      await expect
        .poll(
          () =>
            bridge().then(
              ({ portal }) => portal,
              () => null,
            ),
          PATIENCE,
        )
        .not.toBeNull();
      void operator.run(`relay --l1-url ${l1Url} --l2-url ${l2Url} --poll-ms 250`, { RELAYER_KEY: RELAYER.privateKey });
      const portal = present((await bridge()).portal, "the portal");
      await expect.poll(() => httpCall(l1Url)("eth_getCode", [portal, "latest"]), PATIENCE).not.toBe("0x");
      return userOf(l1Url, l2Url, portal);
    },
    /** Fills the log until these validators have dropped the first blocks. */
    async prune(names: readonly string[]) {
      let lines = 0;
      const fill = () => {
        for (const end = lines + 200; lines < end; lines++) at(present(names[0], "a name")).say(`line ${lines}`);
        return names.every((name) => at(name).of("history").length > 0);
      };
      await expect.poll(fill, PATIENCE).toBe(true);
    },
  };
}

function userOf(l1Url: string, l2Url: string, portal: Hex) {
  const [l1, l2] = [httpCall(l1Url), httpCall(l2Url)];
  const balance = () => quantity(l2, "eth_getBalance", ALICE.address, "latest");
  const withdraw = async (value: bigint) =>
    present(withdrawalsIn(await transact(l2, ALICE.privateKey, withdrawal({ to: BOB, value })))[0], "a withdrawal");
  return {
    portal,
    withdraw,
    onL1: (address: Hex) => quantity(l1, "eth_getBalance", address, "latest"),
    async deposit(value: bigint) {
      const before = await balance();
      await transact(l1, ALICE.privateKey, deposit(portal, { to: ALICE.address, value }));
      await expect.poll(balance, PATIENCE).toBe(before + value);
    },
    async collect(sent: Awaited<ReturnType<typeof withdraw>>) {
      const proving = () => proof({ l1, l2, portal }, sent);
      await expect.poll(proving, PATIENCE).not.toBeNull();
      await transact(l1, ALICE.privateKey, present(await proving(), "a proof"));
      await transact(l1, ALICE.privateKey, finalization(portal, sent));
    },
  };
}

async function openOperator(l1Url: string) {
  const workspace = openWorkspace("handover");
  const server = await serveSignaling(`Basic ${btoa("ada:lemons")}`);
  onTestFinished(() => workspace.close().then(server.stop));
  const serverUrl = server.url.replace("//", "//ada:lemons@");
  const peers = new Map<string, Peer & { readonly monitor: string }>();
  const identities = new Map<string, string>();

  async function run(line: string, env = {}) {
    const [command = "", ...args] = line.split(" ");
    const launch = { cwd: workspace.folder, stderr: "keep", env: { ...UNSUPERVISED, ...env } } as const;
    const program = scriptArgs(command);
    const { ended, out, err } = workspace.start(process.execPath, [...program, ...args], launch);
    return { code: await ended, said: textOf([...out, ...err]) };
  }

  return {
    workspace,
    serverUrl,
    run,
    at: (name: string) => present(peers.get(name), `the process of ${name}`),
    identityOf: (name: string) => identities.get(name),
    ready: (peer: Peer & { readonly monitor: string }) => peer.until("/ready", () => responds(`${peer.monitor}/ready`)),
    async must(line: string): Promise<string> {
      const { code, said } = await run(line);
      expect(code, `${line}\n${said}`).toBe(0);
      return said;
    },
    /** Is refused until the newcomer's request has arrived. */
    vouch: (operator: string, newcomer: string, seat: number) =>
      expect
        .poll(() => run(`seats vouch ${identities.get(newcomer)} --seat ${seat} --data ${operator}`), PATIENCE)
        .toMatchObject({ code: 0 }),
    async createKey(name: string) {
      const keys = await createKeyFile(join(workspace.folder, `${name}.key`), null);
      identities.set(name, identityLine(keys.ok ? keys.value : expect.fail(keys.error)));
      return identities.get(name);
    },
    async start(name: string, ...flags: readonly string[]) {
      const [port] = await freePorts(1);
      const files = `--genesis table.json --key ${name}.key --name ${name} --server ${serverUrl}`;
      const args = `${files} --no-webrtc --json --stdin --keep-for=0s --l1-depth 0`.split(" ");
      const launch = { cwd: workspace.folder, env: { ...UNSUPERVISED, METRICS_PORT: String(port), L1_URL: l1Url } };
      const peer = {
        ...startPeer(workspace, "validator", name, [...args, ...flags], launch),
        monitor: `http://127.0.0.1:${port}`,
      };
      peers.set(name, peer);
      return peer;
    },
  };
}
