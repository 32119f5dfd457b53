"use client";
/** The state of this tab's node, and whether the others have computed the same state. */
import { ExternalLink, LogOut } from "lucide-react";
import { Hash } from "@/components/glyphs/hash";
import { Row, Rows } from "@/components/inspect/rows";
import { useViewId } from "@/components/navigation/address";
import { Badge } from "@/components/ui/badge";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import type { EthereumNode, EthereumPeer, EthereumState } from "@/extras/ethereum/page/node";
import {
  certifiedSummary,
  describeDiffering,
  describeSnapshot,
  type Signers,
} from "@/extras/ethereum/page/selectors/certifiedText";
import { rootSummary } from "@/extras/ethereum/page/selectors/rootText";
import { useNodeState } from "@/extras/ethereum/page/wallet/useWallet";
import { identityOf, inviteUrl } from "@/lib/page/state/joining/invite";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { Card, EndedNotice } from "./card";
import { BlockLink } from "./explorer/links";

const STATUSES = {
  starting: { tone: "wait", text: "Starting" },
  syncing: { tone: "warn", text: "Syncing" },
  live: { tone: "final", text: "Live" },
  failed: { tone: "fail", text: "Failed" },
  ended: { tone: "frozen", text: "Ended" },
} as const;

const VERDICTS = {
  equal: { tone: "final", text: "equal" },
  different: { tone: "fail", text: "different" },
  ahead: { tone: "plain", text: "ahead of this tab" },
} as const;

const SUMMARY_COLORS = {
  alone: "text-muted",
  comparing: "text-muted",
  equal: "font-semibold",
  different: "font-semibold text-fail",
} as const;

const ALARM = "mt-3 rounded-md border border-fail/40 bg-fail/8 p-3 text-sm";

export function NodeLine({ node }: { readonly node: EthereumNode }) {
  const table = useTabState(({ view }) => view.table);
  const [, go] = useViewId();
  return <StateLine {...useNodeState(node)} table={table} onEscape={() => node.bridgeView && go(node.bridgeView)} />;
}

interface LineProps extends EthereumState {
  readonly table: Signers | null;
  readonly onEscape?: () => void;
}

export function StateLine({ hasCertificates, table, onEscape, ...state }: LineProps) {
  const { status, detail, head, peers, snapshot, divergedAt, hasEnded } = state;
  const badge = STATUSES[hasEnded && status === "live" ? "ended" : status];
  const { verdict, text } = hasCertificates ? certifiedSummary(state) : rootSummary(peers);
  const differing = table && describeDiffering(table, state.differing);
  return (
    <div>
      {hasEnded && (
        <div className="mb-4">
          <EndedNotice text="The balances below no longer count. The portal pays those of its last output.">
            <Button variant="primary" onClick={onEscape}>
              <LogOut /> Escape to the Layer 1
            </Button>
          </EndedNotice>
        </div>
      )}
      <div className="flex items-baseline justify-between gap-3">
        <h2 className="text-xl">
          {head === null ? (
            "Ethereum chain"
          ) : (
            <>
              {`Ethereum block ${head.number} · `}
              <span className={SUMMARY_COLORS[verdict]}>{text}</span>
            </>
          )}
        </h2>
        <Badge role="status" tone={badge.tone}>
          {badge.text}
        </Badge>
      </div>
      {status === "failed" ? (
        <p role="alert" className={ALARM}>
          {detail ?? "This tab's Ethereum node has stopped. Reload the page to restart it."}
        </p>
      ) : (
        <p className="mt-1 text-muted text-sm">
          {(snapshot && describeSnapshot(snapshot)) ??
            detail ??
            "The table orders the transactions, and every tab executes them itself. The ether has no value."}
        </p>
      )}
      {differing && (
        <p role="alert" className={ALARM}>
          <b className="font-medium">{differing.fact}</b> {differing.meaning}
        </p>
      )}
      {divergedAt !== null && (
        <p role="alert" className={ALARM}>
          <b className="font-medium">{`This tab's state differed from the certified state at table block #${divergedAt}.`}</b>{" "}
          {status === "live"
            ? "The tab has loaded the certified state since."
            : "The tab signs no states until it has loaded the certified one."}{" "}
          Balances that it showed earlier may have been wrong.
        </p>
      )}
      {verdict === "different" && (
        <p role="alert" className={ALARM}>
          <b className="font-medium">The tabs disagree about the state of the chain.</b> All tabs execute the same
          blocks, so one tab has a fault or reports a false root. Do not rely on these balances until you know which tab
          is wrong.
        </p>
      )}
    </div>
  );
}

export function NodeCard({ node }: { readonly node: EthereumNode }) {
  const { head, peers, durable } = useNodeState(node);
  return (
    <Card title="State roots">
      {head === null ? (
        <p className="text-muted text-sm">This tab has not opened the chain yet.</p>
      ) : (
        <>
          <Rows>
            <HeadRow number={head.number} durable={durable} />
            <Row name="This tab's root">
              <Hash hash={head.stateRoot.slice(2)} whole className="text-xs" />
            </Row>
          </Rows>
          {peers.length > 0 && (
            <ul aria-label="Other tabs" className="-mt-3 divide-y divide-line border-line border-t text-sm">
              {peers.map((peer) => (
                <Peer key={peer.session} peer={peer} />
              ))}
            </ul>
          )}
        </>
      )}
      <AnotherTab hasHint={peers.length === 0} />
    </Card>
  );
}

export const HeadRow = ({ number, durable }: { readonly number: number; readonly durable: boolean }) => (
  <Row name="Head">
    <BlockLink number={number} />
    <span className="text-muted">{durable ? " · stored in this browser" : " · in memory, rebuilt after a reload"}</span>
  </Row>
);

const Peer = ({ peer: { name, seat, number, stateRoot, verdict } }: { readonly peer: EthereumPeer }) => (
  <li className={cn("flex min-h-9 flex-wrap items-center gap-x-3 py-1", verdict === "different" && "text-fail")}>
    <span className="w-28 truncate">{name || (seat === null ? "An observer" : `Seat ${seat}`)}</span>
    <Hash hash={stateRoot.slice(2)} className="text-xs" />
    <span className="flex-1 whitespace-nowrap text-muted text-xs">{`at #${number}`}</span>
    <Badge tone={VERDICTS[verdict].tone}>{VERDICTS[verdict].text}</Badge>
  </li>
);

export function AnotherTab({ hasHint }: { readonly hasHint: boolean }) {
  const { roomCode } = useTab();
  const identity = useTabState(identityOf);
  return (
    <div className="mt-auto flex flex-wrap items-center gap-x-3 gap-y-2">
      <Button asChild size="sm">
        <a href={`${inviteUrl("", roomCode, null, "watch")}&v=ethereum#${identity}`} target="_blank" rel="noreferrer">
          <ExternalLink /> Open another tab
        </a>
      </Button>
      {hasHint && <p className="text-faint text-xs">It gets its own node and its own account.</p>}
    </div>
  );
}
