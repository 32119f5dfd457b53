/** `npm run dev`. It is among the slow tests because Next.js compiles each page on its first request. */
import { expect } from "@playwright/test";
import { type Actor, createNetwork, expectSameOrder, JOIN_MS, test } from "@/e2e/helpers/actors";
import { expectRelayed, withoutUdp } from "@/e2e/helpers/walls";
import { programArgs, ROOT } from "@/lib/cli/tools";
import { freePort } from "@/tools/harness/ports";
import { responds } from "@/tools/harness/process";

test("the development server serves the signaling API, the relay, /api/v1 and hot reloading, and stops", async ({
  context,
  workspace,
}) => {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const args = [...programArgs("tools/commands/dev.ts"), "--hostname=127.0.0.1", `--port=${port}`];
  const env = { STUN_PORT: "0", GATEWAY_PORT: "0", GATEWAY_DATA: workspace.folder };
  const server = workspace.start(process.execPath, args, { cwd: ROOT, env, stdout: "ignore" });
  await server.until("the start page", () => responds(url), JOIN_MS);
  const page = await context.newPage();
  const hotReload = page.waitForEvent("websocket").then((socket) => socket.waitForEvent("framereceived"));
  await Promise.all([hotReload, page.goto(url)]);
  await page.close();

  await withoutUdp(context);
  const actors = await createNetwork(context, url).open(4, { api: true });
  const [ada] = actors as [Actor];
  const { id } = await ada.submit("in development");
  await expectSameOrder(actors, [id]);
  // Three tabs and the gateway's observer.
  await expectRelayed(ada, 4);
  const block = `${url}/api/v1/tables/${(await ada.status()).room}/blocks/1`;
  await server.until("the gateway's first block", () => responds(block), JOIN_MS);

  expect(await server.end("SIGTERM")).toBe(0);
});
