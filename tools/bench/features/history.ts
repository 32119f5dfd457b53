/** Reads of a generated chain from a gateway's archive, through HTTP, the SDK and the commands. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { openArchive } from "@/extras/gateway/archive/archive";
import { tableFolder } from "@/extras/gateway/tableFolder";
import type { Client } from "@/extras/sdk/api";
import { createClient } from "@/extras/sdk/client";
import { present } from "@/lib/base/assert";
import { DEDUP_WINDOW, UNBOUNDED_LOG_SIZE } from "@/lib/protocol/chain/params";
import { createChainWriter, foundWorld } from "@/tools/bench/chain/signedChain";
import { startGateway } from "@/tools/bench/evm/nodes";
import { serveApi } from "@/tools/harness/apiServer";
import { withWorkspace } from "@/tools/harness/workspace";
import { command, KEY, prepareCommands, request, SERVER_ENV } from "./calls";
import type { Input, Stopwatch } from "./stopwatch";

const ROOM = "BENCH000";

export const timeHistory = (input: Input, { once, often }: Stopwatch): Promise<void> =>
  withWorkspace("history", async (workspace) => {
    const { blocks } = input;
    const data = join(workspace.folder, "gateway");
    const networkId = await writeArchive(data, input);
    const server = await serveApi(workspace);
    await prepareCommands("gateway", "follow", "verify", "tables", "backup");
    const { api } = await once("command: gateway, until it is ready", () =>
      startGateway(workspace, "gateway", ["--room", `${server}/r/${ROOM}#${networkId}`], {
        ...SERVER_ENV,
        LOG_LEVEL: "info",
      }),
    );
    const { origin } = new URL(api);
    const link = `${origin}/r/${ROOM}#${networkId}`;
    const connect = (): Client => createClient({ url: link, table: link, key: KEY });
    const client = connect();
    const [id] = (await client.getBlock({ height: 1 })).txIds;

    const paths = {
      "the table": "",
      head: "/head",
      "100 headers": "/headers?count=100",
      "the last block": `/blocks/${blocks}`,
      "the last block, by namespace": `/namespaces/0/blocks?from=${blocks}`,
      "the last block, by an absent namespace": `/namespaces/9/blocks?from=${blocks}`,
      inclusion: `/inclusion?id=${id}`,
      consistency: `/consistency?first=1&second=${blocks}`,
      seats: "/seats",
    };
    for (const [name, path] of Object.entries(paths)) await often(`HTTP: ${name}`, () => request(api + path));
    await often("HTTP: metrics", () => request(`${origin}/metrics`));
    await often("SDK: getHead of a new client", () => connect().getHead());
    await often("SDK: checkGrowth", () => client.checkGrowth());
    await often("SDK: getHeaders, 100", () => client.getHeaders({ count: 100 }));
    await often("SDK: getBlock, the last", () => client.getBlock({ height: blocks }));
    await once("SDK: watchBlocks, the chain", () => watchUntil(connect(), blocks));
    await once("SDK: watchNamespace, the chain", () => watchUntil(connect(), blocks, 0));
    await once("SDK: watchNamespace, the chain again", () => watchUntil(connect(), blocks, 0));

    const receipt = await request(`${api}/transactions/${id}/receipt`);
    await once("command: verify", () => command("verify", ["-", "--network", networkId], receipt));
    await once("command: tables", () => command("tables", ["--data", data]));
    await once("command: backup", () => command("backup", [join(workspace.folder, "copy"), "--data", data]));
  });

/** The last block is the large one. Resolves to the network ID. */
async function writeArchive(data: string, { blocks, blockTransactions }: Input): Promise<string> {
  const params = { maxLogSize: UNBOUNDED_LOG_SIZE, dedupWindow: DEDUP_WINDOW };
  const world = await foundWorld({ version: 3, seats: 4, roomCode: ROOM, genesisTimeMs: Date.now() - blocks, params });
  mkdirSync(data);
  tableFolder(data, ROOM, console.error).keepGenesis(world.signedGenesis);
  const archive = await openArchive(data, undefined);
  const table = await archive.open(world.signedGenesis);
  const txsAt = (height: number): number => (height === blocks ? blockTransactions : 1);
  await createChainWriter(world, { txBytes: 100, certifiedEvery: 16, atOnce: 256, txsAt }).growTo(
    {
      async write({ final }) {
        for (const block of final?.blocks ?? []) await table.stage({ ...block, body: present(block.body, "a body") });
      },
    },
    blocks,
  );
  await table.flush();
  await archive.close();
  return world.table.networkId;
}

function watchUntil(client: Client, height: number, namespace?: number): Promise<void> {
  const stop = new AbortController();
  return new Promise<void>((done, onError) => {
    const watch: Parameters<Client["watchBlocks"]>[0] = {
      from: 1,
      signal: stop.signal,
      onBlock: ({ header }) => (header.height === height ? done() : undefined),
      onError,
    };
    if (namespace === undefined) client.watchBlocks(watch);
    else client.watchNamespace({ ...watch, namespace });
  }).finally(() => stop.abort());
}
