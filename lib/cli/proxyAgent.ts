/**
 * Sends this thread's HTTP requests and WebSockets through a forward proxy, such as an office's. undici speaks to the proxy
 * and applies NO_PROXY. It is loaded only if a proxy is set. lib/cli/proxy.ts reads the variables.
 */
import querystring from "node:querystring";
import type { Dispatcher } from "undici";
import { loginOf } from "@/lib/base/address";
import { isLoopback } from "@/lib/base/loopback";
import type { Result } from "@/lib/base/result";
import type { RelaySocket } from "@/lib/network/links/ports";

export interface NamedProxy {
  /** Errors name the variable, because the URL may hold a password. */
  readonly variable: string;
  /** The error is a sentence that says what the variable should hold. */
  readonly url: Result<URL, string>;
}

export interface Proxies {
  readonly http: NamedProxy | undefined;
  readonly https: NamedProxy;
  readonly noProxy: string;
}

type Undici = typeof import("undici");
type Interceptor = Dispatcher.DispatcherComposeInterceptor;

/** With these statuses, a proxy reports that it refuses a request or cannot pass it on. */
const PROXY_STATUSES: readonly number[] = [403, 407, 502, 503, 504];

let loaded: Undici | null = null;
const ownHosts = new Set<string>();

/** From now on, the global `fetch` and {@link proxiedSocket} use these proxies. */
export async function setProxies({ http, https, noProxy }: Proxies): Promise<void> {
  // In the package's bundle, a CommonJS module has only its default export, whose types are incomplete.
  const undici = (await import("undici")).default as unknown as Undici;
  // Office proxies commonly refuse CONNECT to port 80, so only TLS and WebSockets get a tunnel.
  const plain = http && agentOf(undici, http, noProxy, false);
  const upgrading = http && agentOf(undici, http, noProxy, true);
  const secure = agentOf(undici, https, noProxy, true);
  const route: Interceptor = (direct) => (request, handler) => {
    const url = new URL(String(request.origin));
    const agent = url.protocol === "https:" ? secure : request.upgrade ? upgrading : plain;
    return agent === undefined || isOwn(url) ? direct(request, handler) : agent.dispatch(request, handler);
  };
  undici.setGlobalDispatcher(new undici.Agent().compose(route));
  loaded = undici;
}

/** Exempts the address of a server that this command runs, which need not be loopback. */
export const exemptFromProxy = (origin: string): void =>
  void (URL.canParse(origin) && ownHosts.add(new URL(origin).hostname));

const isOwn = ({ hostname }: URL): boolean => isLoopback(hostname) || hostname === "0.0.0.0" || ownHosts.has(hostname);

/** False if a request for this URL cannot need a proxy, so that any HTTP client may send it. */
export const mayNeedProxy = (url: URL): boolean => loaded !== null && !isOwn(url);

/** Null unless {@link mayNeedProxy}. As with `ws`, the error event says why the handshake has failed. */
export function proxiedSocket(url: URL, headers: Record<string, string>, maxRedirections: number): RelaySocket | null {
  if (loaded === null || isOwn(url)) return null;
  let reason = "";
  const remember = checking(
    (status) => new Error(`Unexpected server response: ${status}`),
    (error) => {
      reason = error.message;
      return error;
    },
  );
  // A WebSocket asks for no redirects, whatever the interceptor's default.
  const allow: Interceptor = (dispatch) => (request, handler) =>
    dispatch(Object.assign({}, request, { maxRedirections }), handler);
  const dispatcher = loaded.getGlobalDispatcher().compose(loaded.interceptors.redirect(), allow, remember);
  const socket = new loaded.WebSocket(url, { headers, dispatcher });
  socket.addEventListener("error", (event) => Object.defineProperty(event, "message", { value: reason }));
  return socket;
}

/** An agent whose errors name the variable, except for the hosts that NO_PROXY exempts. */
function agentOf(undici: Undici, { variable, url }: NamedProxy, noProxy: string, proxyTunnel: boolean): Dispatcher {
  const exempt = new Set<string>();
  const connect = undici.buildConnector({});
  const agent = new undici.EnvHttpProxyAgent({
    ...(url.ok ? optionsOf(url.value, proxyTunnel) : failingOptions(undici, url.error)),
    noProxy,
    // undici calls this only for direct connections.
    connect(target, done) {
      exempt.add(`${target.protocol}//${target.host}`);
      connect(target, done);
    },
  });
  const forwards = !proxyTunnel && url.ok && url.value.protocol !== "socks5:";
  const isForwarded = (origin: string): boolean => forwards && !exempt.has(origin);
  return agent.compose(
    checking(
      // A response with JSON or Retry-After is the server's, and the caller knows what to do with it.
      (status, headers, origin) =>
        isForwarded(origin) &&
        PROXY_STATUSES.includes(status) &&
        !/json/.test(`${headers["content-type"]}`) &&
        !headers["retry-after"]
          ? new Error(`status ${status}`)
          : null,
      (error, origin) => {
        if (exempt.has(origin) || !url.ok) return error;
        // When every address of a host refuses the connection, the error has a code and no message.
        const { code = "EPROXY", message } = error as NodeJS.ErrnoException;
        return Object.assign(new Error(`through the proxy in ${variable}: ${message || code}`), { code });
      },
    ),
  );
}

const optionsOf = (url: URL, proxyTunnel: boolean) => ({
  httpProxy: url.href,
  httpsProxy: url.href,
  proxyTunnel,
  // undici would send no user without a password, and would throw at a percent sign that encodes nothing.
  ...(url.username + url.password !== "" && { token: `Basic ${btoa(loginOf(url))}` }),
  // To a SOCKS proxy, undici would send both still percent-encoded.
  username: querystring.unescape(url.username),
  password: querystring.unescape(url.password),
});

/** A proxy to which every connection fails with `reason`, before its name is looked up. undici still applies NO_PROXY. */
const failingOptions = (undici: Undici, reason: string) => ({
  ...optionsOf(new URL("http://proxy.invalid"), true),
  clientFactory: (origin: URL) =>
    new undici.Pool(origin, { connect: (_, done) => done(Object.assign(new Error(reason), { code: "EPROXY" }), null) }),
});

/** Fails a request if `errorOf` returns an error for its response, and passes every error through `reword`. */
const checking =
  (
    errorOf: (status: number, headers: Dispatcher.ResponseData["headers"], origin: string) => Error | null,
    reword: (error: Error, origin: string) => Error,
  ): Interceptor =>
  (dispatch) =>
  (request, handler) => {
    const { origin } = new URL(String(request.origin));
    // After a 407, undici reports an error and then delivers the body all the same.
    let live: typeof handler | null = handler;
    return dispatch(request, {
      onRequestStart: (...start) => live?.onRequestStart?.(...start),
      onRequestUpgrade: (...upgrade) => live?.onRequestUpgrade?.(...upgrade),
      onResponseStart(controller, status, headers, text) {
        const error = status < 200 ? null : errorOf(status, headers, origin);
        if (error === null) live?.onResponseStart?.(controller, status, headers, text);
        else controller.abort(error);
      },
      onResponseData: (...data) => live?.onResponseData?.(...data),
      onResponseEnd: (...end) => live?.onResponseEnd?.(...end),
      onResponseError(controller, error) {
        const failed = live;
        live = null;
        failed?.onResponseError?.(controller, reword(error, origin));
      },
    });
  };
