/** E15 with real processes: `genesis --alloc`, two validators, and a gateway that waits for the accounts. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPublicClient, type Hex, http, pad, toHex } from "viem";
import { expect, onTestFinished, test } from "vitest";
import { createKeyFile } from "@/extras/headless/keys/keyFile";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { programArgs } from "@/lib/cli/tools";
import { freePorts } from "@/lib/network/testing/freePorts";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import { createPeerProcesses } from "@/tools/harness/processTable";
import { openWorkspace } from "@/tools/harness/workspace";

const PATIENCE = { timeout: 90_000, interval: 250 };
const AUTHORIZATION = `Basic ${btoa("ada:lemons")}`;
const LINES = 1_500;
const STORE: Hex = `0x${"5a".repeat(20)}`;
/** Returns the slot that the call's data names. */
const CODE: Hex = "0x5f35545f5260205ff3";
/** The slots take three pieces. */
const SLOTS = Array.from({ length: 5_000 }, (_, at) => [pad(toHex(at)), pad(toHex(at + 1))] as const);

test("a chain starts with the code and the storage of a geth genesis", { timeout: 300_000 }, async () => {
  const workspace = openWorkspace("alloc");
  const server = await serveSignaling(AUTHORIZATION);
  onTestFinished(() => workspace.close().then(server.stop));
  const pathOf = (name: string) => join(workspace.folder, name);
  const founders = await Promise.all(
    ["ada", "ben"].map(async (name) => {
      const keys = await createKeyFile(pathOf(`${name}.key`), null);
      return `--validator=${name}=${identityLine(keys.ok ? keys.value : expect.fail(keys.error))}`;
    }),
  );
  const alloc = { [STORE]: { balance: "0x7", nonce: "0x3", code: CODE, storage: Object.fromEntries(SLOTS) } };
  writeFileSync(pathOf("geth.json"), JSON.stringify({ alloc }));
  const options = ["--preset=fast", "--evm", "--param=dedupWindow=1024", `--alloc=${pathOf("geth.json")}`];
  const args = [...programArgs("extras/headless/commands/genesis.ts"), pathOf("table.json"), ...founders, ...options];
  expect(await workspace.start(process.execPath, args).ended).toBe(0);

  const { roomCode } = JSON.parse(readFileSync(pathOf("table.json"), "utf8"));
  const link = `${server.url.replace("//", "//ada:lemons@")}/r/${roomCode}`;
  const processes = createPeerProcesses(workspace);
  const validator = (name: string) =>
    processes.validator(name, link, "--no-webrtc", "--genesis", pathOf("table.json"), "--key", pathOf(`${name}.key`));
  const [port = 0] = await freePorts(1);
  const [ada, ben] = [validator("ada"), validator("ben")];
  // More than the deduplication window, which must neither keep a piece out of the log nor let one in twice.
  for (let line = 0; line < LINES; line++) ada.say(`line ${line}`);
  await ada.until("the room", () => ada.of("joined").length);
  const gateway = processes.gateway(port, link, "--no-webrtc");
  const url = `http://127.0.0.1:${port}/api/v1/tables/${roomCode}/rpc`;
  const client = createPublicClient({ transport: http(url, { retryCount: 0 }) });
  const codeAtStart = () => client.getCode({ address: STORE, blockNumber: 0n }).catch(String);
  await expect.poll(codeAtStart, PATIENCE).toBe(CODE);
  expect(await client.call({ to: STORE, data: pad(toHex(2_499)) })).toEqual({ data: pad(toHex(2_500)) });
  expect(await client.getProof({ address: STORE, storageKeys: [] })).toMatchObject({ balance: 7n, nonce: 3 });
  const { hash } = await client.getBlock({ blockNumber: 0n });

  // Each validator submits the pieces at each start, and the log has them once.
  await expect.poll(() => ben.of("block").at(-1)?.logSize, PATIENCE).toBe(LINES + 3);
  await Promise.all([ben.end(), gateway.end()]);
  const restarted = validator("ben");
  processes.gateway(port, link, "--no-webrtc");
  await expect.poll(() => restarted.of("block").length, PATIENCE).toBeGreaterThan(3);
  await expect.poll(codeAtStart, PATIENCE).toBe(CODE);
  expect(await client.getBlock({ blockNumber: 0n })).toMatchObject({ hash });
  expect(restarted.of("block").at(-1)?.logSize).toBe(LINES + 3);
  expect([ada, ben, restarted].flatMap((each) => each.of("warning").map(({ code }) => code))).not.toContain(
    "alloc-refused",
  );
});
