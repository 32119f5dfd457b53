/** Forwards a request to the gateway, with the client's address, and returns the response at the client's pace. */
import { type ClientRequest, type IncomingMessage, type ServerResponse, request as send } from "node:http";
import { CLIENT_HEADER, GATEWAY_DOWN, type GatewayDoor } from "./gatewayDoor";
import { answerRefusal } from "./refusals";

/** For one connection (RFC 9110 §7.6.1). */
const HOP_BY_HOP = ["connection", "keep-alive", "proxy-connection", "te", "trailer", "transfer-encoding", "upgrade"];

/** @param address the key of the client's address */
export function handOn(
  door: GatewayDoor | null,
  address: string,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const place = door?.place ?? null;
  if (place === null) return answerRefusal(request, response, GATEWAY_DOWN);
  const upstream = send({
    ...{ host: place.host, port: place.port, method: request.method ?? "GET", path: request.url ?? "/" },
    headers: { ...withoutHops(request.headers), [CLIENT_HEADER]: `${place.pass} ${address}` },
  });
  upstream.on("response", (answer) => {
    response.writeHead(answer.statusCode ?? 502, withoutHops(answer.headers));
    // Streams may have nothing to say for a while.
    response.flushHeaders();
    answer.pipe(response);
    answer.once("error", () => response.destroy());
  });
  // Once an answer comes, an error is about the rest of the request: the gateway refused it without reading all.
  upstream.on("error", () => answerRefusal(request, response, GATEWAY_DOWN));
  endTogether(upstream, response);
  request.pipe(upstream);
}

/** A client that leaves takes its request to the gateway with it. */
const endTogether = (upstream: ClientRequest, response: ServerResponse): void =>
  void response.once("close", () => upstream.destroy());

const withoutHops = <T extends IncomingMessage["headers"]>(headers: T): Partial<T> =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_BY_HOP.includes(name))) as Partial<T>;
