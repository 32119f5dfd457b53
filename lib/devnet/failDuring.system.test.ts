/** `failRound` with `during`, on one devnet of four whose bridge and whose requests for blocks submit transactions of their own. */
import { afterAll, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { createClient } from "@/lib/sdk/index";
import { callRpc } from "./control";
import { type EvmDevnet, launchDevnet } from "./devnet";
import { sleep } from "./sleep";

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
