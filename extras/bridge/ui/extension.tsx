/** What the bridge adds to a table's page and to the tab's Ethereum node. Only a table with a Layer 1 loads the rest. */
import { ArrowLeftRight } from "lucide-react";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import type { PageBridge } from "@/extras/bridge/page/pageBridge";
import type { BridgeParts } from "@/extras/bridge/page/useBridge";
import type { BridgeOrder } from "@/extras/bridge/scenarios/bridgeSight";
import type { NodeAccount, NodeHost } from "@/extras/ethereum/page/node";
import type { ExtraViewId } from "@/lib/page/state/chain/tableAddress";
import type { PageExtension, PageParts } from "@/lib/page/state/extension";
import type { Stage } from "@/lib/page/state/lab/lab";

export interface BridgeExtension extends PageExtension {
  /** For the Ethereum extension of the same tab. */
  readonly extendNode: NonNullable<NodeHost["loadExtension"]>;
}

export function bridgeExtension(): BridgeExtension {
  /** The bridge of the page's present account. */
  let bridge: PageBridge | undefined;
  let show = (_parts: PageParts): void => {};
  let stopWatching = (): void => {};

  function onOpened(pageBridge: PageBridge, { store }: NodeAccount): void {
    bridge = pageBridge;
    const showWith = (settledFrom: number | undefined) => show(partsWith(pageBridge, settledFrom));
    showWith(store.getState().settledFrom);
    stopWatching();
    stopWatching = store.subscribe(({ settledFrom }, before) => {
      if (settledFrom !== before.settledFrom) showWith(settledFrom);
    });
  }

  return {
    open(tab) {
      show = tab.show;
      const stop = tab.session.store.subscribe(({ record }) => {
        if (record?.genesis.params.evm?.l1 === undefined) return;
        stop();
        show({ view });
      });
      return { stage: (own) => stageWithBridge(own, () => bridge), close: stop };
    },
    async extendNode({ params: { l1 } }) {
      const [{ whyRefused }, loaded] = await Promise.all([
        import("@/extras/bridge/format/unpayable"),
        l1 && import("@/extras/bridge/page/pageBridge"),
      ]);
      return l1 && loaded ? { ...loaded.extendNode(l1.chainId, onOpened), view: view.id, whyRefused } : { whyRefused };
    },
  };
}

const view = {
  id: "bridge" as ExtraViewId,
  label: "Bridge",
  key: "r",
  icon: ArrowLeftRight,
  view: later(() => import("./bridgeView").then((it) => it.BridgeView), <Loading what="the view" />, false),
};

const HANDING_OVER =
  "No seat can change until the bridge's former committee has signed its handover to the present validators.";

const partsWith = (pageBridge: PageBridge, settledFrom: number | undefined): BridgeParts => ({
  view,
  pageBridge,
  seatObstacle: (seatedFrom) => (settledFrom !== undefined && settledFrom < seatedFrom ? HANDING_OVER : null),
});

/** Lets the stories (scenarios/bridgeStories.ts) see the bridge, and give it orders. */
const stageWithBridge = (own: Stage, bridge: () => PageBridge | undefined): Stage => ({
  ...own,
  sight() {
    const sight = own.sight();
    return sight && { ...sight, extra: bridge()?.sight() };
  },
  async perform(act) {
    if (act.type !== "extra") return own.perform(act);
    await bridge()?.perform(act.order as BridgeOrder);
    return null;
  },
});
