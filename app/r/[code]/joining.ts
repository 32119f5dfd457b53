/**
 * The code that joins a table, and the list of its extensions. The views are imported from here, so that they download
 * while the tab joins, and so that the bundler omits from them what this module has loaded.
 */
import { bridgeExtension } from "@/extras/bridge/ui/extension";
import { devnetExtension } from "@/extras/devnet/page/extension";
import { ethereumExtension } from "@/extras/ethereum/ui/extension";
import { sandboxExtension } from "@/extras/sandbox/page/extension";
import { openTab } from "@/lib/page/state/opening/openTab";

export function openTable(page: Window & typeof globalThis, roomCode: string): ReturnType<typeof openTab> {
  const bridge = bridgeExtension();
  const ethereum = ethereumExtension({ spawn: spawnEthereum, loadExtension: bridge.extendNode });
  return openTab(page, roomCode, [ethereum, bridge, devnetExtension(page, roomCode), sandboxExtension]);
}

const spawnEthereum = (): Worker =>
  new Worker(new URL("./ethereumWorker.ts", import.meta.url), { type: "module", name: "ethereum" });

export const loadViews = () => import("./table");
