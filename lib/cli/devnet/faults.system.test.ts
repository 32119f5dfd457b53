/** A devnet that starts with `--faults`, and one whose validators crash during a fault. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { controlIn } from "@/lib/base/pasted";
import { suiteFolder } from "@/lib/files/testing/folders";
import { CONTROL_PATH, type Order, type Outcome } from "@/lib/network/signaling/devnet";
import { FAULT_MS_MAX } from "@/lib/trace/fault";
import {
  call,
  client,
  HOUR_MS,
  isPaid,
  net,
  PATIENCE,
  pay,
  post,
  SHOP,
  start,
  stateOf,
  stop,
  submit,
  USER,
} from "@/tools/harness/devnetApp";
import { validatorFolder } from "./folder";

const folder = suiteFolder();
const crashingFolder = suiteFolder();
afterAll(() => stop());

async function order(given: Order): Promise<Outcome> {
  const secret = controlIn(new URL(net().link).hash.slice(1));
  return (await post(net().url + CONTROL_PATH, { secret, order: given })).json();
}

describe("a devnet", { timeout: 180_000 }, () => {
  test("that restarts with a transaction delay in --faults keeps earlier transactions pending, and still produces blocks", async () => {
    const args = ["--evm", "--data", folder];
    await start(...args);
    await call("roundtable_lag", HOUR_MS);
    const [hash, id] = [await pay(USER, SHOP), await submit(crypto.randomUUID())];
    await start(...args, "--block-ms=100", "--faults", JSON.stringify(await call("roundtable_faults")));
    const first = await client().getBlockNumber();
    await expect.poll(() => client().getBlockNumber(), PATIENCE).toBeGreaterThan(first + 3n);
    expect([await isPaid(hash), await stateOf(id)]).toEqual([false, "pooled"]);
    await call("roundtable_heal");
    await expect.poll(async () => [await isPaid(hash), await stateOf(id)], PATIENCE).toEqual([true, "final"]);
  });

  test("starts stalled and unavailable with --faults, also without an Ethereum chain, and finalizes once healed", async () => {
    await start("--seats=1", "--preset=fast", "--faults", '{"stall":true,"outage":503}');
    expect((await fetch(net().api)).status).toBe(503);
    await expect(call("roundtable_censor", { from: USER })).rejects.toThrow("--evm");
    await call("roundtable_heal");
    const id = await submit("healed");
    await expect.poll(() => stateOf(id), PATIENCE).toBe("final");
  });

  test("keeps its validators' faults, with their IDs and ends, when the validators' process crashes", async () => {
    await start("--preset=fast", "--data", crashingFolder);
    const pause = (seat: number) => order({ type: "inject", seat, fault: { type: "pause" }, forMs: FAULT_MS_MAX });
    const pausedSeats = async () =>
      (await order({ type: "list", views: true })).views?.flatMap(([seat, view]) => view.faults.map(() => seat));
    await pause(1);
    await order({ type: "heal", seat: 1, id: 1 });
    await pause(1);
    const { faults } = await pause(2);
    expect(faults).toMatchObject([
      { seat: 1, id: 2 },
      { seat: 2, id: 1 },
    ]);

    // The lock of a folder starts with the ID of its process.
    const pidNow = () => Number.parseInt(readFileSync(join(validatorFolder(crashingFolder, 0), "lock"), "utf8"), 10);
    const crashed = pidNow();
    process.kill(crashed, "SIGKILL");
    await expect.poll(pidNow, PATIENCE).not.toBe(crashed);
    await expect.poll(pausedSeats, PATIENCE).toEqual([1, 2]);
    expect((await order({ type: "list" })).faults).toEqual(faults);

    const { injected } = await pause(1);
    expect((await order({ type: "heal", seat: 1, id: 2 })).faults).toEqual([faults[1], injected]);
    await order({ type: "heal", seat: 2, id: 1 });
    await expect.poll(pausedSeats, PATIENCE).toEqual([1]);
    const id = await submit("three of four");
    await expect.poll(() => stateOf(id), PATIENCE).toBe("final");
  });
});
