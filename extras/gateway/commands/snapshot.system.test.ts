/** `roundtable snapshot` against a real devnet. */
import { execFile } from "node:child_process";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { programArgs } from "@/lib/cli/tools";
import { withDevnet } from "@/tools/bench/evm/nodes";
import { checkBalances, signSetup, signTransfers } from "@/tools/bench/evm/token";
import { execute } from "@/tools/bench/evm/transfers";
import { openWorkspace } from "@/tools/harness/workspace";

const SAMPLE = join(import.meta.dirname, "../../ethereum/snapshotFile/testing/version1.snapshot");

async function snapshot(...args: readonly string[]) {
  const command = [...programArgs("extras/gateway/commands/snapshot.ts"), ...args, "--json"];
  const { stdout } = await promisify(execFile)(process.execPath, command);
  return JSON.parse(stdout);
}

test.each(["verify", "restore"])("`snapshot %s` accepts no file without --network", async (action) => {
  await expect(snapshot(action, SAMPLE)).rejects.toMatchObject({
    code: 64,
    stderr: expect.stringContaining("missing required option --network"),
  });
});

test("E18: a devnet whose only Ethereum database is deleted recovers its state from a snapshot file", async () => {
  const { folder, close } = openWorkspace("snapshot");
  onTestFinished(close);
  const [data, file] = [join(folder, "devnet"), join(folder, "monday's state")];
  const written = await withDevnet(["--data", data], async ({ chainId, client, link }) => {
    await execute(client, signSetup(chainId));
    await execute(client, signTransfers(chainId, 0, 3));
    const head = Number(await client.call("eth_blockNumber"));
    const certified = async () => Number(Object(await client.call("roundtable_getCertificate")).blockNumber);
    await expect.poll(certified, { timeout: 60_000 }).toBeGreaterThanOrEqual(head);
    await expect(snapshot("restore", SAMPLE, "--data", data, "--allow-unknown-network")).rejects.toThrow(
      "another network",
    );
    const result = await snapshot("write", file, "--room", link);
    await execute(client, signTransfers(chainId, 3, 10));
    return result;
  });
  expect(await snapshot("verify", file, "--network", written.networkId)).toEqual(written);

  const files = readdirSync(data, { recursive: true, encoding: "utf8" });
  const chainFile = join(
    data,
    present(
      files.find((name) => /evm-\w+\.db$/.test(name)),
      "the chain's file",
    ),
  );
  const restore = () => snapshot("restore", file, "--data", data, "--network", written.networkId);
  await expect(restore()).rejects.toThrow("already exists");
  rmSync(chainFile);
  expect(await restore()).toEqual({ ...written, file: chainFile });

  await withDevnet(["--data", data], async ({ chainId, client }) => {
    await execute(client, signTransfers(chainId, 13, 1));
    await checkBalances(client, 14);
    expect(await client.call("eth_getBlockByNumber", "earliest", false)).toMatchObject({ hash: written.blockHash });
    expect(await client.call("eth_getBlockByNumber", "0x0", false)).toMatchObject({
      mixHash: `0x${written.networkId}`,
    });
    await expect(client.call("eth_getBlockByNumber", "0x1", false)).rejects.toThrow("pruned history unavailable");
    await expect(client.call("eth_getLogs", { fromBlock: "0x0" })).rejects.toThrow("pruned history unavailable");
    const { oldestBlock } = await client.call<{ oldestBlock: string }>("eth_feeHistory", "0x100", "latest", [50]);
    expect(Number(oldestBlock)).toBe(written.blockNumber);
  });
});
