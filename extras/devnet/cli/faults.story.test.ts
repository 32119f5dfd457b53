/** An unmodified viem client at a devnet's bare address, while the devnet fails in each way. */
import { once } from "node:events";
import { request } from "node:http";
import { json } from "node:stream/consumers";
import { afterEach, describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import { controlIn } from "@/lib/base/pasted";
import { CONTROL_PATH } from "@/lib/network/signaling/messages";
import { shareUntilFailure } from "@/lib/network/testing/sharedServer";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { FAULT_MS_MAX } from "@/lib/trace/fault";
import {
  call,
  client,
  HOUR_MS,
  isPaid,
  net,
  OTHER,
  PATIENCE,
  pay,
  post,
  requestOf,
  SHOP,
  start,
  stop,
  USER,
} from "@/tools/harness/devnetApp";

async function connect(headers = {}) {
  const socket = new WebSocket(net().url.replace("http", "ws"), { headers });
  await once(socket, "open");
  async function ask(method: string, ...params: unknown[]): Promise<unknown> {
    socket.send(JSON.stringify(requestOf(method, ...params)));
    return JSON.parse(String(await once(socket, "message").then(([data]) => data))).result;
  }
  return { socket, ask };
}

describe("a devnet with injected faults", () => {
  shareUntilFailure(() => start("--evm"), stop);
  afterEach(() => call("roundtable_heal"));

  test("keeps a payment pending during a stall, and executes it when healed", async () => {
    expect(await call("roundtable_stall")).toEqual({ stall: true });
    const hash = await pay(USER, SHOP);
    expect(await client().getTransaction({ hash })).toMatchObject({ blockNumber: null });
    expect(await call("roundtable_heal")).toEqual({});
    expect(await isPaid(hash)).toBe(true);
  });

  test("executes an already pending payment sooner when the injected delay is shortened", async () => {
    await call("roundtable_lag", HOUR_MS);
    const hash = await pay(USER, SHOP);
    expect(await isPaid(hash)).toBe(false);
    expect(await call("roundtable_lag", "0x64")).toEqual({ lag: 100 });
    await expect.poll(() => isPaid(hash), PATIENCE).toBe(true);
  });

  test.each([{ from: USER }, { to: SHOP }])(
    "censors only the payments that match the filter %o, until healed",
    async (parties) => {
      await call("roundtable_censor", parties);
      const [censored, successor] = [await pay(USER, SHOP), await pay(USER, OTHER)];
      const other = await pay(OTHER, USER);
      await expect.poll(() => isPaid(other), PATIENCE).toBe(true);
      expect(await isPaid(censored)).toBe(false);
      await call("roundtable_heal");
      expect(await isPaid(successor)).toBe(true);
    },
  );

  test.each([
    ["refuse", 0n],
    ["lose-response", 2n],
  ])("drops the connection of every payment request in the outage mode '%s'", async (outage, paid) => {
    const before = await client().getBalance({ address: SHOP });
    const payment = requestOf("eth_sendTransaction", { from: USER, to: SHOP, value: "0x1" });
    await call("roundtable_outage", outage);
    await expect(post(net().url, payment)).rejects.toThrow("fetch failed");
    await expect(post(net().url, payment, { "user-agent": "Mozilla/5.0" }).then((it) => it.text())).rejects.toThrow(
      "terminated",
    );
    await expect(post(`${net().api}/transactions`, { text: outage })).rejects.toThrow("fetch failed");
    expect(
      await fetch(net().api).then(
        ({ ok }) => ok,
        () => false,
      ),
    ).toBe(outage === "lose-response");
    await call("roundtable_heal");
    expect(await client().getBalance({ address: SHOP })).toBe(before + paid);
  });

  test("serves reads in the outage mode 'lose-response', and executes payments without responding", async () => {
    const before = await client().getBalance({ address: SHOP });
    await call("roundtable_outage", "lose-response");
    await expect(pay(USER, SHOP)).rejects.toThrow("fetch failed");
    const { socket, ask } = await connect();
    expect(await ask("eth_chainId")).toBe("0x7a69");
    socket.send(JSON.stringify(requestOf("eth_sendTransaction", { from: USER, to: SHOP, value: "0x1" })));
    await once(socket, "close");
    await call("roundtable_heal");
    expect(await client().getBalance({ address: SHOP })).toBe(before + 2n);
  });

  test("executes other payments while all validators censor an address", async () => {
    const fault = { type: "lie", how: "censor", namespace: defaultEvm().namespace, address: SHOP.toLowerCase() };
    const secret = controlIn(new URL(net().link).hash.slice(1));
    for (const seat of [0, 1, 2, 3])
      await post(net().url + CONTROL_PATH, { secret, order: { type: "inject", seat, fault, forMs: FAULT_MS_MAX } });
    const [censored, other] = [await pay(USER, SHOP), await pay(OTHER, USER)];
    await expect.poll(() => isPaid(other), PATIENCE).toBe(true);
    expect(await isPaid(censored)).toBe(false);
    await call("roundtable_heal");
    expect(await isPaid(censored)).toBe(true);
  });

  test("leaves a request unanswered in the outage mode 'hang'", async () => {
    await call("roundtable_outage", "hang");
    await expect(fetch(net().api, { signal: AbortSignal.timeout(200) })).rejects.toThrow("timeout");
  });

  test.each([429, 503])(
    "responds in an outage with HTTP %i, and with CORS headers for a page on localhost",
    async (status) => {
      const origin = "http://localhost:5173";
      await call("roundtable_outage", String(status));
      const responses = [
        await fetch(net().url, { method: "OPTIONS", headers: { origin } }),
        await post(net().url, requestOf("eth_chainId"), { origin }),
      ];
      expect(responses.map((it) => [it.status, it.headers.get("access-control-allow-origin")])).toEqual([
        [204, origin],
        [status, origin],
      ]);
      expect((await post(`${net().api}/transactions`, { text: "refused" })).status).toBe(status);
      await expect(connect()).rejects.toThrow(String(status));
    },
  );

  test("closes WebSockets and streams in an outage, except the WebSocket that requested the outage", async () => {
    const [app, tester, stream] = await Promise.all([connect(), connect(), fetch(`${net().api}/stream/blocks`)]);
    const closed = [once(app.socket, "close"), expect(stream.text()).rejects.toThrow("terminated")];
    await Promise.all([tester.ask("roundtable_outage", "refuse"), ...closed]);
    await tester.ask("roundtable_heal");
    expect(await tester.ask("eth_chainId")).toBe("0x7a69");
    tester.socket.close();
  });

  test("heals without an error while another client begins an outage", async () => {
    await call("roundtable_stall");
    await expect(Promise.all([call("roundtable_heal"), call("roundtable_outage", 503)])).resolves.toHaveLength(2);
  });

  test("refuses a site whose host name resolves to loopback (DNS rebinding)", async () => {
    const headers = { host: "rebound.test", origin: "http://rebound.test" };
    const sent = request(net().url, { method: "POST", headers }).end(JSON.stringify(requestOf("eth_accounts")));
    expect(await json((await once(sent, "response"))[0])).toMatchObject({ status: 403, code: "foreign-origin" });
    await expect(connect(headers)).rejects.toThrow("403");
  });

  test("hides its fault methods from a page that has the devnet's origin under another name", async () => {
    const headers = { "x-forwarded-host": "rebound.test", origin: "http://rebound.test" };
    const sent = request(net().url, { method: "POST", headers }).end(JSON.stringify(requestOf("roundtable_stall")));
    expect(await json((await once(sent, "response"))[0])).toMatchObject({ error: { code: -32601 } });
    const page = await connect(headers);
    await page.ask("roundtable_stall");
    page.socket.close();
    expect(await call("roundtable_faults")).toEqual({});
  });

  test("refuses a fault request from a foreign origin, or with invalid parameters", async () => {
    expect((await post(net().url, requestOf("roundtable_stall"), { origin: "https://example.org" })).status).toBe(403);
    await expect(call("roundtable_stall", 5)).rejects.toThrow("too many arguments");
    await expect(call("roundtable_lag", -1)).rejects.toThrow("milliseconds");
    await expect(call("roundtable_censor", {})).rejects.toThrow("from");
    await expect(call("roundtable_outage", 500)).rejects.toThrow("429, 503");
    const batch = await post(net().url, [requestOf("roundtable_faults"), requestOf("eth_chainId")]);
    expect(await batch.json()).toMatchObject([{ result: {} }, { result: "0x7a69" }]);
  });
});
