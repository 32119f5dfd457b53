/** Tables of the kinds that no server creates any more. A server of its own finds their lobby as an earlier release has stored it. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "@playwright/test";
import { ROOT } from "@/lib/cli/tools";
import { CALM } from "@/lib/playwright/tabs";
import { type Params, PRESETS } from "@/lib/protocol/chain/params";
import { serveBundle } from "@/tools/browser/served";
import { freePort } from "@/tools/harness/ports";
import { test as base, createNetwork, type Network } from "./actors";

const CODE = "ST0RED00";
const LOBBIES = join(ROOT, ".data", "lobbies");

/** The parameters decide the genesis version: 3 with `dedupWindow`, 2 with only `awayMs`, and otherwise 1. */
type OpenLobby = (seats: number, params: Partial<Params>) => Promise<{ network: Network; code: string }>;

export const test = base.extend<{ storedLobby: OpenLobby }>({
  async storedLobby({ context, workspace }, use) {
    const port = await freePort();
    const pathOf = (kind: string) => join(LOBBIES, `${port}-${CODE}${kind}.json`);
    const opened: { network: Network; stop(): Promise<void> }[] = [];
    await use(async (seats, params) => {
      const asked = { name: "Stored", seats, params: { ...PRESETS.fast, ...CALM, ...params } };
      const lobby = { version: 1, code: CODE, asked, starter: "0".repeat(32), attempt: 0, drafted: [] };
      mkdirSync(LOBBIES, { recursive: true });
      writeFileSync(pathOf(""), JSON.stringify(lobby));
      const { url, stop } = await serveBundle(port, {
        STUN_PORT: "0",
        GATEWAY_DATA: join(workspace.folder, "gateway"),
      });
      const network = createNetwork(context, url);
      opened.push({ network, stop });
      return { network, code: CODE };
    });
    const mishaps = opened.flatMap(({ network }) => network.mishaps);
    for (const { stop } of opened) await stop();
    for (const kind of ["", ".sealed"]) rmSync(pathOf(kind), { force: true });
    expect(mishaps, "errors in the tabs' consoles").toEqual([]);
  },
});
