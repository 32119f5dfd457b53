"use client";
/** The Bridge view: the stories, and below them the L1, the portal and the L2. */
import { useCallback } from "react";
import { Badge } from "@/components/ui/badge";
import { Scroller } from "@/components/ui/scroller";
import { LoadingOrUpdated } from "@/components/ui/updated";
import type { PageBridge } from "@/extras/bridge/page/pageBridge";
import { useBridge, usePageBridge } from "@/extras/bridge/page/useBridge";
import type { EthereumNode } from "@/extras/ethereum/page/node";
import { formatEther } from "@/extras/ethereum/page/selectors/etherText";
import { useEthereum } from "@/extras/ethereum/page/useEthereum";
import { useNodeState, useWallet } from "@/extras/ethereum/page/wallet/useWallet";
import type { StoredAccount } from "@/extras/ethereum/page/wallet/wallet";
import { AccountsCard } from "@/extras/ethereum/ui/accountsCard";
import { Refusal } from "@/extras/ethereum/ui/card";
import { ONCE, useRead } from "@/extras/ethereum/ui/explorer/useRead";
import { L1Card, L2Card } from "./chainCards";
import { Exits } from "./exits";
import { DIGITS } from "./parts";
import { PortalCard } from "./portalCard";
import { Stories } from "./stories";

export function BridgeView() {
  const [node, bridge] = [useEthereum(), usePageBridge()];
  return node && bridge ? <Loaded node={node} bridge={bridge} /> : <LoadingOrUpdated what="the bridge" />;
}

function Loaded({ node, bridge }: { readonly node: EthereumNode; readonly bridge: PageBridge }) {
  const { reading, error, relayerError } = useBridge(bridge);
  const wallet = useWallet(node.wallet);
  const { detail } = useNodeState(node);
  return (
    <Scroller label="Bridge" className="@container relative min-h-0 flex-1 overflow-y-auto p-4">
      <div className="group/bridge mx-auto flex max-w-6xl flex-col gap-4">
        {reading?.isFrozen && <Exits bridge={bridge} reading={reading} />}
        <header>
          <div className="flex items-baseline justify-between gap-3">
            <h2 className="text-xl">Bridge to a Layer 1</h2>
            {reading && (
              <Badge role="status" tone={reading.isFrozen ? "frozen" : "final"}>
                {reading.isFrozen ? "Frozen" : "Open"}
              </Badge>
            )}
          </div>
          <p className="mt-1 text-muted text-sm">
            This is a committee bridge for test networks: a quorum of the seats can take all funds.
            {!bridge.isPractice &&
              " An operator relays the outputs. The page only reads this L1, so use your own tools to send to it."}
          </p>
        </header>
        <Refusal text={detail ?? error ?? relayerError} />
        {bridge.isPractice && <Stories />}
        {reading === null ? (
          <p role="status" className="rounded-lg border border-line border-dashed p-8 text-center text-muted text-sm">
            {error === null
              ? "Waiting for the portal. The seats first form a committee, and then a relayer deploys the portal."
              : "This tab could not read the portal."}
          </p>
        ) : (
          <div className="grid @3xl:grid-cols-[1fr_1.3fr_1fr] @xl:grid-cols-2 grid-cols-1 gap-3">
            <L1Card bridge={bridge} reading={reading} />
            <PortalCard bridge={bridge} reading={reading} />
            <L2Card bridge={bridge} reading={reading} />
          </div>
        )}
        <AccountsCard
          node={node}
          state={wallet}
          onL1={(account) =>
            account.address === reading?.account ? (
              describeL1(reading.l1Balance)
            ) : (
              <L1Balance bridge={bridge} account={account} />
            )
          }
        />
      </div>
    </Scroller>
  );
}

const describeL1 = (wei: bigint): string => `${formatEther(wei, DIGITS)} on the L1`;

/** Reads once, because the server limits a browser's requests, and every tab lists every account. */
function L1Balance({ bridge, account: { address } }: { readonly bridge: PageBridge; readonly account: StoredAccount }) {
  const balance = useRead(
    useCallback(() => bridge.balanceOnL1(address), [bridge, address]),
    ONCE,
  );
  return balance.type === "read" ? describeL1(balance.value) : "… on the L1";
}
