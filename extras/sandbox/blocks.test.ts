/** A sandbox's blocks pass the light client's checks, and each change to one fails at its own step. */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { tampered } from "@/lib/protocol/lightClient/tamper";
import { SETTINGS } from "@/lib/validator/port/sandbox";
import { checkIn, detailIn } from "./blocks";
import { advance, createSandbox, step } from "./table";

const sandbox = createSandbox({ ...SETTINGS, preset: "fast", payments: true });
advance(sandbox, 2_000);
const host = present(sandbox.world.hosts[0], "a host");
const view = () => present(sandbox.views[0], "a view");
const blockAt = async (height: number) => present(await detailIn(host, height), "a final block");

test("a sandbox block verifies as soon as it is final, and yields the VRF output that selected its proposer", async () => {
  const next = view().tip.height + 1;
  while (view().tip.height < next) step(sandbox);
  for (const height of [1, next - 1, next]) {
    const beta = view().decided.find((round) => round.height === height)?.drawn?.beta;
    expect(await checkIn(sandbox.world, host, await blockAt(height), () => 0)).toMatchObject({ holds: true, beta });
  }
  expect(await detailIn(host, next + 1)).toBeNull();
});

test.each([
  ["header", "block id"],
  ["forged root", "certificate"],
  ["vrf proof", "vrf proof"],
  ["signature", "signatures"],
  ["transaction", "log root"],
] as const)("a block that was tampered with (%s) fails verification at the step '%s'", async (what, name) => {
  const { height } = present(
    view().blocks.find(({ txCount }) => txCount > 0),
    "a block with a payment",
  );
  const { holds, steps } = await checkIn(sandbox.world, host, tampered(await blockAt(height), what), () => 0);
  expect([holds, steps.at(-1)]).toMatchObject([false, { name, ok: false }]);
});
