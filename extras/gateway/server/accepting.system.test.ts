import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { expect, test } from "vitest";
import { afterAccepting } from "./server";

test("tasks scheduled while the server accepts a connection run afterwards in order, and other tasks run immediately", async () => {
  const server = createServer((socket) => socket.destroy());
  const inTurn = afterAccepting(server);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const ran: string[] = [];
  inTurn(() => ran.push("idle"));
  connect((server.address() as AddressInfo).port, "127.0.0.1").on("error", () => undefined);
  await once(server, "connection");
  server.close();
  for (const name of ["first", "second"]) inTurn(() => ran.push(name));
  expect(ran).toEqual(["idle"]);
  await expect.poll(() => ran).toEqual(["idle", "first", "second"]);
  inTurn(() => ran.push("idle again"));
  expect(ran.at(-1)).toBe("idle again");
});
