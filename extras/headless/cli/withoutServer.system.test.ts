/** Real processes restart without the web server. e2e/chaos/withoutServer.spec.ts has the long version. */

import { expect, onTestFinished, test, vi } from "vitest";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { finalIds } from "@/tools/harness/peers";
import { createPeerProcesses } from "@/tools/harness/processTable";
import { openWorkspace } from "@/tools/harness/workspace";

const PATIENCE = { timeout: 60_000 };

test("killed validators reconnect without the server or --peer flags, and a new non-validator node joins through one of them", {
  timeout: 4 * PATIENCE.timeout,
}, async () => {
  const workspace = openWorkspace("without-server");
  const processes = createPeerProcesses(workspace);
  const server = await serveSignaling(`Basic ${btoa("ada:lemons")}`);
  onTestFinished(async () => {
    server.stop();
    await workspace.close();
  });
  const { code } = await server.room({ seats: 2, preset: "fast" });
  const link = `${server.url.replace("//", "//ada:lemons@")}/r/${code}`;
  const [ada, ben] = [processes.validator("ada", link), processes.validator("ben", link)];
  ada.say("before");
  await vi.waitFor(() => {
    expect(finalIds(ada)).toHaveLength(1);
    expect([ada.remembered().validators, ben.remembered().validators]).toEqual([1, 1]);
  }, PATIENCE);
  server.stop();
  await ben.end("SIGKILL");
  ada.say("without a quorum");
  await vi.waitFor(() => expect(ada.of("accepted")).toHaveLength(2), PATIENCE);
  await ada.end("SIGKILL");

  const [benAgain, adaAgain] = [processes.validator("ben", link), processes.validator("ada", link)];
  benAgain.say("after");
  const pinned = `${link}#${ada.of("sealed")[0]?.networkId}`;
  const observer = processes.validator("observer", pinned, "--watch", "--peer", ben.remembered().address);
  await vi.waitFor(() => {
    const accepted = [...ada.of("accepted"), ...benAgain.of("accepted")].map(({ id }) => id);
    expect(accepted).toHaveLength(3);
    expect(finalIds(observer).toSorted()).toEqual(accepted.toSorted());
    expect(observer.remembered().validators).toBe(2);
  }, PATIENCE);
  for (const each of [adaAgain, benAgain]) {
    expect(each.of("offline")).toHaveLength(1);
    expect(each.of("warning").filter((warning) => warning.code !== "unreachable")).toEqual([]);
    expect(each.of("warning").length).toBeLessThanOrEqual(1);
  }
});
