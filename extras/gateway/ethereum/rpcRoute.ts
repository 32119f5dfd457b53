/** The JSON-RPC endpoints of tables with the parameter `evm`, and of the Layer 1. Like submissions, they are served without the router. */
import type { IncomingMessage } from "node:http";
import { type OpenAPIHono, z } from "@hono/zod-openapi";
import { overLimit } from "@/extras/ethereum/rpc/errors";
import { refuseAll } from "@/extras/ethereum/rpc/jsonRpc";
import { REQUEST_BYTES_MAX } from "@/extras/ethereum/rpc/limits";
import { hasFaultMethod, hasSubmission, serveFaultMethods } from "@/extras/gateway/devnet/methods";
import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import type { Access } from "@/extras/gateway/server/access";
import { type AppDeps, admit } from "@/extras/gateway/server/admission";
import { describeEndpoint } from "@/extras/gateway/server/describe";
import { problemReply, type Reply, UNCACHED } from "@/extras/gateway/server/endpoint";
import { startedTable } from "@/extras/gateway/server/finalRoutes";
import { type Caller, clientOf } from "@/extras/gateway/server/limits";
import { SMALL_BYTES } from "@/extras/gateway/server/memory";
import { parametersIn, tableParam } from "@/extras/gateway/server/parameters";
import { reachTable } from "@/extras/gateway/server/reach";
import { mayCauseFaults } from "@/extras/gateway/server/sites";
import { type Exchange, receiveBody } from "@/extras/gateway/server/uploads";
import { err, ok, type Result } from "@/lib/base/result";
import { RPC_COST, rpcTableIn } from "@/lib/server/http/gatewayLink";
import type { EvmHost } from "./host";

export const RPC_PATH = "/tables/:table/rpc";
export const L1_PATH = "/l1";

const parameters = z.strictObject({
  table: tableParam,
  key: z.string().optional().describe("An API key, for a client that can set only a URL, such as a wallet."),
});

export function describeRpcRoute(app: OpenAPIHono): void {
  const message = z.looseObject({ jsonrpc: z.literal("2.0") });
  const messages = z.union([message, z.array(message)]).openapi("JsonRpc");
  describeEndpoint(app, {
    id: "callRpc",
    method: "post",
    path: "/tables/{table}/rpc",
    what: "Executes an Ethereum JSON-RPC request or batch, if the table has the parameter `evm`. The path also takes WebSocket connections.",
    takes: parameters.shape,
    body: { "application/json": { schema: messages } },
    response: messages,
  });
  describeEndpoint(app, {
    id: "callLayerOne",
    method: "post",
    path: L1_PATH,
    what: "Executes an Ethereum JSON-RPC request or batch on the practice Layer 1, or passes reads on to the operator's `L1_URL`.",
    takes: { key: parameters.shape.key },
    body: { "application/json": { schema: messages } },
    response: messages,
  });
}

export interface ReachedRpc {
  readonly caller: Caller;
  readonly access: Access;
  readonly evm: Result<EvmHost, ApiRefusal>;
}

/** Admits a request or a WebSocket. Both can submit, so with `API_WRITE=keys` both need an API key. */
export async function reachRpc(deps: AppDeps, request: IncomingMessage): Promise<Result<ReachedRpc, ApiRefusal>> {
  const { url = "", headers, socket } = request;
  const caller = admit(deps, { method: "POST", url, headers, socket }, RPC_COST);
  if (!caller.ok) return caller;
  const asked = parametersIn(parameters, { table: rpcTableIn(url) ?? "" }, new URL(url, "http://gateway").searchParams);
  if (!asked.ok) return asked;
  const name = asked.value.table;
  const access = await reachTable(deps, request, name, { archive: false, observer: true });
  if (!access.ok) return access;
  const found = startedTable(deps.tables, name);
  if (!found.ok) return found;
  const { table, archive } = found.value;
  const admitted = { caller: caller.value, access: access.value };
  if (archive.config.params.evm !== undefined) return ok({ ...admitted, evm: ok(table.evm) });
  const none = err(
    refuse("unknown-endpoint", `table ${name} has no Ethereum chain, because its genesis has no parameter evm`),
  );
  // A devnet still has the methods for its faults.
  return deps.failing === undefined ? none : ok({ ...admitted, evm: none });
}

const NO_ROOM = "too many large responses are unread; send fewer requests in parallel";

/** A short request can have a response of many megabytes, which stays in memory until the client has read it. */
function hold(exchange: Exchange, bytes: number): boolean {
  if (bytes <= SMALL_BYTES) return true;
  const lease = exchange.memory.submissions.tryTake(exchange.client, bytes);
  if (lease === null) return false;
  exchange.lease.release();
  exchange.lease = lease;
  return true;
}

export async function replyToRpc(deps: AppDeps, exchange: Exchange): Promise<Reply> {
  const reached = await reachRpc(deps, exchange.request);
  if (!reached.ok) return problemReply(reached.error);
  const { caller, access, evm } = reached.value;
  const { failing } = deps;
  return replyWith(exchange, caller, async (text) => {
    const refusal = access.toCall(text);
    if (refusal !== undefined) return refusal;
    if (failing !== undefined && hasFaultMethod(text) && mayCauseFaults(deps.settings.origins, exchange.request))
      return serveFaultMethods(failing, text, evm.ok ? (other) => evm.value.handle(other, exchange.client) : null);
    async function perform(): Promise<string | ApiRefusal> {
      const response = evm.ok ? await evm.value.handle(text, exchange.client) : evm.error;
      return access.toRead() ?? response;
    }
    return (
      failing?.outages.strike(exchange.request, exchange.response, hasSubmission(text) ? perform : undefined) ??
      perform()
    );
  });
}

export async function replyToL1(deps: AppDeps, exchange: Exchange): Promise<Reply> {
  const { l1, settings } = deps;
  const { url, headers, socket } = exchange.request;
  // A tab has no API key, and must read the L1 in any case.
  const caller = admit(deps, { method: "GET", url, headers, socket }, RPC_COST);
  if (!caller.ok) return problemReply(caller.error);
  if (l1 === undefined) return problemReply(refuse("unknown-endpoint", "a standalone gateway serves no Layer 1"));
  const mayWrite = !settings.writesNeedKey || caller.value.key !== null;
  return replyWith(exchange, caller.value, (text) => l1.handle(text, { client: exchange.client, mayWrite }));
}

async function replyWith(
  exchange: Exchange,
  caller: Caller,
  handle: (text: string) => Promise<string | ApiRefusal>,
): Promise<Reply> {
  exchange.client = clientOf(caller);
  const body = await receiveBody(exchange, REQUEST_BYTES_MAX);
  if (!body.ok) return problemReply(body.error);
  const request = new TextDecoder().decode(body.value);
  const response = await handle(request);
  if (typeof response !== "string") return problemReply(response);
  const text = hold(exchange, response.length) ? response : refuseAll(request, overLimit(NO_ROOM));
  const length = String(Buffer.byteLength(text));
  return { status: 200, headers: { "content-type": "application/json", "content-length": length, ...UNCACHED }, text };
}
