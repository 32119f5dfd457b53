"use client";

/** The page of one block: its content, its rounds, its certificate, and its verification in this tab. */

import { type ReactNode, useEffect, useState } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { Hash } from "@/components/glyphs/hash";
import type { BlockBook } from "@/components/inspect/blockBook";
import { BlockDetails } from "@/components/inspect/blockDetails";
import { AmendmentLines } from "@/components/inspect/content";
import { DrawText } from "@/components/inspect/drawText";
import { Missing } from "@/components/inspect/missing";
import { LISTED_MAX, OrderList } from "@/components/inspect/orderList";
import { Row, Rows, Section } from "@/components/inspect/rows";
import { type BlockFacts, factsOf } from "@/components/inspect/selectors/blockFacts";
import { useBlock } from "@/components/inspect/useBlock";
import { cn } from "@/components/ui/cn";
import { CopyButton } from "@/components/ui/copyButton";
import { Moment } from "@/components/ui/moment";
import { Scroller } from "@/components/ui/scroller";
import { Skeleton } from "@/components/ui/skeleton";
import { Tabs } from "@/components/ui/tabs";
import { countOf } from "@/lib/base/format";
import { amendedBy } from "@/lib/page/selectors/amendmentText";
import { describePrunedBlock } from "@/lib/page/selectors/pruned";
import { useParts, useTab, useView, useWholeView } from "@/lib/page/state/useTab";
import { roundInEra } from "@/lib/protocol/chain/era";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { describeAbsentBlock } from "@/lib/trace/selectors/catchUp";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import type { TableView } from "@/lib/trace/trace";
import { BlockRounds } from "./blockRounds";
import { GrowthPanel } from "./growthPanel";
import { Namespaces } from "./namespaces";
import { PlaceLink } from "./placeLink";
import { Raw } from "./raw";
import { Transactions } from "./transactions";
import { VerifyPanel } from "./verifyPanel";

export interface BlockPageProps {
  readonly book: BlockBook;
  readonly height: number;
  readonly onTransaction: (id: BlockDetail["txIds"][number]) => void;
}

export const BlockPage = (props: BlockPageProps) =>
  useTab().replay === undefined ? <StoredBlock {...props} /> : <RecordedBlock height={props.height} />;

/** A recording has no store, but its views have a summary of each recent block. */
function RecordedBlock({ height }: { readonly height: number }) {
  return (
    <Scroller label={`Block ${height}`} className="min-h-0 flex-1 overflow-y-auto p-4">
      <h2 className="mb-4 font-semibold text-xl">{`Block #${height}`}</h2>
      <div className="max-w-xl">
        <BlockDetails height={height} />
      </div>
    </Scroller>
  );
}

function StoredBlock({ book, height, onTransaction }: BlockPageProps) {
  const absence = useView((view) =>
    height > view.tip.height ? describeAbsentBlock(view, height) : describePrunedBlock(view, height),
  );
  const asked = useBlock(book, height, absence === null);
  const table = useView((view) => asOf(view, height).table);
  if (absence !== null)
    return (
      <div className="p-4">
        <Missing>{absence}</Missing>
      </div>
    );
  if (asked.type === "loading" || table === null) return <Loading />;
  if (asked.type === "absent" || asked.type === "failed")
    return (
      <div className="p-4">
        <Missing>
          {asked.type === "absent"
            ? `Your validator does not have block ${height}.`
            : `Your validator cannot respond now: ${asked.detail}.`}
        </Missing>
      </div>
    );
  return <Loaded key={asked.value.blockId} detail={asked.value} table={table} onTransaction={onTransaction} />;
}

interface LoadedProps {
  readonly detail: BlockDetail;
  readonly table: TableView;
  readonly onTransaction: (id: BlockDetail["txIds"][number]) => void;
}

function Loaded({ detail, table, onTransaction }: LoadedProps) {
  const [tab, setTab] = useState<"block" | "transactions" | "raw">("block");
  const { header, blockId } = detail;
  const order = header.txCount > 0 && (
    <Section title="The order">
      <OrderList
        height={header.height}
        txCount={header.txCount}
        txIds={detail.txIds.slice(0, LISTED_MAX)}
        body={detail.body}
        onTransaction={onTransaction}
        onAll={() => setTab("transactions")}
      />
    </Section>
  );
  return (
    <>
      <div className="flex h-12 pointer-coarse:h-14 shrink-0 items-center gap-3 px-4">
        <h2 className="font-semibold text-xl">{`Block #${header.height}`}</h2>
        <Hash hash={blockId} />
        <CopyButton variant="ghost" size="icon" text={blockId} label="Copy the block id" />
        <PlaceLink place={{ type: "block", height: header.height }} />
      </div>
      <Tabs
        label={`Block ${header.height}`}
        value={tab}
        onChange={setTab}
        className="flex-1"
        tabs={[
          {
            value: "block",
            label: "How it became final",
            panel: <Story detail={detail} facts={factsOf(detail, table)} order={order} />,
          },
          {
            value: "transactions",
            label: countOf(header.txCount, "transaction"),
            panel: <Transactions detail={detail} onTransaction={onTransaction} />,
          },
          { value: "raw", label: "JSON and bytes", panel: <Raw detail={detail} /> },
        ]}
      />
    </>
  );
}

interface StoryProps {
  readonly detail: BlockDetail;
  readonly facts: BlockFacts;
  readonly order: ReactNode;
}

function Story({ detail, facts, order }: StoryProps) {
  const { isSandbox } = useTab();
  return (
    <div className="flex flex-col gap-6 p-4 [&>section]:mt-0">
      <Amendment detail={detail} />
      {order}
      <BlockRounds detail={detail} />
      <Draw detail={detail} facts={facts} />
      <CertificateRow detail={detail} facts={facts} />
      <ExtraPanels height={detail.header.height} />
      <Namespaces detail={detail} />
      <VerifyPanel detail={detail} />
      {!isSandbox && <GrowthPanel detail={detail} />}
      <Header detail={detail} facts={facts} />
    </div>
  );
}

function Amendment({ detail }: { readonly detail: BlockDetail }) {
  const lines = amendedBy(detail);
  if (lines === null) return null;
  return (
    <Section title={`This block amends the table from block ${detail.header.height + 1}`}>
      <AmendmentLines lines={lines} />
    </Section>
  );
}

function ExtraPanels({ height }: { readonly height: number }) {
  // biome-ignore lint/suspicious/noArrayIndexKey: Each extension keeps its place in the list.
  return useParts().map(({ BlockPanel }, at) => BlockPanel && <BlockPanel key={at} height={height} />);
}

function Draw({ detail, facts }: { readonly detail: BlockDetail; readonly facts: BlockFacts }) {
  const table = useView((view) => asOf(view, detail.header.height).table);
  const simulated = useSimulatedBeta(detail);
  const { header } = detail;
  const { proof } = facts;
  if (table === null || simulated === null) return null;
  const beta = simulated ?? facts.beta;
  return (
    <Section title="The draw">
      <DrawText table={table} draw={{ height: header.height, round: roundInEra(header.round), beta }} />
      <p className="mt-2 flex items-center gap-1 text-muted text-sm">
        VRF proof
        <span className="truncate font-mono text-xs">{`${proof.slice(0, 24)}…`}</span>
        <CopyButton variant="ghost" size="icon" text={proof} label="Copy the VRF proof" />
      </p>
    </Section>
  );
}

function Header({ detail: { header, blockId }, facts }: { readonly detail: BlockDetail; readonly facts: BlockFacts }) {
  const { before, after } = facts;
  return (
    <Section title="Header">
      <Rows>
        <Row name="Block id">
          <Hash hash={blockId} whole className="text-xs" />
        </Row>
        <Row name="Parent">
          <Hash hash={header.parentId} whole className="text-xs" />
        </Row>
        <Row name="Time">
          <Moment atMs={header.timestampMs} withDate />
        </Row>
        <Row name="Log size">{`${before.size} → ${after.size}`}</Row>
        <Row name="Log root">
          <span className="flex flex-wrap items-baseline gap-x-2">
            {before.root === null ? "pruned" : <Hash hash={before.root} />} → <Hash hash={after.root} />
            {before.root === after.root && <span className="text-muted">unchanged: the block is empty</span>}
          </span>
        </Row>
      </Rows>
    </Section>
  );
}

const Loading = () => (
  <div role="status" aria-label="Loading the block" className="flex flex-col gap-4 p-4">
    <Skeleton className="h-7 w-48" />
    <Skeleton className="h-24 w-full" />
    <Skeleton className="h-40 w-full" />
  </div>
);

// The random value of a sandbox's block. Only the sandbox can compute it from a simulated VRF proof.

/** Undefined at a real table; null until the sandbox has responded. */
function useSimulatedBeta(detail: BlockDetail): string | null | undefined {
  const { checkSimulated } = useTab();
  const [beta, setBeta] = useState<string | null>(null);
  useEffect(() => {
    void checkSimulated?.(detail).then((checked) => setBeta(checked.beta));
  }, [checkSimulated, detail]);
  return checkSimulated && beta;
}

/** The names of the seats whose finality votes are in the certificate, and of those that were not needed. */
function CertificateRow({ detail, facts }: { readonly detail: BlockDetail; readonly facts: BlockFacts }) {
  const view = asOf(useWholeView(), detail.header.height);
  const { signers, missing } = facts;
  if (detail.certificate === null)
    return (
      <Section title="Finality certificate">
        <Missing>
          Final because a later block with a certificate builds on it. This block's own certificate is not stored here.
        </Missing>
      </Section>
    );
  const n = signers.length + missing.length;
  return (
    <Section title={`Finality certificate: ${signers.length} of ${n}, ${view.table?.q ?? "?"} needed`}>
      <ul className="flex flex-wrap gap-1.5">
        {Array.from({ length: n }, (_, seat) => seat).map((seat) => (
          <li
            key={seat}
            className={cn(
              "flex h-7 items-center gap-1.5 rounded-sm border px-2 text-sm",
              signers.includes(seat) ? "border-final/40" : "border-line border-dashed text-muted",
            )}
          >
            {signers.includes(seat) && <Glyph kind="finality" label="signed" className="size-3.5" />}
            <span className="font-mono text-muted text-xs">{seat}</span>
            {seatName(view, seat)}
          </li>
        ))}
      </ul>
      <p className="mt-1.5 text-muted text-sm">
        {missing.length === 0
          ? "All validators signed in time."
          : `Not needed: ${formatList(missing.map((seat) => seatName(view, seat)))}. The certificate holds the first quorum of votes; later votes are not added.`}
      </p>
    </Section>
  );
}
