/** What a table's Ethereum chain adds to its page. Every table's page loads this file, and only such a table loads the rest. */
import { Gem } from "lucide-react";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { beginsLikeArtifact, offerArtifact } from "@/extras/ethereum/page/artifactFile";
import { ETHEREUM_VIEW, explorerPaths, pageParameter } from "@/extras/ethereum/page/explorer/explorerPage";
import { watchForEthereum } from "@/extras/ethereum/page/lazyNode";
import type { EthereumNode, NodeHost } from "@/extras/ethereum/page/node";
import type { EthereumParts } from "@/extras/ethereum/page/useEthereum";
import type { FoundPage, PageExtension, PageParts } from "@/lib/page/state/extension";

export const ethereumExtension = (host: NodeHost): PageExtension => ({
  paths: explorerPaths,
  open(tab) {
    const { store } = tab.session;
    const node = watchForEthereum(tab, host);
    // A tab that rejoins has no genesis for a moment, but keeps its node and its view.
    let stop = store.subscribe(({ record, roomCode }) => {
      const evm = record?.genesis.params.evm;
      if (evm === undefined) return;
      stop();
      tab.show(WITHOUT_NODE);
      stop = node.store.subscribe((loaded) => loaded && tab.show(partsWith(loaded, evm.namespace, roomCode)));
    });
    function close(): void {
      stop();
      node.close();
    }
    return { ethereum: node, close };
  },
});

const loadView = () => import("./ethereumView").then((it) => it.EthereumView);
const View = later(loadView, <Loading what="the view" />, false);
const BlockPanel = later(() => import("./explorer/derivedBlocks").then((it) => it.DerivedBlocks), null, false);
const Line = later(() => import("./explorer/orderedLine").then((it) => it.OrderedLine), null, false);

const WITHOUT_NODE: PageParts = {
  view: { id: ETHEREUM_VIEW, label: "Ethereum", key: "x", icon: Gem, view: View, preload: loadView },
  takeFile(file, start) {
    const isArtifact = beginsLikeArtifact(start);
    if (isArtifact) offerArtifact(file);
    return isArtifact;
  },
};

const partsWith = (ethereumNode: EthereumNode, namespace: number, roomCode: string): EthereumParts => ({
  ...WITHOUT_NODE,
  ethereumNode,
  BlockPanel,
  transactions: { namespace, Line },
  // The Ethereum view says why a node has failed. The table's chain is still searched.
  search: (text) => search(ethereumNode, text, roomCode).catch(() => null),
});

async function search({ provider }: EthereumNode, text: string, roomCode: string): Promise<FoundPage | null> {
  const { findInEthereum } = await import("@/extras/ethereum/page/explorer/search");
  const found = await findInEthereum(provider, text, roomCode);
  return found && { type: "page", view: ETHEREUM_VIEW, page: pageParameter(found.page), line: found.line };
}
