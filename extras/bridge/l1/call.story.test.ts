import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { encodeErrorResult, parseAbi } from "viem";
import { expect, onTestFinished, test } from "vitest";
import { checkL1, httpCall, isVerdict } from "./call";

const KEY = "0123456789abcdef";

async function serve(listener: RequestListener) {
  const server = createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { host, call: httpCall(`http://ada:p%40ss@${host}/v2/${KEY}`) };
}

test("the L1 client sends the user and password in its URL as basic authentication", async () => {
  const { call } = await serve(({ url, headers }, response) =>
    response.end(JSON.stringify({ result: [url, headers.authorization] })),
  );
  expect(await call("eth_chainId")).toEqual([`/v2/${KEY}`, `Basic ${btoa("ada:p@ss")}`]);
});

test.each([
  ["a JSON-RPC error", 200, `{"error":{"code":-1,"message":"bad key\\n${KEY}"}}`, "refused eth_chainId: bad key …"],
  ["HTTP 429", 429, "slow down", "limits the rate of requests (HTTP 429)."],
  ["HTTP 502", 502, "<html>", "answered eth_chainId with HTTP 502 and no JSON-RPC result."],
  ["deeply nested JSON", 200, "[".repeat(5_000), "did not answer eth_chainId: got JSON that is nested too deeply"],
  ["a redirect", 307, "", "did not answer eth_chainId: unexpected redirect"],
])("when an L1 call fails with %s, the error names the cause but not the API key", async (_, status, body, message) => {
  const { host, call } = await serve((_, response) => response.writeHead(status, { location: "/moved" }).end(body));
  await expect(call("eth_chainId")).rejects.toThrow(`${host} ${message}`);
});

test("when the L1 endpoint drops the connection, the error says so", async () => {
  const { host, call } = await serve(({ socket }) => socket.destroy());
  await expect(call("eth_chainId")).rejects.toThrow(`${host} did not answer eth_chainId: other side closed`);
});

test.each([`wss://example.org/${KEY}`, KEY])(
  "the non-HTTP endpoint URL %s is refused with an error that does not reveal the URL",
  (url) => {
    expect(() => httpCall(url)).toThrow(/^The endpoint's URL must start with http:\/\/ or https:\/\/\.$/);
  },
);

test("an L1 endpoint is refused if it serves the wrong chain ID or Ethereum's mainnet", async () => {
  await checkL1(async () => "0x384", 900);
  await expect(checkL1(async () => "0x5", 900)).rejects.toThrow("serves chain 5, but the table settles on chain 900");
  await expect(checkL1(async () => "0x1", 1)).rejects.toThrow("Ethereum's mainnet");
});

test.each([
  ["100%sure", "100%sure"],
  ["p%40ss€", "p@ss€"],
])(
  "the L1 client sends the URL's password %s, and redacts it from an error message that echoes it",
  async (written, meant) => {
    const { host } = await serve(({ headers: { authorization = "" } }, response) => {
      const message = `${authorization} is ${Buffer.from(authorization.slice(6), "base64")}`;
      response.end(JSON.stringify({ error: { message, data: message } }));
    });
    await expect(httpCall(`http://ada:${written}@${host}`)("eth_chainId")).rejects.toMatchObject({
      message: `${host} refused eth_chainId: … is ada:…`,
      data: expect.stringContaining(`ada:${meant}`),
    });
  },
);

const REASON = encodeErrorResult({ abi: parseAbi(["error Error(string)"]), args: ["old output"] });

test.each([
  [
    "a revert whose reason is in the error message, without repeating the reason",
    3,
    "execution reverted: old output",
    REASON,
    "",
    true,
  ],
  ["a revert that has no reason", 3, "execution reverted", "0x", "", true],
  [
    "a revert with the reason decoded from the error data",
    -32_000,
    "Execution reverted",
    REASON,
    " (old output)",
    true,
  ],
  [
    "a VM execution error as a revert, with its decoded reason",
    -32_015,
    "VM execution error.",
    `Reverted ${REASON}`,
    " (old output)",
    true,
  ],
  [
    "a VM execution error as a revert, with its plain-text reason",
    -32_015,
    "VM execution error.",
    "err: old output",
    " (err: old output)",
    true,
  ],
  [
    "a 'forbidden' error without the API key, and not as a revert",
    -32_000,
    "forbidden",
    `bad key ${KEY}`,
    " (bad key …)",
    false,
  ],
])("the L1 client reports %s", async (_, code, message, data, added, isRevert) => {
  const { host, call } = await serve((_, response) => response.end(JSON.stringify({ error: { code, message, data } })));
  await expect(call("eth_call")).rejects.toMatchObject({
    message: `${host} refused eth_call: ${message}${added}`,
    isRevert,
  });
});

test.each([
  ["the endpoint", 200, -32_005, "limit exceeded", false],
  ["the endpoint", 200, 429, "slow down", false],
  ["the endpoint", 429, -32_000, "slow down", false],
  ["the endpoint", 503, -32_603, "no backend", false],
  ["the endpoint", 200, -32_007, "request limit reached", false],
  ["the transaction", 200, -32_000, "exceeds block gas limit", true],
  ["the transaction", 400, -32_000, "replacement transaction underpriced", true],
  ["the transaction", 200, 3, "execution reverted: over quota", true],
])(
  "the L1 client blames %s for an HTTP %i response with the JSON-RPC error %i %j",
  async (_, status, code, message, expected) => {
    const { call } = await serve((_, response) =>
      response.writeHead(status).end(JSON.stringify({ error: { code, message } })),
    );
    expect(await call("eth_sendRawTransaction").catch(isVerdict)).toBe(expected);
  },
);
