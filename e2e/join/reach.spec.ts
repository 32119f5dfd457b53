/** Links through the server while that server restarts, or does not relay. */
import { expect, test } from "@playwright/test";
import { type Actor, createNetwork, expectFinal, expectOnline, expectSameOrder, JOIN_MS } from "@/e2e/helpers/actors";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";
import { expectRelayed, withoutUdp } from "@/e2e/helpers/walls";
import { QUIET_ENV, ROOT, toolEntry } from "@/lib/cli/tools";
import { serveBundle } from "@/tools/browser/served";
import { freePort } from "@/tools/harness/ports";
import { responds, startProcess } from "@/tools/harness/process";

test("validators that connect through the server's relay reconnect after a server crash, and lose no transaction", async ({
  context,
}) => {
  let server = await serveBundle(undefined, { STUN_PORT: "0" });
  try {
    await withoutUdp(context);
    const actors = await createNetwork(context, server.url).open(3);
    const [ada] = actors as [Actor];
    const before = await ada.submit("before");
    await expectFinal(ada, before.id);

    await server.kill();
    await expectOnline(actors, false);
    await expect(ada.page.getByText(/the server is down and there is no direct link/)).toBeVisible();
    const meanwhile = await Promise.all(actors.map((actor) => actor.submit(`meanwhile, by ${actor.name}`)));
    server = await serveBundle(Number(new URL(server.url).port), { STUN_PORT: "0" });

    await expectSameOrder(
      actors,
      [before, ...meanwhile].map(({ id }) => id),
    );
    for (const actor of actors) await expectRelayed(actor, 2);
    await expectOneVotePerSlot(actors);
  } finally {
    await server.stop();
  }
});

test("with RELAY=0 and no direct path between two tabs, the lobby says that the relay is off", async ({ context }) => {
  const server = await serveBundle(undefined, { STUN_PORT: "0", RELAY: "0" });
  try {
    await withoutUdp(context);
    const network = createNetwork(context, server.url);
    const code = await network.room({ seats: 2 });
    for (const { page } of [await network.tab(code, "?new"), await network.tab(code, "?new")])
      await expect(page.getByRole("main").getByRole("alert")).toContainText(
        /no connection with .* turned the relay off/,
        {
          timeout: JOIN_MS,
        },
      );
  } finally {
    await server.stop();
  }
});

test("under Next's own server, tabs without a direct path say that the server has no relay", async ({ context }) => {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const args = [toolEntry("next"), "start", "--hostname=127.0.0.1", `--port=${port}`];
  const server = startProcess(process.execPath, args, { cwd: ROOT, env: QUIET_ENV, stdout: "ignore" });
  try {
    await server.until("the server's first response", () => responds(`${url}/api/health`), JOIN_MS);
    await withoutUdp(context);
    const network = createNetwork(context, url);
    const code = await network.room({ seats: 2 });
    for (const { page } of [await network.tab(code, "?new"), await network.tab(code, "?new")])
      await expect(page.getByRole("main").getByRole("alert")).toContainText("has no relay", { timeout: JOIN_MS });
  } finally {
    await server.end("SIGKILL");
  }
});
