/** Known validators and a gateway as processes, with anvil as their L1. Everything listens on loopback. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Hex } from "viem";
import { expect } from "vitest";
import type { BridgeView } from "@/extras/bridge/format/view";
import { httpCall } from "@/extras/bridge/l1/call";
import { createKeyFile } from "@/extras/headless/keys/keyFile";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { programArgs } from "@/lib/cli/tools";
import { freePorts } from "@/lib/network/testing/freePorts";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import { ANVIL, installAnvil } from "@/tools/bench/evm/nodes";
import { createPeerProcesses } from "./processTable";
import { openWorkspace, type Workspace } from "./workspace";

export const PATIENCE = { timeout: 90_000, interval: 100 };
export const ETHER = 10n ** 18n;
export const L1_CHAIN_ID = 1_337;
export const DEADLINE_SECONDS = 3_600;

export type SettledTable = Awaited<ReturnType<typeof startSettledTable>>;

/**
 * Resolves when the first committee has formed. No relayer runs, so the portal is not deployed.
 * @param more further arguments of these commands
 */
export async function startSettledTable(
  seats: number,
  onEnd: (end: () => Promise<void>) => void,
  more: { readonly genesis?: readonly string[]; readonly validator?: readonly string[] } = {},
) {
  const workspace = openWorkspace("settled");
  const server = await serveSignaling(`Basic ${btoa("ada:lemons")}`);
  onEnd(() => workspace.close().then(server.stop));
  const l1Url = await startAnvil(workspace, "--chain-id", String(L1_CHAIN_ID), "--no-create2");
  const endpoint = await openEndpoint(l1Url);
  onEnd(async () => endpoint.close());
  const pathOf = (name: string) => join(workspace.folder, name);
  const names = Array.from({ length: seats }, (_, seat) => `v${seat}`);
  const founders = await Promise.all(
    names.map(async (name) => {
      const keys = await createKeyFile(pathOf(`${name}.key`), null);
      return `--validator=${name}=${identityLine(keys.ok ? keys.value : expect.fail(keys.error))}`;
    }),
  );
  const options = ["--preset=fast", "--evm", `--l1-chain-id=${L1_CHAIN_ID}`, `--l1-deadline=${DEADLINE_SECONDS}`];
  const genesis = [
    ...programArgs("extras/headless/commands/genesis.ts"),
    pathOf("table.json"),
    ...founders,
    ...options,
  ];
  genesis.push(...(more.genesis ?? []));
  expect(await workspace.start(process.execPath, genesis).ended).toBe(0);

  const { roomCode } = JSON.parse(readFileSync(pathOf("table.json"), "utf8"));
  const link = `${server.url.replace("//", "//ada:lemons@")}/r/${roomCode}`;
  const processes = createPeerProcesses(workspace);
  const common = ["--no-webrtc", "--genesis", pathOf("table.json"), "--l1-url", endpoint.url, "--l1-depth", "0"];
  common.push(...(more.validator ?? []));
  const startValidator = (name: string) => processes.validator(name, link, ...common, "--key", pathOf(`${name}.key`));
  const validators = names.map(startValidator);
  await Promise.all(validators.map((each) => each.until("the room", () => each.of("joined").length)));
  const [port = 0] = await freePorts(1);
  const startGateway = () => processes.gateway(port, link, "--no-webrtc");
  const gateway = startGateway();
  const gatewayUrl = `http://127.0.0.1:${port}`;
  const l2Url = `${gatewayUrl}/api/v1/tables/${roomCode}/rpc`;
  const [l1, l2] = [httpCall(l1Url), httpCall(l2Url)];
  const bridge = () => l2("roundtable_getBridge") as Promise<BridgeView>;
  const portal: Hex = await gateway.until("the first committee", () =>
    bridge().then(
      ({ portal }) => portal,
      () => null,
    ),
  );
  const urls = { l1Url, l2Url, gatewayUrl, link, roomCode: String(roomCode) };
  return {
    ...urls,
    workspace,
    server,
    l1,
    l2,
    portal,
    bridge,
    endpoint,
    validators,
    startValidator,
    gateway,
    startGateway,
  };
}

/** Resolves to its URL. */
export async function startAnvil({ folder, start }: Workspace, ...args: readonly string[]): Promise<string> {
  const [[port = 0]] = await Promise.all([freePorts(1), installAnvil()]);
  const url = `http://127.0.0.1:${port}`;
  const fork = args.includes("--hardfork") ? [] : ["--hardfork", "osaka"];
  const all = ["--host", "127.0.0.1", "--port", String(port), ...fork, "--quiet", ...args];
  const anvil = start(ANVIL, all, { cwd: folder, env: { HOME: folder }, isolated: true });
  await anvil.until("anvil's first response", () => httpCall(url)("eth_chainId").catch(() => null));
  return url;
}

/** An endpoint that passes requests on to `target`, which a test can change to another node or to a fault. */
export async function openEndpoint(target: string | "down" | "limited") {
  const server = createServer(async (request, response) => {
    if (endpoint.target === "limited") return void response.writeHead(429).end();
    try {
      if (endpoint.target === "down") return void response.destroy();
      const passed = { method: "POST", headers: { "content-type": "application/json" }, body: await text(request) };
      response.end(await (await fetch(endpoint.target, passed)).text());
    } catch {
      response.destroy();
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const endpoint = { target, url, close: () => server.close().closeAllConnections() };
  return endpoint;
}
