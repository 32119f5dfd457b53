/** P26: two running processes with one key. Real sessions, folders and TCP. */
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { parseAddress } from "@/extras/headless/addresses";
import { type HeadlessEvent, report } from "@/extras/headless/events";
import { type Headless, openHeadless } from "@/extras/headless/headless";
import { generateKeyPair } from "@/extras/headless/keys/keyFile";
import { pinnedTable } from "@/extras/headless/testing/pinnedTable";
import { assert } from "@/lib/base/assert";
import { testFolder } from "@/lib/base/files/testing/folders";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";

const PATIENCE = { timeout: 60_000 };

test.each(["up", "down"])(
  "a second process that cannot vote returns the links while the server is %s",
  async (state) => {
    const home = testFolder();
    const server = await serveSignaling();
    const running: Headless[] = [];
    onTestFinished(async () => {
      await Promise.all(running.map(({ close }) => close()));
      server.stop();
    });
    const keys = { ada: generateKeyPair(), ben: generateKeyPair() };
    const table = await pinnedTable(keys);
    async function start(name: keyof typeof keys, folder: string, peer?: Headless) {
      const addresses = { isTcpOnly: true, peers: [parseAddress(peer?.address ?? "") ?? []].flat() };
      const own = { name, identity: keys[name], folder: join(home, folder), addresses };
      const opened = await openHeadless({ ...table, ...own, origin: server.url, watch: false });
      assert(opened.ok, "the folder opens");
      running.push(opened.value);
      const told: HeadlessEvent[] = [];
      report(opened.value.session, (event) => told.push(event));
      void opened.value.session.start();
      return { ...opened.value, told };
    }
    const [ada, ben] = [await start("ada", "ada"), await start("ben", "ben")];
    await vi.waitFor(() => expect(ada.api.view().tip.height).toBeGreaterThan(0), PATIENCE);
    if (state === "down") server.stop();

    const copy = await start("ada", "copy", ben);
    await vi.waitFor(() => expect(copy.api.view().mode).toMatchObject({ type: "observing" }), PATIENCE);
    const warning = { event: "warning", code: "replaced", detail: expect.stringContaining("another process") };
    await vi.waitFor(() => expect(ada.told).toContainEqual(warning), PATIENCE);
    // Each block needs Ada's vote, and the copy keeps following as an observer.
    const { height } = ben.api.view().tip;
    await vi.waitFor(() => expect(copy.api.view().tip.height).toBeGreaterThan(height + 2), PATIENCE);
  },
);
