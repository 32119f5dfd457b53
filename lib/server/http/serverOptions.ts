/** The settings of Node's HTTP server that the web server and the gateway share. */
import { IncomingMessage, type ServerOptions } from "node:http";
import { relayRoomIn } from "@/lib/network/signaling/relayPacket";
import { isRpcSocketUrl, socketTableIn } from "./gatewayLink";
import { noteArrival } from "./timeouts";

/**
 * Node gives every request with an Upgrade header to the server's `upgrade` listener. Java's HTTP client and curl offer
 * HTTP/2 in that header. Their requests get an ordinary response, as RFC 9110 §7.8 allows.
 */
class UpgradingOnlySockets extends IncomingMessage {
  get upgrade(): boolean {
    return opensWebSocket(this) ? this.isSocketUrl(originForm(this)) : this.method === "CONNECT";
  }
  set upgrade(_offered: boolean) {}

  protected isSocketUrl(url: string): boolean {
    return isRpcSocketUrl(url) || socketTableIn(url) !== undefined || relayRoomIn(url) !== null;
  }

  /** The parser pushes null after the request's last byte, also if nothing reads the body. */
  override push(chunk: unknown, encoding?: BufferEncoding): boolean {
    if (chunk === null) noteArrival(this.socket);
    return super.push(chunk, encoding);
  }
}

const opensWebSocket = ({ method, headers }: IncomingMessage): boolean =>
  method === "GET" && headers.upgrade?.toLowerCase() === "websocket" && /\bupgrade\b/i.test(headers.connection ?? "");

/**
 * For `createServer`. Browsers send their headers at once; slow headers are typical of attempts to hold connections.
 * timeouts.ts decides what happens when a timeout has passed.
 */
export const FRONT_OPTIONS: ServerOptions = {
  IncomingMessage: UpgradingOnlySockets,
  headersTimeout: 10_000,
  /** Includes the body: 64 KiB over a very slow mobile connection. */
  requestTimeout: 20_000,
  /**
   * Proxies keep a connection open for 60 s (nginx, AWS load balancers) or 120 s (Caddy), and respond with 502 if the
   * server closes it just as they send a request. `headersTimeout` starts at a request's first byte, so it may be shorter.
   */
  keepAliveTimeout: 125_000,
  connectionsCheckingInterval: 2_000,
  maxHeaderSize: 16 * 1024,
  /** Disabled because Node's own refusal gives no reason. `validateHost` performs the check instead. */
  requireHostHeader: false,
};

export const isHotReloadUrl = (url: string): boolean => url.startsWith("/_next/hmr");

/** For `npm run dev`, whose pages open one more WebSocket. */
export const DEVELOPMENT_OPTIONS: ServerOptions = {
  ...FRONT_OPTIONS,
  IncomingMessage: class extends UpgradingOnlySockets {
    protected override isSocketUrl(url: string): boolean {
      return super.isSocketUrl(url) || isHotReloadUrl(url);
    }
  },
};

/** A client that reads nothing for this long is disconnected; it reconnects by itself. */
export const STUCK_MS = 60_000;

/** The request target without the scheme and host that a proxy may prepend (RFC 9112 §3.2.2). */
export function originForm({ url = "", headers }: IncomingMessage): string {
  const [, host, path] = /^https?:\/\/([^/?#]+)(\/.*)$/i.exec(url) ?? [];
  return path !== undefined && host === headers.host ? path : url;
}
