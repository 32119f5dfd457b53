/**
 * The flooding client of `npm run bench -- surface`. It sends malformed and excessive requests as fast as possible, over
 * many connections from one address. It runs at low priority, so that it takes no CPU time from the measured server on
 * a small machine.
 */
import { connect } from "node:net";
import { setPriority } from "node:os";
import { RAW_REQUESTS } from "@/lib/server/testing/rawRequests";

/** The server delays rejections, so a high request rate needs many connections. The server allows 2,048 per address. */
const CONNECTIONS = 1_000;
const LOW_PRIORITY = 10;
const HOST = "127.0.0.1";
const OWN_ADDRESS = "127.9.0.1";

/** Valid requests, which exhaust the address's rate limit. After that, every response is a delayed rejection. */
const WELL_FORMED = ["/", "/api/health", "/api/rooms/NOWHERE0", "/api/events?stream=00"].map(
  (path) => `GET ${path} HTTP/1.1\r\nhost: table.example\r\n\r\n`,
);
const ATTACKS = [...RAW_REQUESTS.flatMap(({ bytes }) => [bytes]), ...WELL_FORMED].map((text) =>
  Buffer.from(text, "latin1"),
);

export interface FloodCounts {
  readonly requests: number;
  readonly connections: number;
}

const counts = { requests: 0, connections: 0 };
let next = 0;

function attack(port: number): void {
  const socket = connect({ port, host: HOST, localAddress: OWN_ADDRESS });
  const send = (): void => {
    counts.requests++;
    socket.write(ATTACKS[next++ % ATTACKS.length] ?? "");
  };
  socket.on("connect", () => {
    counts.connections++;
    send();
  });
  // A connection that stays open gets the next request.
  socket.on("data", send);
  socket.on("error", () => undefined);
  socket.on("close", () => setImmediate(() => attack(port)));
}

process.on("message", (port) => {
  if (typeof port !== "number") return void process.send?.(counts satisfies FloodCounts);
  setPriority(LOW_PRIORITY);
  for (let i = 0; i < CONNECTIONS; i++) attack(port);
});
process.on("disconnect", () => process.exit());
