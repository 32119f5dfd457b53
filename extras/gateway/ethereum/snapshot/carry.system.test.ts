/** E21 with real processes: the sample snapshot is carried over to a new table, and from there to a third. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPublicClient, createWalletClient, type Hex, http } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { expect, onTestFinished, test } from "vitest";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { seedValidator } from "@/extras/ethereum/snapshotFile/install";
import { verifySnapshot } from "@/extras/ethereum/snapshotFile/verify";
import { readGenesisFile } from "@/extras/headless/keys/genesisFile";
import { createKeyFile } from "@/extras/headless/keys/keyFile";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { scriptArgs } from "@/lib/cli/tools";
import { freePorts } from "@/lib/network/testing/freePorts";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import { createPeerProcesses } from "@/tools/harness/processTable";
import { openWorkspace } from "@/tools/harness/workspace";

const SAMPLE = join(import.meta.dirname, "../../../ethereum/snapshotFile/testing/version1.snapshot");
/** The sample's chain began with the first rules, so its ID is above 2³¹. */
const CHAIN_ID = 2_866_378_047;
const PATIENCE = { timeout: 90_000, interval: 250 };
const account = privateKeyToAccount(DEVELOPMENT_ACCOUNTS[0].privateKey);
const to: Hex = `0x${"77".repeat(20)}`;

test("an Ethereum chain that is moved to a new table by snapshot, twice, keeps its ID, block numbers and nonces", {
  timeout: 400_000,
}, async () => {
  const workspace = openWorkspace("carry");
  const server = await serveSignaling(`Basic ${btoa("ada:lemons")}`);
  onTestFinished(() => workspace.close().then(server.stop));
  const pathOf = (name: string) => join(workspace.folder, name);
  const run = (name: string, ...args: readonly string[]) =>
    workspace.start(process.execPath, [...scriptArgs(name), ...args]).ended;
  const processes = createPeerProcesses(workspace);
  const [port = 0] = await freePorts(1);

  async function found(file: string, snapshot: string, names: readonly string[]) {
    const founders = names.map(async (name) => {
      const keys = await createKeyFile(pathOf(`${name}.key`), null);
      return `--validator=${name}=${identityLine(keys.ok ? keys.value : expect.fail(keys.error))}`;
    });
    const options = [...(await Promise.all(founders)), "--from", snapshot];
    const genesis = (...more: readonly string[]) => run("genesis", pathOf(file), ...options, ...more);
    const network = `--network=${(await verifySnapshot(snapshot, null)).table.networkId}`;
    expect(await genesis(network), "without --accept-loss").toBe(64);
    expect(await genesis("--accept-loss", "--network", "ab".repeat(32)), "of another network").toBe(1);
    // The command never overwrites a file, so the refusals have written none.
    expect(await genesis("--accept-loss", network)).toBe(0);
    const { roomCode, networkId, params } = JSON.parse(readFileSync(pathOf(file), "utf8"));
    const link = `${server.url.replace("//", "//ada:lemons@")}/r/${roomCode}`;
    const transport = http(`http://127.0.0.1:${port}/api/v1/tables/${roomCode}/rpc`, { retryCount: 0 });
    const client = createPublicClient({ transport, cacheTime: 0, pollingInterval: 250 });
    const validator = (name: string, ...more: readonly string[]) =>
      processes.validator(
        name,
        link,
        "--no-webrtc",
        "--genesis",
        pathOf(file),
        "--key",
        pathOf(`${name}.key`),
        ...more,
      );
    const gateway = () => processes.gateway(port, `${link}#${networkId}`, "--no-webrtc");
    async function pay() {
      await expect.poll(() => client.getBlockNumber().catch(String), PATIENCE).toBeTypeOf("bigint");
      const hash = await createWalletClient({ account, transport }).sendTransaction({ chain: null, to, value: 1n });
      return client.getTransaction({ hash: (await client.waitForTransactionReceipt({ hash })).transactionHash });
    }
    return { link, client, validator, gateway, pay, evm: params.evm };
  }

  const sample = await verifySnapshot(SAMPLE, null);
  const second = await found("second.json", SAMPLE, ["ada", "ben"]);
  const { height, logRoot } = sample.header;
  expect(second.evm.carriedFrom).toMatchObject({ networkId: sample.table.networkId, height, logRoot });
  writeFileSync(pathOf("cut"), readFileSync(SAMPLE).subarray(0, -1));
  const refused = second.validator("ada", "--from", pathOf("cut"));
  expect(await refused.ended).toBe(1);
  // An import lets the event loop turn, so that health checks and signals are handled. A cancelled one leaves no file.
  const file = readGenesisFile(pathOf("second.json"));
  let hasTurned = false;
  const cancelled = seedValidator(
    SAMPLE,
    pathOf("cancelled"),
    file.ok ? file.value.genesis : expect.fail(file.error),
    () => {
      if (hasTurned) throw new Error("cancelled");
      setImmediate(() => {
        hasTurned = true;
      });
    },
  );
  await expect(cancelled).rejects.toThrow("cancelled");
  expect(readdirSync(pathOf("cancelled"))).toEqual([]);
  const [ada, ben] = [second.validator("ada", "--from", SAMPLE), second.validator("ben")];
  const peers = [ada, ben, second.gateway()];
  const first = await second.pay();
  const { blockNumber, blockHash } = sample.certificate.state;
  expect(await second.client.getBlock({ blockNumber: BigInt(blockNumber + 1) })).toMatchObject({
    parentHash: blockHash,
  });

  // A certificate needs Ben, who has the state only from Ada.
  const certificate = () => second.client.request<never>({ method: "roundtable_getCertificate" } as never);
  await expect
    .poll(async () => Number(Object(await certificate()).blockNumber) >= first.blockNumber, PATIENCE)
    .toBe(true);
  const source = ["--room", second.link, "--server", `http://127.0.0.1:${port}`];
  expect(await run("snapshot", "write", pathOf("second.snapshot"), ...source)).toBe(0);
  await Promise.all(peers.map((peer) => peer.end()));

  const third = await found("third.json", pathOf("second.snapshot"), ["cy"]);
  const restore = (file: string) =>
    run("snapshot", "restore", file, "--genesis", pathOf("third.json"), "--data", pathOf("gateway"));
  expect([await restore(SAMPLE), await restore(pathOf("second.snapshot"))]).toEqual([1, 0]);
  // A gateway that knows the network ID waits for the founders. Cy gets the state from that gateway.
  const early = third.gateway();
  await early.until("the missing room", () => early.of("warning").some(({ code }) => code === "unknown-room"));
  const cy = third.validator("cy");
  expect(await third.pay()).toMatchObject({ chainId: CHAIN_ID, nonce: first.nonce + 1 });
  expect(await third.client.getBalance({ address: to })).toBe(2n);
  await cy.until("the snapshot's event", () => cy.of("snapshot-loaded").length);
});
