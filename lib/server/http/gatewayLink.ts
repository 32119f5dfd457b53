/**
 * The web server's interface to its gateway, which serves `/api/v1` in a separate process (extras/gateway).
 * front/forward.ts proxies the requests.
 */
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import type { DiskState } from "./diskHealth";

export interface GatewayLink {
  /** Where the gateway listens; null while it is not running. */
  readonly place: GatewayPlace | null;
  /** The state of the gateway's folder, which is known also while the gateway is not running. */
  disk?(): DiskState;
  /** Whether the gateway knows this API key. If so, the request is not charged to its address. */
  knows(authorization: string | undefined): boolean;
  /** Starts the gateway if it waits for a request, and resolves when that start has succeeded or failed. */
  start?(): Promise<void>;
  /**
   * Notifies the gateway of a new table, or that a validator has joined one. Resolves to a refusal if the gateway
   * cannot serve another table.
   */
  serve(room: string): Promise<Refusal | undefined>;
  /** Lends an idle connection to the gateway (lending.ts). Absent if sockets cannot be sent to the gateway's process. */
  readonly lend?: (socket: Socket, onEvent: (event: LoanEvent) => void, rpcTable?: string) => void;
}

/** What the gateway reports about a lent connection: first `taken`, and later one of the others. */
export type LoanEvent = "taken" | "returned" | "closed";

export interface GatewayPlace {
  readonly host: string;
  readonly port: number;
  /** A secret that proves to the gateway that a request comes from this web server. */
  readonly pass: string;
}

/** The header that carries the pass, followed by the client's address, between the web server and the gateway. */
export const CLIENT_HEADER = "x-roundtable-client";

/** The client's address, if the other process has forwarded the request and proves that with the pass. */
export function forwardedClient(
  headers: IncomingMessage["headers"],
  pass: string | null | undefined,
): string | undefined {
  const client = headers[CLIENT_HEADER];
  if (typeof client !== "string") return undefined;
  const [given, address = ""] = client.split(" ");
  return given === pass ? address : undefined;
}

const PREFIX = "/api/v1/";

export const isForGateway = (url: string): boolean => url.startsWith(PREFIX);

/** The table that the URL of a JSON-RPC endpoint names; null for any other URL. */
export const rpcTableIn = (url: string): string | null =>
  /^\/api\/v1\/tables\/([\w-]+)\/rpc(\?|$)/.exec(url)?.[1] ?? null;

/** Whether the URL is that of the Layer 1's JSON-RPC endpoint. */
export const isL1Url = (url: string): boolean => /^\/api\/v1\/l1(\?|$)/.test(url);

/** Whether the URL is that of any JSON-RPC endpoint. */
export const isRpcUrl = (url: string): boolean => rpcTableIn(url) !== null || isL1Url(url);

/** Where a devnet also serves its table's JSON-RPC endpoint, so that the URL is the same at every start. */
export const RPC_ALIAS = "/rpc";

const ALIASED = /^\/rpc\/?(?=\?|$)/;

const BARE = /^\/(?=\?|$)/;

/** At the bare address, where apps look for anvil and Hardhat's node, only a browser's visit gets the start page. */
const aliasOf = ({ method, headers }: Head, url: string): RegExp =>
  BARE.test(url) && (method === "POST" || method === "OPTIONS" || headers.upgrade?.toLowerCase() === "websocket")
    ? BARE
    : ALIASED;

type Head = Pick<IncomingMessage, "method" | "headers">;

/** @param table the table behind {@link RPC_ALIAS}, if there is one */
export const withoutRpcAlias = (request: Head, url: string, table: string | undefined): string =>
  table === undefined ? url : url.replace(aliasOf(request, url), `${PREFIX}tables/${table}/rpc`);

/** What a JSON-RPC request costs in the rate limits. Ethereum tools send about ten requests for each transaction. */
export const RPC_COST = 1 / 20;

/** Whether a WebSocket to this URL reaches a JSON-RPC endpoint. */
export const isRpcSocketUrl = (url: string): boolean => rpcTableIn(url) !== null || ALIASED.test(url) || BARE.test(url);

/** For the URL of a table's socket, the table's path with a slash at its end; undefined for any other URL. */
export const socketTableIn = (url: string): string | undefined =>
  /^(\/api\/v1\/tables\/[\w-]+\/)socket$/.exec(url)?.[1];

/** Roughly the time that it takes to restart a gateway that has exited. */
const BACK_MS = 2_000;
export const GATEWAY_DOWN = refuse("gateway-down", "the gateway is not running; try again later", {
  retryAfterMs: BACK_MS,
});

/** The refusal while the gateway does not listen. It names a fault of the folder, which can prevent the start. */
export const downRefusal = (disk: DiskState = "ok"): Refusal =>
  disk === "ok" ? GATEWAY_DOWN : { ...GATEWAY_DOWN, detail: `the gateway is not running, and its disk is ${disk}` };
