/** When the gateway must not return or serve a lent connection. extras/gateway/cli/loans.system.test.ts has the usual cases. */
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect, createServer as createTcpServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { createBorrower } from "./borrower";

async function lend() {
  const server = createServer((request, response) => passesBack(request, response) || response.end());
  const { borrow, passesBack } = createBorrower(server);
  const report = vi.fn();
  const web = createTcpServer((socket) =>
    borrow(socket, { report, forward: (_request, response) => response.end(), forwardHandshake: vi.fn() }),
  );
  await Promise.all([server, web].map((each) => once(each.listen(0, "127.0.0.1"), "listening")));
  const client = connect((web.address() as AddressInfo).port, "127.0.0.1");
  await once(web, "connection");
  onTestFinished(() => {
    client.destroy();
    for (const each of [server, web]) each.close();
  });
  /** Resolves to the status line of the response, or to "closed". */
  const ask = (bytes: string) =>
    new Promise((resolve) => {
      client.once("data", (data) => resolve(String(data).split("\r")[0])).write(bytes);
      client.once("close", () => resolve("closed")).on("error", () => undefined);
    });
  return { server, report, ask };
}

test("on a socket handed over by the web server, a header without a space after its colon does not break later, fragmented requests", async () => {
  const { ask } = await lend();
  const page = "GET / HTTP/1.1\r\nhost: a\r\n\r\n";
  for (const bytes of [page.replace(": ", ":"), page + page[0], page.slice(1)])
    expect(await ask(bytes)).toBe("HTTP/1.1 200 OK");
});

test("a gateway that is shutting down closes a socket handed over by the web server instead of serving it", async () => {
  const { server, report, ask } = await lend();
  server.close().closeAllConnections();
  expect(await ask("GET /api/v1/health HTTP/1.1\r\nhost: a\r\n\r\n")).toBe("closed");
  await vi.waitFor(() => expect(report).toHaveBeenLastCalledWith("closed"));
});
