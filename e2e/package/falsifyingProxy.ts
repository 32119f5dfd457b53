/** A proxy before a gateway that changes every balance in the gateway's JSON-RPC responses. */
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { listenLocally } from "@/lib/network/testing/loopback";

export const FALSE_BALANCE = 0xbadn;

export async function openFalsifyingProxy(gateway: string) {
  const server = createServer((request, response) =>
    forward(gateway, request).then(
      ({ status, type, body }) => response.writeHead(status, { "content-type": type }).end(body),
      () => response.destroy(),
    ),
  );
  const port = await listenLocally(server);
  return {
    origin: `http://127.0.0.1:${port}`,
    close: () => server.close().closeAllConnections(),
  };
}

async function forward(gateway: string, request: IncomingMessage) {
  const asked = await text(request);
  const post = { method: "POST", headers: { "content-type": "application/json" }, body: asked };
  const response = await fetch(gateway + request.url, asked === "" ? {} : post);
  const field = asked.includes("eth_getBalance") ? /("result":"0x)\w+/g : /("balance":"0x)\w+/g;
  const body = (await response.text()).replace(field, (_, start) => start + FALSE_BALANCE.toString(16));
  return { status: response.status, type: response.headers.get("content-type") ?? "", body };
}
