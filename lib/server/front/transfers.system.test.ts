import { createServer, type ServerResponse } from "node:http";
import { expect, test } from "vitest";
import { listenLocally } from "@/lib/network/testing/loopback";
import { createTransfers } from "./transfers";

test("an IP address downloads at most 32 shared event logs at once, and another address does not wait", async () => {
  const transfers = createTransfers();
  const sending: ServerResponse[] = [];
  let arrived = 0;
  const server = createServer(async (request, response) => {
    arrived++;
    if (await transfers.reserveMoment(request.url ?? "", request, response)) sending.push(response);
  });
  const port = await listenLocally(server);
  const ask = (address: string) => fetch(`http://127.0.0.1:${port}/${address}`);
  const expectCounts = (...counts: number[]) =>
    expect.poll(() => [arrived, sending.length], { timeout: 15_000 }).toEqual(counts);
  const responses = Array.from({ length: 33 }, () => ask("ada"));
  await expectCounts(33, 32);
  responses.push(ask("ben"));
  await expectCounts(34, 33);
  expect(sending.at(-1)?.req.url).toBe("/ben");
  sending[0]?.end();
  await expectCounts(34, 34);
  for (const response of sending.slice(1)) response.end();
  await Promise.all(responses);
  server.closeAllConnections();
  server.close();
});
