/** A devnet that starts with `--faults`. */
import { afterAll, describe, expect, test } from "vitest";
import { suiteFolder } from "@/lib/files/testing/folders";
import {
  call,
  client,
  HOUR_MS,
  isPaid,
  net,
  PATIENCE,
  pay,
  SHOP,
  start,
  stateOf,
  stop,
  submit,
  USER,
} from "@/tools/harness/devnetApp";

const folder = suiteFolder();
afterAll(() => stop());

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
});
