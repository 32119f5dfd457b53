/**
 * The verifying transport of the installed package, in Node and in Chromium, behind a proxy to a real devnet. Forgeries that
 * need the validators' keys are in extras/sdk/ethereum/verifying.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { text } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { type BuildOptions, build } from "esbuild";
import { chromium } from "playwright";
import { createWalletClient, type Hex, http, publicActions } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { Announcement } from "@/extras/devnet/cli/announcement";
import { type Certificate, certificateCodec } from "@/extras/ethereum/certificates/format";
import { bytesOf, hexOf } from "@/extras/ethereum/rpc/params";
import { STORE_ABI as abi, STORE_CODE } from "@/extras/ethereum/rpc/testing/testServer";
import type * as Sdk from "@/extras/sdk/ethereum/viem";
import type { TestResponse } from "@/extras/sdk/testing/responses";
import { present } from "@/lib/base/assert";
import { ROOT } from "@/lib/cli/tools";
import { listenLocally } from "@/lib/network/testing/loopback";
import { findBrowser } from "@/tools/browser/browser";
import { bundledIn } from "@/tools/build/licenses";
import { type EvmDevnet, startEvmDevnet } from "@/tools/harness/devnet";
import { installSdk } from "@/tools/testing/installSdk";
import { blocksIn } from "./markdown";

/** By method. Each gets the true result, and returns another. */
type Lies = Readonly<Record<string, (result: TestResponse) => unknown>>;

const FALSE_BALANCE: Lies = { eth_getProof: (proof) => ({ ...proof, balance: "0x1" }) };
const forging = (change: (certificate: Certificate) => Certificate): Lies => ({
  roundtable_getCertificate(given) {
    const { value } = Object(certificateCodec.decode(bytesOf(given.certificate)));
    return { ...given, certificate: hexOf(certificateCodec.encode(change(value))) };
  },
});

describe("the verifying transport", { tags: ["long"] }, () => {
  let folder: string;
  let child: EvmDevnet;
  let devnet: Required<Announcement>;
  let sdk: typeof Sdk;
  let address: Hex;
  let lies: Lies = {};
  const installed = (file = "") => join(folder, "node_modules/roundtable/dist/sdk", file);
  const scripts = new Map<string, string>();
  const proxy = createServer(async (request, response) => {
    const { url = "", method = "GET" } = request;
    if (!url.startsWith("/api/"))
      return response
        .setHeader("content-type", scripts.has(url) ? "text/javascript" : "text/html")
        .end(scripts.get(url) ?? '<!doctype html><script type="module" src="/stdin.js"></script>');
    const [body, headers] = [(await text(request)) || null, { "content-type": "application/json" }];
    const answer = await fetch(`${devnet.url}${url}`, { method, headers, body }).catch(() => null);
    if (answer === null) return response.destroy();
    const [json, lie] = [await answer.json(), lies[JSON.parse(body ?? "{}").method]];
    if (lie && json.result) json.result = lie(json.result);
    return response.writeHead(answer.status, headers).end(JSON.stringify(json));
  });
  const optionsOf = () => ({ url: `http://127.0.0.1:${Object(proxy.address()).port}`, table: devnet.link });
  const accountOf = (at: number) => privateKeyToAccount(present(devnet.accounts[at], "an account").privateKey);

  async function clientOf(more: Partial<Sdk.VerifyingOptions> = {}) {
    const transport = sdk.verifyingTransport({ ...optionsOf(), unverified: http(), ...more });
    const chain = await sdk.getChain(optionsOf());
    return createWalletClient({ account: accountOf(0), chain, transport }).extend(publicActions);
  }

  const bundle = (contents: string, more: Pick<BuildOptions, "splitting" | "external">) =>
    build({
      stdin: { contents, resolveDir: folder },
      outdir: folder,
      format: "esm",
      bundle: true,
      metafile: true,
      write: false,
      ...more,
    });

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "roundtable-verifying-test-"));
    child = startEvmDevnet(["--evm", "--seats", "4"]);
    await installSdk(folder);
    sdk = await import(pathToFileURL(installed("viem.mjs")).href);
    [devnet] = await Promise.all([child.ready, listenLocally(proxy)]);
    const client = await clientOf();
    const receipt = await client.waitForTransactionReceipt({
      hash: await client.deployContract({ abi, bytecode: STORE_CODE }),
    });
    address = present(receipt.contractAddress ?? undefined, "the contract's address");
  });
  beforeEach(() => {
    lies = {};
  });
  afterAll(async () => {
    proxy.close().closeAllConnections();
    await child.stop();
    rmSync(folder, { recursive: true });
  });

  test("reads the contract state after and before its own transactions, both unsealed and sealed", async () => {
    const plain = await clientOf();
    const get = { address, abi, functionName: "get" } as const;
    for (const client of [plain, await clientOf({ unverified: sdk.sealedTransport(optionsOf()) })]) {
      const before = await client.readContract(get);
      const hash = await client.writeContract({ ...get, functionName: "set", args: [before + 2n], gas: 100_000n });
      const { blockNumber } = await client.waitForTransactionReceipt({ hash });
      expect(await client.multicall({ contracts: [get], allowFailure: false })).toEqual([before + 2n]);
      expect(Number(await client.getStorageAt({ address, slot: "0x0" }))).toBe(Number(before) + 2);
      expect(await client.readContract({ ...get, blockNumber: blockNumber - 1n })).toBe(before);
    }
    const direct = createWalletClient({ transport: http(devnet.rpc) }).extend(publicActions);
    expect(await plain.getBalance(plain.account)).toBe(await direct.getBalance(plain.account));
    expect(await plain.getTransactionCount(plain.account)).toBe(await direct.getTransactionCount(plain.account));
    expect(await plain.getCode({ address })).toBe(await direct.getCode({ address }));
    const reverting = plain.simulateContract({ ...get, functionName: "set", args: [0n] });
    await expect(reverting).rejects.toMatchObject({ cause: { reason: "zero" } });
  });

  test.each<[string, Lies, string]>([
    ["a balance", FALSE_BALANCE, "as the balance"],
    [
      "a proof",
      { eth_getProof: (given) => ({ ...given, accountProof: given.accountProof.slice(0, -1) }) },
      "lacks the trie node",
    ],
    ["a witness", { roundtable_getWitness: (items) => items.slice(0, -1) }, "witness lacks"],
    ["a header", { roundtable_getCertificate: (given) => ({ ...given, header: `${given.header}00` }) }, "got a header"],
    [
      "a quorum",
      forging(({ state, votes }) => ({ state, votes: votes.slice(0, 2).flatMap((vote) => [vote, vote]) })),
      "2 valid votes",
    ],
    [
      "a state",
      forging(({ state, votes }) => ({ state: { ...state, blockHash: state.stateRoot }, votes })),
      "0 valid votes",
    ],
  ])("throws if a proxy in front of the gateway falsifies %s", async (_, told, detail) => {
    lies = told;
    const client = await clientOf();
    const read = client.getBalance({ address }).then(() => client.readContract({ address, abi, functionName: "get" }));
    const cause = await read.catch((error) => error.walk());
    expect(cause).toMatchObject({ code: "not-proven", detail: expect.stringContaining(detail) });
    expect(cause).toBeInstanceOf((await import(pathToFileURL(installed("index.mjs")).href)).RoundtableError);
  });

  test("returns the same blocks, receipts and logs as the gateway, but rejects a forged receipt and drops an unproven block field", async () => {
    const [client, direct] = [
      await clientOf(),
      createWalletClient({ transport: http(devnet.rpc) }).extend(publicActions),
    ];
    const receipt = await client.writeContractSync({ address, abi, functionName: "set", args: [77n] });
    // A read of the state waits for the certificate, however slow the table is.
    await client.getBalance({ address });
    const [hash, at] = [receipt.transactionHash, { blockNumber: receipt.blockNumber, includeTransactions: true }];
    expect(receipt).toEqual(await direct.getTransactionReceipt({ hash }));
    expect(await client.getBlock(at)).toEqual(await direct.getBlock(at));
    expect(await client.getLogs({ fromBlock: 0n })).toEqual(await direct.getLogs({ fromBlock: 0n }));
    lies = {
      eth_getTransactionReceipt: (given) => ({ ...given, status: "0x0" }),
      eth_getBlockByNumber: (given) => ({ ...given, tableHeight: "0x1" }),
    };
    expect(await client.getBlock(at)).not.toHaveProperty("tableHeight");
    expect(await client.waitForTransactionReceipt({ hash }).catch((error) => error.walk().code)).toBe("not-proven");
  });

  test("works in the guide's example, which throws if the table's URL lacks the network ID", async () => {
    const programs = blocksIn(readFileSync(join(ROOT, "docs/extras/ethereum.md"), "utf8"), "js");
    writeFileSync(join(folder, "guide.mjs"), programs.find((code) => code.includes("verifyingTransport")) ?? "");
    const env = { ...process.env, TABLE_URL: devnet.link };
    const { stdout } = await promisify(execFile)(process.execPath, ["guide.mjs"], { cwd: folder, env });
    expect(stdout).toContain(`${10n ** 22n}n`);
    const cut = { cwd: folder, env: { ...env, TABLE_URL: devnet.link.split("#")[0] } };
    await expect(promisify(execFile)(process.execPath, ["guide.mjs"], cut)).rejects.toThrow("network ID after its #");
  });

  test("loads its verifier on a browser's first read and its EVM on the first contract call, and rejects a forged balance", async () => {
    const program = `import { verifyingTransport } from "roundtable/sdk/viem";
      import { createPublicClient } from "viem";
      window.client = createPublicClient({ transport: verifyingTransport(${JSON.stringify(optionsOf())}) });`;
    for (const file of (await bundle(program, { splitting: true })).outputFiles)
      scripts.set(`/${basename(file.path)}`, file.text);
    const browser = await chromium.launch(await findBrowser());
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    const loaded: string[] = [];
    page.on("request", (request) => loaded.push(...(/(?<=\/)(?:verifying|engine)(?=-)/.exec(request.url()) ?? [])));
    const ask = (action: string, args: object) =>
      page.evaluate(`client.${action}(${JSON.stringify(args)}).catch((error) => error.walk().message)`);
    await page.goto(optionsOf().url);
    expect(loaded).toEqual([]);
    expect([await ask("getBalance", { address: accountOf(1).address }), loaded]).toEqual([10n ** 22n, ["verifying"]]);
    const get = { address, abi, functionName: "get" } as const;
    const stored = await (await clientOf()).readContract(get);
    expect([await ask("readContract", get), loaded]).toEqual([stored, ["verifying", "engine"]]);
    lies = FALSE_BALANCE;
    expect(await ask("getBalance", { address })).toMatch(/^not-proven/);
  });

  test("is left out of bundles that do not import it, stays within its size limits, and ships its licenses", async () => {
    const { metafile } = await bundle('export { getChain, sealedTransport } from "roundtable/sdk/viem";', {
      external: ["viem"],
    });
    expect(bundledIn(metafile).filter((file) => /(verifying|engine)\.mjs$/.test(file))).toEqual([]);
    for (const [name, kibMax] of Object.entries({ viem: 16, verifying: 72, engine: 600 }))
      expect(gzipSync(readFileSync(installed(`${name}.mjs`))).length, name).toBeLessThan(kibMax * 1024);
    expect(readFileSync(installed("LICENSES.txt"), "utf8")).toMatch(/^===== ox .*^===== revm /ms);
  });
});
