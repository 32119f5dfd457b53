/** Runs functions in the only page of a WebKitGTK, over the WebSocket of its remote inspector. */
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import WebSocket from "ws";
import { createCalls } from "@/lib/base/calls";
import { JOIN_MS } from "@/lib/playwright/tab";

export interface InspectedPage {
  /** Arguments and results are JSON, and `undefined` becomes null. @throws Error also if the page navigates meanwhile */
  evaluate<Reply, Argument = null>(
    run: (argument: Argument) => Reply | Promise<Reply>,
    argument?: Argument,
  ): Promise<Reply>;
  /** Resolves to a PNG of the viewport. */
  screenshot(): Promise<Buffer>;
}

interface Evaluated {
  readonly result: { readonly objectId?: string; readonly value?: string; readonly description?: string };
  readonly wasThrown?: boolean;
}

export async function inspectPage(address: string): Promise<InspectedPage> {
  const ask = await connect(`ws://${address}${await pathOfPage(address)}`);
  async function run(method: string, params: object): Promise<Evaluated["result"]> {
    const { result, wasThrown } = (await ask(method, params)) as Evaluated;
    if (wasThrown) throw new Error(`in WebKit: ${result.description ?? result.value}`);
    return result;
  }
  const evaluate: InspectedPage["evaluate"] = async (inPage, argument) => {
    const call = `(async () => (${inPage})(${JSON.stringify(argument ?? null)}))()`;
    const expression = `${call}.then((reply) => JSON.stringify(reply ?? null), (fault) => Promise.reject(String(fault)))`;
    const { objectId } = await run("Runtime.evaluate", { expression });
    const { value } = await run("Runtime.awaitPromise", { promiseObjectId: objectId, returnByValue: true });
    return JSON.parse(value ?? "null");
  };
  return {
    evaluate,
    async screenshot() {
      const size = await evaluate(() => ({ width: innerWidth, height: innerHeight }));
      const shot = await ask("Page.snapshotRect", { x: 0, y: 0, ...size, coordinateSystem: "Viewport" });
      return Buffer.from((shot as { dataURL: string }).dataURL.replace(/^.*,/, ""), "base64");
    },
  };
}

const POLL_MS = 100;

/** The inspector's start page links to each page that it can inspect. */
async function pathOfPage(address: string): Promise<string> {
  for (const endMs = performance.now() + JOIN_MS; performance.now() < endMs; await setTimeout(POLL_MS)) {
    const list = await fetch(`http://${address}/`).then(
      (response) => response.text(),
      () => "",
    );
    const path = /\/socket\/\d+\/\d+\/WebPage/.exec(list)?.[0];
    if (path !== undefined) return path;
  }
  throw new Error(`WebKit has opened no page after ${JOIN_MS} ms`);
}

/** Commands go to a target, which is the page in one process. A navigation can move the page to another process. */
async function connect(url: string): Promise<(method: string, params: object) => Promise<unknown>> {
  const socket = new WebSocket(url);
  const waiting = createCalls<unknown>();
  let targetId: string | undefined;
  function take(text: string): void {
    const { id, result, error, method, params } = JSON.parse(text);
    if (error !== undefined) waiting.fail(Math.abs(id), new Error(`in WebKit: ${error.message}`));
    else if (id > 0) waiting.settle(id, result);
    else if (method === "Target.dispatchMessageFromTarget") take(params.message);
    else if (method === "Target.targetCreated" && params.targetInfo.type === "page")
      targetId ??= params.targetInfo.targetId;
    else if (method === "Target.didCommitProvisionalTarget") {
      targetId = params.newTargetId;
      waiting.failAll(new Error("The page has moved to another process"));
    }
  }
  socket.on("message", (data) => take(String(data)));
  socket.on("close", () => waiting.failAll(new Error("WebKit has ended")));
  while (targetId === undefined) await once(socket, "message");
  return (method, params) =>
    waiting.ask((id) => {
      if (socket.readyState !== WebSocket.OPEN) return waiting.fail(id, new Error("WebKit has ended"));
      // The envelope has its own response, which only matters if it is an error.
      const message = JSON.stringify({ id, method, params });
      socket.send(JSON.stringify({ id: -id, method: "Target.sendMessageToTarget", params: { targetId, message } }));
    });
}
