/**
 * Puts the nodes of a benchmark at sites with a delay between them. Peers dial a node's relay instead of the node,
 * and the relay delays the bytes in both directions. Needs Linux and `ss`.
 */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { promisify } from "node:util";

/** The delay in one direction. */
export const SITE_DELAY_MS = 50;
/** The same between continents. */
export const FAR_DELAY_MS = 150;

/** The time that a system gets to notice a stopped node, before the load begins. */
export const OUTAGE_SETTLES_MS = 3_000;

export interface Sites {
  /** The node at the last site is to be killed before the load begins. */
  readonly hasOutage: boolean;
  /** Returns the address of a new relay to a port on loopback at this site. */
  relay(port: number, site: number): Promise<string>;
  /** Places a process group at a site, so that its connections to relays of that site have no delay. */
  place(group: number, site: number): void;
}

export async function withSites<T>(
  use: (sites: Sites) => Promise<T>,
  { hasOutage = false, delayMs = SITE_DELAY_MS } = {},
): Promise<T> {
  const servers: Server[] = [];
  const siteOfGroup = new Map<number, number>();
  async function relay(port: number, site: number): Promise<string> {
    const server = createServer({ noDelay: true, pauseOnConnect: true }, (caller) => {
      caller.on("error", () => {});
      void groupOf(caller).then((group) => join(caller, port, siteOfGroup.get(group) === site ? 0 : delayMs));
    });
    servers.push(server);
    await once(server.listen(0, "127.0.0.1"), "listening");
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }
  try {
    return await use({ hasOutage, relay, place: (group, site) => void siteOfGroup.set(group, site) });
  } finally {
    for (const server of servers) server.close();
  }
}

function join(caller: Socket, port: number, delayMs: number): void {
  const node = connect({ host: "127.0.0.1", port, noDelay: true }).on("error", () => {});
  // Timers of equal length fire in the order in which they were set, so the bytes keep their order.
  const later = (step: () => void): unknown => (delayMs === 0 ? step() : setTimeout(step, delayMs));
  function carry(from: Socket, to: Socket): void {
    from.on("data", (bytes) => later(() => to.write(bytes)));
    from.on("close", () => later(() => to.destroy()));
  }
  if (caller.destroyed) return void node.destroy();
  carry(caller, node);
  carry(node, caller);
  caller.resume();
}

/** The process group that owns the other end of a connection, or NaN if that end is already closed. */
async function groupOf({ remotePort, localPort }: Socket): Promise<number> {
  if (remotePort === undefined) return Number.NaN;
  const { stdout } = await promisify(execFile)("ss", ["-Htnp", `sport = :${remotePort} and dport = :${localPort}`]);
  const status = await readFile(`/proc/${/\bpid=(\d+)/.exec(stdout)?.[1]}/status`, "utf8").catch(() => "");
  return Number(/^NSpgid:\s+(\d+)/m.exec(status)?.[1]);
}
