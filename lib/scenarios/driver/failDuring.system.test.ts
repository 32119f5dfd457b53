/** `failRound` with `during`, on one devnet of four whose bridge and whose requests for blocks submit transactions of their own. */
import { afterAll, expect, test } from "vitest";
import { callRpc } from "@/extras/devnet/control";
import { type EvmDevnet, launchDevnet } from "@/extras/devnet/devnet";
import { createClient } from "@/extras/sdk/index";
import { present } from "@/lib/base/assert";
import { currentRound } from "@/lib/trace/phase";
import type { View } from "@/lib/trace/view";
import type { Omitted } from "./failDuring";
import { failDuring, TIMEOUT_MS } from "./failDuring";
import { sleep } from "./sleep";
import type { Validator } from "./validator";

type Net = EvmDevnet<4>;

const launched = launchDevnet({ evm: true, blockMs: 200, args: ["--no-webrtc", "--l1"] });
const ready = launched.ready as Promise<Net>;
afterAll(launched.stop);

const REASONS = { commit: "no-commitment", propose: "no-proposal", sign: "no-quorum" } as const;
const PATIENT = { timeout: 20_000 };

async function faultsOf({ validators }: Net) {
  return (await Promise.all(validators.map((validator) => validator.view()))).flatMap(({ faults }) => faults);
}

/** Each submits one transaction. The last two end only when it is final. */
const ACTIONS = {
  "the HTTP API": ({ api }: Net, text: string) =>
    fetch(`${api}/transactions`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ text }),
    }),
  async "the SDK"({ link }: Net, text: string) {
    const client = createClient(link);
    await client.waitForReceipt(await client.submit(text));
  },
  async "JSON-RPC"({ rpc, accounts: [from, to] }: Net) {
    const hash = await callRpc(rpc, "eth_sendTransaction", [{ from: from.address, to: to.address, gas: "0x5208" }]);
    await expect.poll(() => callRpc(rpc, "eth_getTransactionReceipt", [hash]), PATIENT).not.toBeNull();
  },
};

const STEPS = ["commit", "propose", "sign"] as const;
const WAYS = ["the HTTP API", "the SDK", "JSON-RPC"] as const;

test.each(STEPS.flatMap((step) => WAYS.map((way) => [step, way] as const)))(
  "a round fails at the step %s while a transaction from %s waits, which is then final at that height",
  async (step, way) => {
    const net = await ready;
    const [alfa] = net.validators;
    const failed = await net.failRound(step, { during: () => ACTIONS[way](net, `${step} by ${way}`) });
    expect(failed).toMatchObject({ outcome: "failed", reason: REASONS[step], waiting: [expect.any(String)] });
    const id = present(failed.waiting[0], "an ID");
    await expect.poll(() => alfa.transaction(id), PATIENT).toMatchObject({ type: "final", height: failed.height });
    expect((await alfa.round(failed.height)).round).toBeGreaterThan(failed.round);
  },
);

test("a transaction that arrives rounds after its action has ended still waits in the failed round", async () => {
  const net = await ready;
  const [alfa] = net.validators;
  let sent: ReturnType<typeof alfa.submit> | undefined;
  function during(): void {
    sent = sleep(2_500).then(() => alfa.submit("late"));
  }
  const failed = await net.failRound("propose", { during });
  expect(failed.round).toBeGreaterThan(0);
  expect(failed.waiting).toEqual([(await sent)?.id]);
});

/** `look` stands for the views that a busy machine gives. `submit` resolves to the ID of its transaction. */
async function expectToWait(what: Omitted, look: () => Promise<View>, submit: () => Promise<string>): Promise<void> {
  const { validators } = await ready;
  const [observer] = validators;
  let id = "";
  async function during(): Promise<void> {
    id = await submit();
  }
  const table = { running: new Map(validators.entries()), observer, look };
  const failed = await failDuring(table, what, during, TIMEOUT_MS.default);
  expect(failed).toMatchObject({ outcome: "failed", waiting: [id] });
  await observer.round(failed.height);
  expect(await observer.transaction(id)).toMatchObject({ type: "final", height: failed.height });
}

test("a transaction still waits if several rounds pass between two views", async () => {
  const [alfa] = (await ready).validators;
  let submitting: Promise<string> | undefined;
  async function submit(): Promise<string> {
    const { id } = await alfa.submit("while nobody looks");
    const isOver = async () =>
      (await alfa.transaction(id)).type === "final" || (currentRound(await alfa.view())?.round ?? 0) > 2;
    await expect.poll(isOver, PATIENT).toBe(true);
    return id;
  }
  await expectToWait(
    "attestation",
    () => Promise.resolve(submitting).then(alfa.view),
    () => (submitting = submit()),
  );
});

test("the action waits for a withheld commitment, if the first view is old and the later ones lack their draws", async () => {
  const [alfa] = (await ready).validators;
  const old = [await alfa.view()];
  await alfa.round(present(old[0], "a view").height + 2);
  async function look(): Promise<View> {
    const view = old.pop() ?? (await alfa.view());
    return { ...view, rounds: view.rounds.map((round) => ({ ...round, drawn: null })) };
  }
  await expectToWait("commitment", look, async () => (await alfa.submit("after an old view")).id);
});

test("if something else heals the faults before the action, the call says so", async () => {
  const net = await ready;
  const [observer] = net.validators;
  let looks = 0;
  async function look(): Promise<View> {
    if (looks++ === 1) {
      await net.heal();
      await expect.poll(() => faultsOf(net), PATIENT).toEqual([]);
    }
    return observer.view();
  }
  const table = { running: new Map(net.validators.entries()), observer, look };
  await expect(failDuring(table, "commitment", () => observer.submit("healed"), TIMEOUT_MS.default)).rejects.toThrow(
    "The faults of failRound have been healed",
  );
});

test("a fault is healed at the end, if an earlier attempt has failed", async () => {
  const net = await ready;
  const [observer] = net.validators;
  const failingTwice = (validator: Validator): Validator => {
    let heals = 0;
    return { ...validator, heal: (only) => (heals++ < 2 ? Promise.reject(new Error("away")) : validator.heal(only)) };
  };
  const table = { running: new Map(net.validators.map(failingTwice).entries()), observer, look: observer.view };
  await failDuring(table, "attestation", () => observer.submit("healed late"), TIMEOUT_MS.default);
  await expect.poll(() => faultsOf(net)).toEqual([]);
});

test.each([
  ["submits nothing", () => undefined, "has ended, but no new transaction has reached the validators within 500 ms"],
  ["throws", () => Promise.reject(new Error("no button")), "has thrown: no button"],
  ["hangs", () => new Promise(() => undefined), "has neither submitted a transaction nor ended within 500 ms"],
  [
    "submits, and then hangs",
    async () => (await ready).validators[0].submit("hangs").then(() => new Promise(() => undefined)),
    /Round \d+ of block \d+ has failed, but the action of failRound has not ended/,
  ],
])("if the action %s, failRound says so, and ends its faults", async (name, during, message) => {
  const net = await ready;
  const [alfa] = net.validators;
  await expect(net.failRound("sign", { during, timeout: 500 })).rejects.toThrow(message);
  await expect.poll(() => faultsOf(net)).toEqual([]);
  const { id } = await alfa.submit(`after it ${name}`);
  await expect.poll(() => alfa.transaction(id), PATIENT).toMatchObject({ type: "final" });
});

test("a devnet goes on making its regular blocks while one validator withholds its votes", async () => {
  const net = await ready;
  const [alfa, bravo] = net.validators;
  const fault = await alfa.inject({ type: "withhold", what: "attestation", rounds: null, from: 1 });
  const { final } = await bravo.view();
  await expect.poll(async () => (await bravo.view()).final, PATIENT).toBeGreaterThan(final + 10);
  await alfa.heal(fault);
});
