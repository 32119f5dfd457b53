/**
 * An HTTP tunnel on loopback for tests, with the habits of the services by which people share a server. Like them, it adds
 * the X-Forwarded headers and passes WebSockets on.
 */
import { createServer, type IncomingHttpHeaders, type IncomingMessage, request, type ServerResponse } from "node:http";
import { connect } from "node:net";
import { type Duplex, pipeline } from "node:stream";
import { buffer } from "node:stream/consumers";
import { listenLocally } from "./loopback";

export interface TunnelOptions {
  /** The body of a response to GET is passed on only when it is complete, as by a Cloudflare quick tunnel. */
  readonly holdsBack?: boolean;
  /**
   * Headers that get the server's local address: both in VS Code's port forwarding, and Host with ngrok's
   * `--host-header=rewrite`. An Origin is rewritten only if it names the tunnel.
   */
  readonly rewrites?: readonly ("host" | "origin")[];
  /** The scheme that the tunnel reports to the server. The tunnel itself always speaks plain HTTP. */
  readonly scheme?: "http" | "https";
}

export interface Tunnel {
  readonly port: number;
  /** On 127.0.0.1. A browser can also reach the port under a public name, with `--host-resolver-rules`. */
  readonly origin: string;
  /** The method and URL of each request so far, such as `GET /api/health`. */
  readonly requests: readonly string[];
  /** Also ends all connections. */
  close(): Promise<void>;
}

/** The address that the tunnel reports for every visitor (RFC 5737). */
const VISITOR = "198.51.100.7";

/** @param target the server's origin */
export async function openTunnel(target: string, options: TunnelOptions = {}): Promise<Tunnel> {
  const { hostname: host, port: targetPort } = new URL(target);
  const requests: string[] = [];
  const sockets = new Set<Duplex>();

  function pass(asked: IncomingMessage, answer: ServerResponse): void {
    const { method, url: path } = asked;
    requests.push(`${method} ${path}`);
    const headers = headersOf(asked, targetPort, options);
    const onward = request({ host, port: targetPort, method, path, headers, agent: false }, (reply) => {
      answer.writeHead(reply.statusCode ?? 502, reply.headers).flushHeaders();
      if (!options.holdsBack || method !== "GET") return void pipeline(reply, answer, () => {});
      buffer(reply).then(
        (body) => answer.end(body),
        () => answer.destroy(),
      );
    });
    answer.on("close", () => onward.destroy());
    asked.pipe(onward.on("error", () => answer.destroy()));
  }

  function passSocket(asked: IncomingMessage, outer: Duplex, head: Buffer): void {
    requests.push(`${asked.method} ${asked.url}`);
    const lines = Object.entries(headersOf(asked, targetPort, options)).map(([name, value]) => `${name}: ${value}\r\n`);
    const inner = connect({ host, port: Number(targetPort), noDelay: true });
    inner.write(`GET ${asked.url} HTTP/1.1\r\n${lines.join("")}\r\n`);
    inner.write(head);
    outer.on("error", () => {}).on("close", () => inner.destroy());
    inner.on("error", () => outer.destroy());
    outer.pipe(inner).pipe(outer);
  }

  const server = createServer(pass).on("upgrade", passSocket);
  server.on("connection", (socket) => sockets.add(socket.on("close", () => sockets.delete(socket))));
  const port = await listenLocally(server);
  return {
    port,
    origin: `http://127.0.0.1:${port}`,
    requests,
    async close() {
      for (const socket of sockets) socket.destroy();
      await new Promise((closed) => server.close(closed));
    },
  };
}

function headersOf(
  { headers }: IncomingMessage,
  targetPort: string,
  { rewrites = [], scheme = "http" }: TunnelOptions,
): IncomingHttpHeaders {
  const isOwnPage = headers.origin?.endsWith(`://${headers.host}`) === true;
  return {
    ...headers,
    "x-forwarded-for": VISITOR,
    "x-forwarded-host": headers.host,
    "x-forwarded-proto": scheme,
    ...(rewrites.includes("host") && { host: `localhost:${targetPort}` }),
    ...(rewrites.includes("origin") && isOwnPage && { origin: `http://localhost:${targetPort}` }),
  };
}
