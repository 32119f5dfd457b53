/** A devnet that starts with `--faults`, and one whose validators crash during a fault. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { Order, Outcome } from "@/extras/devnet/protocol";
import { PROCESSES } from "@/lib/base/files/processes";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { controlIn } from "@/lib/base/pasted";
import { CRASHES_MAX } from "@/lib/cli/keepChild";
import { CONTROL_PATH } from "@/lib/network/signaling/messages";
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
import { until } from "./startWaits";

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
});

describe("a devnet whose validators' process crashes or hangs", { timeout: 180_000 }, () => {
  const pause = (seat: number, forMs = FAULT_MS_MAX) =>
    order({ type: "inject", seat, fault: { type: "pause" }, forMs });
  const views = async () => (await order({ type: "list", views: true })).views?.map(([, view]) => view) ?? [];
  const problemsInViews = async () => (await views()).flatMap((view) => view.faults);
  let data: string;

  async function startWith(seats: number): Promise<void> {
    data = join(crashingFolder, crypto.randomUUID());
    await start("--preset=fast", `--seats=${seats}`, "--data", data);
  }

  /** The lock of a folder starts with the ID of its process. */
  const validatorsPid = () => Number.parseInt(readFileSync(join(validatorFolder(data, 0), "lock"), "utf8"), 10);

  /** Resolves to the first outcome of the next process, whose order has waited while the validators started. */
  async function crash(first: Order = { type: "list" }, whileDown = async () => {}): Promise<Outcome> {
    const { seats } = await order({ type: "list" });
    const crashed = validatorsPid();
    process.kill(crashed, "SIGKILL");
    await whileDown();
    await until("the crash", async () => !PROCESSES.isRunning(crashed));
    const outcome = await until("the validators", () => order(first).then((it) => "seats" in it && it));
    expect(outcome.seats).toEqual(seats);
    return outcome;
  }

  test.skipIf(process.platform === "win32")("carries out no order that has timed out, except a heal", async () => {
    await startWith(4);
    await pause(3);
    const payload = Buffer.from("sent while the validators hang").toString("hex");
    process.kill(validatorsPid(), "SIGSTOP");
    const late = await Promise.all([
      pause(0),
      order({ type: "submit", seat: 1, payload }),
      order({ type: "heal", seat: 3, id: 1 }),
    ]).finally(() => process.kill(validatorsPid(), "SIGCONT"));
    expect(late).toMatchObject(late.map(() => ({ code: "unreachable" })));
    expect((await order({ type: "list" })).faults).toEqual([]);
    expect((await order({ type: "submit", seat: 1, payload })).sent?.duplicate).toBe(false);
    expect((await pause(0)).injected?.id).toBe(1);
  });

  // With seven seats, the first five validators are a quorum while the others still start.
  test("keeps each fault with its ID and its end, and finalizes nothing without a quorum", async () => {
    await startWith(7);
    await pause(0);
    await order({ type: "heal", seat: 0, id: 1 });
    for (const seat of [0, 1, 2]) await pause(seat);
    const { faults, sent } = await order({ type: "submit", seat: 3, payload: "0507" });
    const state = async () => (await order({ type: "transaction", seat: 3, id: sent?.id ?? "" })).transaction?.type;
    expect(faults.map(({ id }) => id)).toEqual([2, 1, 1]);

    expect((await crash()).faults).toEqual(faults);
    await expect.poll(problemsInViews, PATIENCE).toMatchObject(faults);
    expect((await views()).map(({ mode }) => mode.type === "paused")).toEqual(
      [0, 1, 2, 3, 4, 5, 6].map((it) => it < 3),
    );
    expect(await state()).not.toBe("final");

    expect((await pause(0)).injected?.id).toBe(3);
    await order({ type: "heal", seat: 1, id: 1 });
    await expect.poll(state, PATIENCE).toBe("final");
  });

  test("ends a fault of the validator that starts last with the first order after the crash", async () => {
    await startWith(4);
    for (const heal of [{ type: "heal", seat: 3, id: 1 }, { type: "healAll" }] as const) {
      await pause(3);
      expect(await crash(heal)).toMatchObject({ faults: [] });
      await expect.poll(async () => (await views())[3]?.mode.type, PATIENCE).toBe("validating");
    }
  });

  test("goes on after many crashes with a paused validator, and forgets the faults that were healed meanwhile", async () => {
    await startWith(4);
    const { faults } = await pause(3);
    for (let i = 0; i < CRASHES_MAX; i++) await crash();
    expect((await order({ type: "list" })).faults).toEqual(faults);

    await call("roundtable_stall");
    await crash({ type: "list" }, async () => {
      await expect.poll(() => order({ type: "list" }), PATIENCE).toMatchObject({ code: "unreachable" });
      await order({ type: "healAll" });
    });
    expect([await call("roundtable_faults"), (await order({ type: "list" })).faults]).toEqual([{}, []]);
  });
});
