/** One shared devnet, in which one validator after another lies. */
import { afterAll, afterEach, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { LIES, type Lie } from "@/lib/trace/fault";
import { MARKET_NAMESPACE, swapText } from "@/lib/trace/market";
import type { View } from "@/lib/trace/view";
import { callRpc, requestJson } from "./control";
import { startDevnet, type Validator } from "./index";

const net = await startDevnet({ evm: true, args: ["--no-webrtc"] });
afterAll(net.stop);
afterEach(net.heal);

const PATIENCE = { timeout: 60_000, interval: 100 };
const at = (seat: number): Validator => present(net.validators[seat % 4], "the validator");
const lie = (seat: number, how: Lie) => at(seat).inject({ type: "lie", how });

async function submit(text: string = crypto.randomUUID(), namespace = 0): Promise<string> {
  const body = JSON.stringify({ text, namespace });
  const request = { method: "POST", headers: { "content-type": "application/json" }, body };
  return (await (await fetch(`${net.api}/transactions`, request)).json()).id;
}

/** A payment through the gateway executes, and the gateway and these validators have the same newest block. */
async function expectProgress(validators: readonly Validator[]): Promise<void> {
  const [{ address: from }, { address: to }] = net.accounts;
  const hash = await callRpc(net.rpc, "eth_sendTransaction", [{ from, to }]);
  await expect.poll(() => callRpc(net.rpc, "eth_getTransactionReceipt", [hash]), PATIENCE).not.toBeNull();
  const { height, id } = (await present(validators[0], "a validator").view()).tip;
  const served = async () => JSON.stringify(await requestJson(`${net.api}/blocks/${height}`));
  await expect.poll(served, PATIENCE).toContain(id);
  for (const validator of validators) await expect.poll(() => validator.blockId(height), PATIENCE).toBe(id);
}

/** Whether an honest validator's view shows the lie of this seat, since the view `before`. */
type Sign = (view: View, seat: number, before: View) => boolean | Promise<boolean>;

const blocksOf = (view: View, seat: number, before: View) =>
  view.blocks.filter(({ proposer, height }) => proposer === seat && height > before.height + 1);
const isAccused: Sign = (view, seat, before) => (view.seats[seat]?.evidence ?? 0) > (before.seats[seat]?.evidence ?? 0);

const SIGNS: Record<Lie, Sign> = {
  "equivocate proposal": isAccused,
  "equivocate attestation": isAccused,
  "forged VRF": (view, seat, before) =>
    view.failed.some(
      (it) => it.height >= before.height && it.committer === seat && it.unverified?.includes("commitment"),
    ),
  timestamps: (view, seat, before) =>
    view.blocks.find((it) => it.height >= before.tip.height && it.timestampMs > it.finalAtMs + 30_000)?.proposer ===
    seat,
  async "front-run"(view, seat, before) {
    const swap = { trader: "ada", direction: "buy", amount: 100, market: crypto.randomUUID().slice(0, 8) } as const;
    const victim = await submit(swapText(swap), MARKET_NAMESPACE);
    await expect.poll(() => at(seat).transaction(victim), PATIENCE).toMatchObject({ type: "final" });
    return blocksOf(view, seat, before).some(({ txCount }) => txCount === 3);
  },
  async censor(view, seat, before) {
    // Each of these transactions waits when the next block is built, and yet the censor's blocks are empty.
    await at(seat + 1).submit(crypto.randomUUID());
    const blocks = blocksOf(view, seat, before);
    expect(blocks.filter(({ txCount }) => txCount > 0)).toEqual([]);
    return blocks.length >= 4;
  },
  "propose late": (view, seat, before) =>
    blocksOf(view, seat, before).some(({ height, proposedRound, finalAtMs }) => {
      const parent = view.blocks.find((it) => it.height === height - 1);
      return proposedRound === 0 && finalAtMs - (parent?.finalAtMs ?? finalAtMs) > 950;
    }),
};

test.each(LIES.map((how, seat) => [how, seat % 4] as const))(
  "the lie %s takes effect, the others go on, and after the heal the liar replaces a paused validator in the quorum",
  async (how, seat) => {
    const [witness, ...others] = [at(seat + 1), at(seat + 2), at(seat + 3)];
    await witness.exitIdle();
    await lie(seat, how);
    const before = await witness.view();
    await expect.poll(async () => SIGNS[how](await witness.view(), seat, before), PATIENCE).toBe(true);
    await expectProgress([witness, ...others]);

    expect(await net.settle()).toBe(true);
    for (const validator of net.validators) {
      const { mode, peers } = await validator.view();
      expect([mode.type, new Set(peers.flatMap((peer) => peer.seat ?? [])).size]).toEqual(["validating", 3]);
    }
    await witness.pause();
    await expectProgress([at(seat), ...others]);
  },
);

test("the gateway stays linked after every validator has forged a commitment", async () => {
  for (const seat of [0, 1, 2, 3]) {
    await lie(seat, "forged VRF");
    const before = await at(seat + 1).view();
    await expect.poll(async () => SIGNS["forged VRF"](await at(seat + 1).view(), seat, before), PATIENCE).toBe(true);
    await at(seat).heal();
  }
  for (const validator of net.validators)
    expect((await validator.view()).peers.filter(({ seat }) => seat === null)).not.toEqual([]);
  await expectProgress(net.validators);
});

test("a call refuses an argument that it would ignore", async () => {
  // @ts-expect-error The call would heal every validator.
  await expect(net.heal(at(0))).rejects.toThrow("got Alfa");
  // @ts-expect-error The stall would not end by itself.
  await expect(net.stall(500)).rejects.toThrow("got 500 as argument 1");
  // @ts-expect-error The pause would stay in force.
  await expect(at(0).heal("paused")).rejects.toThrow("got 'paused'");
});

test("only one of four validators may lie, also if two ask at once, while all may censor", async () => {
  const asked = await Promise.allSettled([lie(0, "equivocate attestation"), lie(1, "forged VRF")]);
  expect(asked.map(({ status }) => status).toSorted()).toEqual(["fulfilled", "rejected"]);
  await expect(lie(2, "timestamps")).rejects.toThrow(/another liar while (Alfa|Bravo) lies, want at most 1 of 4/);
  await lie(asked[0].status === "fulfilled" ? 0 : 1, "propose late");
  for (const seat of [0, 1, 2, 3]) await lie(seat, "censor");
});

test("a liar that cannot vote after its heal still counts", async () => {
  const fault = await lie(0, "equivocate attestation");
  await net.stall();
  await at(0).heal(fault);
  await expect(lie(1, "forged VRF")).rejects.toThrow("Alfa has not voted since its lie ended");
  await net.heal();
  await lie(1, "forged VRF");
});

test.each(["equivocate proposal", "equivocate attestation"] as const)(
  "a restart ends the lie %s, and the liar votes again",
  async (how) => {
    await lie(2, how);
    const before = await at(0).view();
    await expect.poll(async () => isAccused(await at(0).view(), 2, before), PATIENCE).toBe(true);
    await net.restart();
    expect((await at(2).view()).faults).toEqual([]);
    await at(0).pause();
    await expectProgress([at(1), at(2), at(3)]);
  },
);

test("a devnet of three validators refuses a liar", async () => {
  await using small = await startDevnet({ seats: 3, args: ["--no-webrtc"] });
  await expect(small.validators[0].inject({ type: "lie", how: "forged VRF" })).rejects.toThrow("at least 4 seats");
});

test.each(["equivocate proposal", "equivocate attestation"] as const)(
  "the lie %s leaves evidence at a pace at which votes are broadcast",
  async (how) => {
    await using slow = await startDevnet({ preset: "live", args: ["--no-webrtc"] });
    const [liar, ...others] = slow.validators;
    await liar.inject({ type: "lie", how });
    for (const other of others)
      await expect.poll(async () => (await other.view()).seats[0]?.evidence, PATIENCE).toBeGreaterThan(0);
    const served = async () => JSON.stringify(await requestJson(`${slow.api}/evidence`));
    await expect.poll(served, PATIENCE).toContain('"seat":0');
  },
);
