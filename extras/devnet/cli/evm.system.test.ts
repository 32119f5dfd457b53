/** `roundtable devnet --evm` under load, with the guide's programs, and across restarts. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import Sqlite from "libsql";
import { keccak256 } from "viem";
import { describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import { present } from "@/lib/base/assert";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { ROOT } from "@/lib/cli/tools";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { PATIENCE, shareEvmDevnet } from "./testing/evmDevnet";

const run = promisify(execFile);

describe("a devnet with --evm", () => {
  const { devnet, folder, failures, restart, keyOf, socketUrl, clientOf } = shareEvmDevnet();

  test("executes 200 transactions that arrive at once with shuffled nonces", async () => {
    const client = clientOf(4);
    const to = `0x${"ab".repeat(20)}` as const;
    // 77 and 200 are coprime, so each nonce occurs once.
    const nonces = Array.from({ length: 200 }, (_, at) => (77 * at + 13) % 200);
    // macOS lets only 128 connections wait at a server.
    const lanes = Array.from({ length: 100 }, () => createSerialQueue());
    const inLanes = <T, R>(items: readonly T[], call: (item: T) => Promise<R>) =>
      Promise.all(items.map((item, at) => present(lanes[at % lanes.length], "a lane")(() => call(item))));
    const hashes = await inLanes(nonces, (nonce) => client.sendTransaction({ to, value: 1n, nonce }));
    const statuses = await inLanes(hashes, async (hash) => (await client.waitForTransactionReceipt({ hash })).status);
    expect(statuses).toEqual(nonces.map(() => "success"));
    expect(await client.getBalance({ address: to })).toBe(200n);
  });

  test("runs the programs of the guide", async () => {
    const guide = readFileSync(join(ROOT, "docs/extras/ethereum.md"), "utf8");
    const programs = Array.from(guide.matchAll(/^```js\n(.*?)^```/gms), ([, program = ""]) => program);
    // sealedEvm.system.test.ts and verifyingTransport.system.test.ts run the programs that need the SDK.
    const outputs = programs
      .filter((program) => !program.includes("roundtable/sdk"))
      .map(async (program, at) => {
        const env = { ...process.env, RPC_URL: devnet().rpc, PRIVATE_KEY: keyOf(5 + at) };
        return (await run(process.execPath, ["--input-type=module", "-e", program], { cwd: ROOT, env })).stdout;
      });
    const final = expect.stringMatching(/^Final in block \d+\n$/);
    expect(await Promise.all(outputs)).toEqual([final]);
  });

  test("runs examples/dapp, which prints what the guide shows", async () => {
    const guide = readFileSync(join(ROOT, "docs/extras/ethereum.md"), "utf8");
    // The contracts' addresses are those of the first account's first two transactions.
    const env = { ...process.env, RPC_URL: devnet().rpc, PRIVATE_KEY: keyOf(0) };
    const { stdout } = await run(process.execPath, ["examples/dapp/swap.mjs"], { cwd: ROOT, env });
    expect(stdout).toBe(guide.match(/^Token: [^`]+/m)?.[0]);
  });

  test("restarts the chain after a storage failure, and answers with an error meanwhile", async () => {
    const client = clientOf(7);
    const request = await client.prepareTransactionRequest({ to: client.account.address, value: 1n });
    const signed = await client.signTransaction(request);
    const socket = new WebSocket(socketUrl());
    await once(socket, "open");
    const file = join(folder(), "gateway", devnet().code, `evm-${devnet().networkId}.db`);
    const database = new Sqlite(file);
    database.exec("pragma busy_timeout = 10000; begin immediate");
    const closed = once(socket, "close");
    // The worker fails when it stores the block of this transaction, which is submitted without JSON-RPC.
    const body = JSON.stringify({ payload: signed.slice(2), namespace: defaultEvm().namespace });
    await fetch(`${devnet().api}/transactions`, { method: "POST", body });
    expect((await closed)[0]).toBe(1012);
    await expect(client.getBlock()).rejects.toMatchObject({ code: -32_002 });
    database.exec("rollback");
    database.close();
    const receipt = () => client.getTransactionReceipt({ hash: keccak256(signed) });
    await expect.poll(receipt, PATIENCE).toMatchObject({ status: "success" });
    expect(existsSync(`${file}.damaged`), "a locked file is not a damaged file").toBe(false);
    expect(failures.splice(0)).toEqual([expect.stringContaining("SQLITE_BUSY")]);
  });

  test("resumes the chain from its folder", async () => {
    const before = await clientOf(0).getBlock();
    await restart();
    const client = clientOf(2);
    const hash = await client.sendTransaction({ to: client.account.address, value: 1n });
    const { blockNumber } = await client.waitForTransactionReceipt({ hash });
    expect(blockNumber).toBeGreaterThan(before.number);
    expect(await client.getBlock({ blockNumber: before.number + 1n })).toMatchObject({ parentHash: before.hash });
  });
});
