/** P40, P43: a gateway process and one SDK client through the amendments and the revival of a table of real validators. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { createWalletClient, http, publicActions } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { afterAll, expect, test, vi } from "vitest";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { type Headless, openHeadless } from "@/extras/headless/headless";
import { createKeyFile } from "@/extras/headless/keys/keyFile";
import { createServerFetch } from "@/extras/headless/serverFetch";
import { createClient } from "@/extras/sdk/client";
import { verifyReceipt } from "@/extras/sdk/receipt";
import { codeOf } from "@/extras/sdk/testing/calls";
import { assert, present } from "@/lib/base/assert";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { freePorts } from "@/lib/network/testing/freePorts";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { networkIdOf, UNBOUNDED_LOG_VERSION } from "@/lib/protocol/chain/genesis";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import type { AmendmentInput } from "@/lib/trace/amendments";
import { startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { openWorkspace } from "@/tools/harness/workspace";

const PATIENCE = { timeout: 60_000, interval: 100 };
/** A second attempt would find the folders of the first. */
const LONG = { timeout: 5 * PATIENCE.timeout, retry: 0 };
const until = <T>(check: () => T) => vi.waitFor(check, PATIENCE);
const authorization = `Basic ${btoa("ada:lemons")}`;
const API_KEY = "made-up-for-this-test";
const workspace = openWorkspace("amended-gateway");
const server = await serveSignaling(authorization);
const [port] = await freePorts(1);
const url = `http://127.0.0.1:${port}`;

async function keyFile(name: string) {
  const path = join(workspace.folder, `${name}.key`);
  const created = await createKeyFile(path, null);
  assert(created.ok, "the key file is written");
  return { name, path, identity: created.value };
}

const founders = await Promise.all(["ada", "ben", "cai", "dee"].map(keyFile));
const ofGateway = await keyFile("gateway");
const account = privateKeyToAccount(DEVELOPMENT_ACCOUNTS[0].privateKey);
const accounts = [{ address: `0x${account.address.slice(2).toLowerCase()}` as const, balance: String(10n ** 18n) }];
const evm = { ...defaultEvm(), accounts };
const genesis = {
  version: UNBOUNDED_LOG_VERSION,
  roomCode: "7QK4MZ2X",
  name: "Amended",
  params: unboundedParams({ ...PRESETS.fast, idleMs: 50, submitters: [], evm }),
  genesisTimeMs: Date.now(),
  validators: founders.map(({ name, identity: { signingKey, vrfKey } }) => ({ name, signingKey, vrfKey })),
};
const [{ roomCode }, networkId] = [genesis, networkIdOf(genesis)];

let validators: readonly Headless[] = [];
const stopValidators = () => Promise.all(validators.map(({ close }) => close()));
afterAll(async () => {
  await stopValidators();
  server.stop();
  await workspace.close();
});

async function startValidators(): Promise<void> {
  const fetch = createServerFetch({ origin: server.url, authorization });
  const table = { roomCode, networkId, genesis: { genesis, api: false }, origin: server.url, fetch, watch: false };
  validators = await Promise.all(
    founders.map(async ({ name, identity }) => {
      const opened = await openHeadless({ ...table, name, identity, folder: join(workspace.folder, name) });
      assert(opened.ok, "the folder opens");
      void opened.value.session.start();
      return opened.value;
    }),
  );
  await until(() => expect(validators.map(({ api }) => api.view().tip.height)).not.toContain(0));
}

function startGateway() {
  const link = `${server.url.replace("//", "//ada:lemons@")}/r/${roomCode}#${networkId}`;
  const env = { ...UNSUPERVISED, GATEWAY_PORT: String(port), API_KEYS: `app=${API_KEY}` };
  const launch = { env, stderr: "keep" } as const;
  return startPeer(workspace, "gateway", "gateway", ["--room", link, "--key", ofGateway.path], launch);
}

async function amend(changes: AmendmentInput): Promise<void> {
  const from = () => Math.min(...validators.map(({ api }) => api.view().seatedFrom));
  const before = from();
  await Promise.all(validators.map(({ api }) => api.seats.amend(changes)));
  await until(() => expect(from()).toBeGreaterThan(before));
}

const ask = async (path: string) => (await fetch(`${url}/api/v1${path}`)).json();
const untilReadiness = (want: object) => until(async () => expect(await ask("/ready")).toMatchObject(want));

test(
  "a gateway can submit only while the amended parameters list its key, and keeps working after the table is revived",
  LONG,
  async () => {
    const key = ofGateway.identity.signingKey;
    const client = createClient({ url, table: networkId, key: API_KEY });
    const final = async (text: string) => client.waitForReceipt(await client.submit(text));
    const transport = http(`${url}/api/v1/tables/${roomCode}/rpc?key=${API_KEY}`, { retryCount: 0 });
    const wallet = createWalletClient({ account, transport, pollingInterval: 100 }).extend(publicActions);
    const pay = () => wallet.sendTransaction({ chain: null, to: account.address, value: 1n });
    await startValidators();
    let gateway = startGateway();
    await gateway.line(new RegExp(`not-submitter: .*${key}`));
    expect(await codeOf(client.submit("too early"))).toBe("not-submitter");
    // A wallet would wait for ever for the receipt of a hash that the pool then drops.
    await until(() => expect(pay()).rejects.toThrow("not-submitter"));

    await amend({ addSubmitters: [key], params: { maxTxBytes: 100_000, sealedMax: 8 } });
    await gateway.line(/may submit now/);
    await untilReadiness({ ready: true });
    expect(await wallet.waitForTransactionReceipt({ hash: await pay() })).toMatchObject({ status: "success" });
    const params = { submitters: [key], maxTxBytes: 100_000, sealedMax: 8 };
    expect(await ask(`/tables/${roomCode}`)).toMatchObject({ params });
    const { sealedFrom } = await client.getTable();
    const expectSealedFrom = () =>
      expect(validators.map(({ api }) => api.view().sealedFrom ?? 1)).toEqual(founders.map(() => sealedFrom));
    expectSealedFrom();
    const opening = await client.waitForOpening(await client.submitSealed("secret"));
    expect(opening.type).toBe("opened");
    const { api } = present(validators[0], "a validator");
    expect(await api.opening((await api.submitSealed("from a seat")).id)).toMatchObject({ state: "opened" });
    const ofValidator = await verifyReceipt((await api.receipt(opening.id)) ?? "", { networkId });
    expect(ofValidator.opened).toEqual(new TextEncoder().encode("secret"));
    const receipts = [opening.receipt, await final("x".repeat(90_000))];

    // The key is revoked while the gateway is down with a transaction that no validator has.
    await stopValidators();
    const { id } = await client.submit("stranded");
    await gateway.end("SIGKILL");
    await startValidators();
    await amend({ revokeSubmitters: [key] });
    expectSealedFrom();
    gateway = startGateway();
    await gateway.line(new RegExp(`may no longer submit.*${id}`));
    await untilReadiness({ detail: expect.stringContaining("submitters") });
    expect(await codeOf(client.waitForReceipt({ id }))).toBe("not-submitter");
    await amend({ addSubmitters: [key] });
    await untilReadiness({ ready: true });
    receipts.push(await client.waitForReceipt({ id }));

    // Every validator loses its store, so the gateway alone has the chain.
    await stopValidators();
    for (const { name } of founders) rmSync(join(workspace.folder, name), { recursive: true });
    const waiting = await client.submit("during the outage");
    await startValidators();
    await untilReadiness({ detail: expect.stringContaining("roundtable revive") });
    const { header, blockId } = await client.getHead();
    for (const { api } of validators) {
      await until(() =>
        expect(api.view()).toMatchObject({ tip: { id: blockId }, agenda: { stuck: { isCertain: true } } }),
      );
      await expect(api.seats.revive()).rejects.toMatchObject({ code: "too-few-stores" });
      await api.seats.revive([], { acceptLoss: true });
    }
    receipts.push(await client.waitForReceipt(waiting));
    expect((await client.getBlock({ height: header.height + 1 })).header.round).toBeGreaterThan(0);
    await untilReadiness({ ready: true });
    for (const { text } of receipts) await verifyReceipt(text, { networkId });
    expect((await client.waitForOpening(await client.submitSealed("revived"))).type).toBe("opened");

    // A gateway that has seen its revocation gives the same final refusal after it has lost its links.
    // P42: the block that shuts a gateway out may never reach it, so the revocation is an amendment of its own.
    await amend({ revokeSubmitters: [key] });
    await untilReadiness({ detail: expect.stringContaining("among its submitters") });
    await amend({ params: { readers: "listed" } });
    await untilReadiness({ detail: expect.stringContaining("readers") });
    expect(await codeOf(client.submit("too late"))).toBe("not-submitter");
  },
);
