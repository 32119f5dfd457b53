"use client";
import { LogOut, Play as PlayIcon } from "lucide-react";
/** The Bridge view: the stories, and below them the L1, the portal and the L2. */
import { useCallback } from "react";
import { Expectations, Narration, Outcome } from "@/components/live/scenario/playPanel";
import { Badge } from "@/components/ui/badge";
import { Button } from "@/components/ui/button";
import { Scroller } from "@/components/ui/scroller";
import { LoadingOrUpdated } from "@/components/ui/updated";
import type { PageBridge } from "@/extras/bridge/page/pageBridge";
import { useBridge, usePageBridge } from "@/extras/bridge/page/useBridge";
import { BRIDGE_STORIES } from "@/extras/bridge/scenarios/bridgeStories";
import type { EthereumNode } from "@/extras/ethereum/page/node";
import { formatEther } from "@/extras/ethereum/page/selectors/etherText";
import { useEthereum } from "@/extras/ethereum/page/useEthereum";
import { useNodeState, useWallet } from "@/extras/ethereum/page/wallet/useWallet";
import type { StoredAccount } from "@/extras/ethereum/page/wallet/wallet";
import { AccountsCard } from "@/extras/ethereum/ui/accountsCard";
import { EndedNotice, Refusal } from "@/extras/ethereum/ui/card";
import { ONCE, useRead } from "@/extras/ethereum/ui/explorer/useRead";
import { useLab, useTab } from "@/lib/page/state/useTab";
import type { Play } from "@/lib/scenarios/play";
import { L1Card, L2Card } from "./chainCards";
import { type CardProps, DIGITS, OrderButton } from "./parts";
import { PortalCard } from "./portalCard";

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

/** On a phone, the button that freezes the portal is a screen further down. */
const reveal = (notice: HTMLElement | null): void => void notice?.scrollIntoView({ block: "nearest" });

const LACKS_STATE =
  " This tab cannot read that output's state. If no gateway has it, start one from a validator's copy, which the command roundtable snapshot copy makes.";

/** The notice of a frozen portal, with every way in which the account gets its ether out. */
function Exits({ bridge, reading: { escapable, refundable, withdrawals } }: CardProps) {
  const mayClaim = withdrawals.some(({ stage }) => stage === "settled");
  const isOwed = escapable !== 0n || refundable > 0n || mayClaim;
  const next = bridge.isPractice ? "" : " Escape with the SDK's escapeBalance and refundDeposits.";
  const lacking = escapable === null ? LACKS_STATE : "";
  const text = `The portal pays the L2 balances of its last output, and returns later deposits.${isOwed ? next : " It owes this account nothing more."}${lacking}`;
  return (
    <div ref={reveal} className="scroll-mt-4">
      <EndedNotice text={text}>
        {bridge.isPractice && escapable !== 0n && (
          <OrderButton bridge={bridge} type="escape" variant="primary">
            <LogOut /> Escape{escapable !== null && ` with ${formatEther(escapable, DIGITS)}`}
          </OrderButton>
        )}
        {bridge.isPractice && refundable > 0n && (
          <OrderButton bridge={bridge} type="refund">
            Refund {formatEther(refundable, DIGITS)}
          </OrderButton>
        )}
        {bridge.isPractice && mayClaim && (
          <OrderButton bridge={bridge} type="claim">
            Claim on the L1
          </OrderButton>
        )}
      </EndedNotice>
    </div>
  );
}

/** The bridge's four stories, or the one that is playing. The lab plays them. */
function Stories() {
  const play = useLab((state) => state.play);
  const isStory = play !== null && BRIDGE_STORIES.some(({ id }) => id === play.scenario.id);
  return (
    <div tabIndex={-1} className="outline-none">
      {isStory ? <Playing play={play} /> : <Choice />}
    </div>
  );
}

function Choice() {
  const { lab } = useTab();
  return (
    <ol aria-label="Stories" className="grid @3xl:grid-cols-4 grid-cols-2 gap-3">
      {BRIDGE_STORIES.map((story) => {
        const missing = lab.unmet(story);
        return (
          <li key={story.id} className="flex">
            <button
              type="button"
              aria-disabled={missing !== null}
              onClick={() => missing === null && lab.run(story)}
              className="group flex w-full flex-col gap-1 rounded-lg border border-line bg-raised p-3 text-left transition-colors hover:border-edge aria-disabled:cursor-default aria-disabled:border-line aria-disabled:bg-page"
            >
              <span className="flex items-center gap-1.5 font-medium group-aria-disabled:text-muted">
                <PlayIcon aria-hidden className="size-3.5 shrink-0" />
                <span className="sr-only">Play: </span>
                {story.title}
              </span>
              <span className="text-muted text-xs">{missing ?? story.sees}</span>
            </button>
          </li>
        );
      })}
    </ol>
  );
}

function Playing({ play }: { readonly play: Play }) {
  const { lab } = useTab();
  const { scenario, state, why } = play;
  return (
    <section aria-label={scenario.title} data-state={state} className="flex flex-col gap-2">
      <header className="flex items-center gap-3">
        <h3 className="font-semibold text-lg">{scenario.title}</h3>
        <Outcome state={state} />
        <Button className="ml-auto" size="sm" variant={state === "running" ? "ghost" : "secondary"} onClick={lab.clear}>
          {state === "running" ? "Stop" : "All stories"}
        </Button>
      </header>
      <div className="grid @3xl:grid-cols-2 grid-cols-1 gap-3">
        <Narration play={play} />
        <Expectations play={play} />
      </div>
      {why !== null && <p className="break-words text-fail text-sm">{why}</p>}
    </section>
  );
}
