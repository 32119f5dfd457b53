/**
 * The web server's way to its gateway, which answers `/api/v1` in a process of its own (lib/gateway). Requests for it are
 * forwarded by forward.ts.
 */
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import type { Rooms } from "./rooms";

export interface GatewayDoor {
  /** Where it listens; null while it does not run. */
  readonly place: GatewayPlace | null;
  /** Whether a request brings a key that the gateway knows: then it does not count for its address. */
  knows(authorization: string | undefined): boolean;
  /** Serves a table from now on. Resolves to the refusal where that can't be. */
  serve(room: string): Promise<Refusal | undefined>;
}

export interface GatewayPlace {
  readonly host: string;
  readonly port: number;
  /** Proves to the gateway that a request comes from here. */
  readonly pass: string;
}

/** In which the gateway finds the pass, and behind it the address that asks. */
export const CLIENT_HEADER = "x-roundtable-client";

const PREFIX = "/api/v1/";

const TABLE = /^\/api\/v1\/tables\/([0-9A-Z]{8})(?:[/?]|$)/;
/** By server: the tables that its gateway has been told to serve because somebody asked. */
const told = new WeakMap<GatewayDoor, Set<string>>();

/**
 * Where several servers share their rooms, has this one's gateway serve a table that another one was asked to open to
 * programs. Other requests pass at once.
 */
export async function serveShared(door: GatewayDoor | null, rooms: Rooms, url: string): Promise<void> {
  const code = TABLE.exec(url)?.[1];
  if (door === null || code === undefined) return;
  const served = told.get(door) ?? new Set();
  told.set(door, served);
  if (served.has(code) || !(await rooms.find(code, () => true))?.api) return;
  served.add(code);
  if ((await door.serve(code)) !== undefined) served.delete(code);
}

export const isForGateway = (url: string): boolean => url.startsWith(PREFIX);

/** About the time in which a gateway that has ended is back. */
const BACK_MS = 2_000;
export const GATEWAY_DOWN = refuse("gateway-down", "got a request for the gateway, which does not run now", {
  retryAfterMs: BACK_MS,
});
