/** A server does not start if its link would open another program. */
import { once } from "node:events";
import { createServer } from "node:net";
import { networkInterfaces } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "@/tools/harness/ports";
import { listen } from "./listen";

/** A container may lack IPv6. */
const LOOPBACK = Object.values(networkInterfaces())
  .flatMap((addresses = []) => addresses.map(({ address }) => address))
  .filter((address) => address === "::1" || address === "127.0.0.1");

test.each(LOOPBACK)("the server refuses a port for as long as another program listens on it at %s", async (address) => {
  const port = await freePort();
  const other = createServer().listen(port, address);
  onTestFinished(() => void other.close());
  await once(other, "listening");
  for (const hostname of ["localhost", "0.0.0.0", "::"])
    expect(await listen(hostname, port, "start")).toEqual({
      ok: false,
      error: expect.stringContaining(`${port} is already in use`),
    });

  await once(other.close(), "close");
  const listening = await listen("localhost", port, "start");
  if (listening.ok) listening.value.server.close();
  expect(listening).toMatchObject({ ok: true, value: { port } });
});

test("a server that listens on another name for loopback is reached by its address", async () => {
  // The only such name that every system has.
  const listening = await listen("LOCALHOST", 0, "devnet");
  if (listening.ok) listening.value.server.close();
  expect(listening).toMatchObject({ value: { origin: expect.stringMatching(/^http:\/\/(127\.0\.0\.1|\[::1\]):/) } });
});
