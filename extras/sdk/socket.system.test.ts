/** A change of network can leave a WebSocket open that carries nothing. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { encodePiece } from "@/lib/base/socketReads";
import { SILENT_MS, socketAt } from "./socket";

test("a socket stays open while pieces arrive, and is replaced when it has gone silent", async () => {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  await once(server, "listening");
  const page = new EventTarget();
  vi.stubGlobal("WebSocket", WebSocket);
  vi.stubGlobal("addEventListener", page.addEventListener.bind(page));
  vi.stubGlobal("removeEventListener", page.removeEventListener.bind(page));
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => {
    page.dispatchEvent(new Event("pagehide"));
    vi.useRealTimers();
    vi.unstubAllGlobals();
    server.close();
  });
  const socket = socketAt(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const read = () => socket.read({ path: "stream/blocks" }, new AbortController().signal);

  const stream = read();
  const [gateway] = await once(server, "connection");
  await once(gateway, "message");
  const ping = () => gateway.send(encodePiece({ id: 1, status: 200, bytes: Uint8Array.of(1) }));
  ping();
  const reader = (await stream).body?.getReader();
  for (let pings = 0; pings < 3; pings++) {
    expect((await reader?.read())?.value).toHaveLength(1);
    vi.advanceTimersByTime(SILENT_MS - 1);
    if (pings < 2) ping();
  }

  const failed = vi.fn();
  read().catch(failed);
  await once(gateway, "message");
  await vi.advanceTimersByTimeAsync(1);
  expect(failed).toHaveBeenCalledWith(expect.any(TypeError));
  const replaced = once(server, "connection");
  expect(await socket.connect()).toBe(true);
  await replaced;
});
