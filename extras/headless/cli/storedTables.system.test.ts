/** The data folders of earlier releases open whole, and their tables continue at a web server that has never seen them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createPublicClient, createWalletClient, http } from "viem";
import { expect, onTestFinished, test, vi } from "vitest";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import { restoreTable, STORED_TABLES } from "@/extras/gateway/testing/storedTables";
import { startSite } from "@/extras/gateway/testing/testSite";
import { type Headless, openHeadless } from "@/extras/headless/headless";
import { createClient } from "@/extras/sdk/index";
import { assert } from "@/lib/base/assert";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { openWorkspace } from "@/tools/harness/workspace";

const WAIT = { timeout: 60_000, interval: 100 };
/** The table of release 1.1.0 lists its submitters, so its clients need a key. */
const API_KEY = "key-for-the-stored-tables";
/** Has received two wei. */
const STORED_PAYEE = `0x${"66".repeat(20)}` as const;

test("a table of genesis version 2, stored by release 1.0.0, finalizes a block and replaces a validator", async () => {
  const { roomCode, validators } = STORED_TABLES.genesis2;
  const networkId = STORED_TABLES.genesis2.networkId as NetworkId;
  const { origin, home, client } = await openGateway("genesis2");
  async function open(name: string, standIn = false): Promise<Headless> {
    const folder = join(home, name);
    const opened = await openHeadless({ roomCode, networkId, origin, folder, name, watch: false, standIn });
    assert(opened.ok, `the folder of ${name} opens`);
    onTestFinished(opened.value.close);
    await opened.value.session.start();
    return opened.value;
  }
  const finalize = async (text: string) => client.waitForReceipt(await client.submit(text));

  const [ada, ben, cleo, dan] = await Promise.all(validators.map((name) => open(name)));
  assert(ada !== undefined && ben !== undefined && cleo !== undefined && dan !== undefined, "four validators");
  for (const [seat, { api }] of [ada, ben, cleo, dan].entries())
    await expect.poll(api.view, WAIT).toMatchObject({ seat, final: 3, mode: { type: "validating" } });
  expect(await finalize("after the upgrade")).toMatchObject({ index: 3 });

  await dan.close();
  const eve = await open("eve", true);
  for (const { api } of [ada, ben, cleo])
    await vi.waitFor(() => api.seats.vouch(api.seats.list()?.standIns[0]?.signingKey ?? "", 3), WAIT);
  await expect.poll(eve.api.view, WAIT).toMatchObject({ seat: 3, mode: { type: "validating" } });
  // A quorum now needs the new validator.
  await cleo.close();
  const { index, text } = await finalize("after the replacement");
  // The change of the validator set is a log entry too.
  expect(index).toBe(5);
  expect(JSON.parse(text)).toMatchObject({ format: "roundtable-receipt/2", steps: [{}] });
});

test("a table with an Ethereum chain of the first rules, stored by release 1.1.0, keeps its blocks and executes a payment", async () => {
  const { url, client, run, read } = await openGateway("firstRules", "--key", "gateway.key");
  const transport = http(`${url}/rpc?key=${API_KEY}`);
  const chain = createPublicClient({ transport, pollingInterval: WAIT.interval });
  const { number, hash } = JSON.parse(read("ethereumBlock.json"));
  await vi.waitFor(
    async () => expect(await chain.getBlock({ blockNumber: BigInt(number) })).toMatchObject({ hash }),
    WAIT,
  );

  const peers = STORED_TABLES.firstRules.validators.map((name) =>
    run("validator", name, "--genesis", "table.json", "--key", `${name}.key`, "--json"),
  );
  for (const { of } of peers) await expect.poll(() => of("mode").at(-1)?.mode, WAIT).toBe("validating");
  expect(peers.flatMap(({ of }) => of("mode").map(({ mode }) => mode))).not.toContain("amnesiac");
  expect(await client.waitForReceipt(await client.submit("after the upgrade"))).toMatchObject({ index: 3 });

  const wallet = createWalletClient({ transport, account: ACCOUNTS[0].signer });
  const payment = await wallet.sendTransaction({ chain: null, to: STORED_PAYEE, value: 1n });
  await expect.poll(() => chain.getTransactionReceipt({ hash: payment }), WAIT).toMatchObject({ status: "success" });
  expect(await chain.getBalance({ address: STORED_PAYEE })).toBe(3n);
});

/** Starts the gateway, and checks its archive before any validator can supply blocks. */
async function openGateway(name: keyof typeof STORED_TABLES, ...args: readonly string[]) {
  const { roomCode, networkId } = STORED_TABLES[name];
  const site = await startSite();
  onTestFinished(site.close);
  const workspace = openWorkspace("stored");
  onTestFinished(workspace.close);
  restoreTable(name, workspace.folder);
  const run = (command: "validator" | "gateway", folder: string, ...more: readonly string[]) =>
    startPeer(workspace, command, folder, ["--room", `${site.origin}/r/${roomCode}#${networkId}`, ...more], {
      cwd: workspace.folder,
      env: { ...UNSUPERVISED, API_KEYS: `app=${API_KEY}` },
    });
  const [, url = ""] = await run("gateway", "gateway", ...args).line(/The gateway is ready: (\S+)/);
  const client = createClient({ url: new URL(url).origin, table: roomCode, networkId, key: API_KEY });
  const read = (file: string): string => readFileSync(join(workspace.folder, file), "utf8");
  const stored = JSON.parse(read("receipt.json"));
  expect(JSON.parse((await client.getReceipt({ id: stored.txId })).text)).toEqual(stored);
  expect((await client.getBlocks({ from: 1 })).flatMap(({ txIds }) => txIds)).toHaveLength(3);
  return { origin: site.origin, home: workspace.folder, url, client, run, read };
}
