"use client";
/** The details of a final block: its certificate, header and transactions. */

import { Glyph } from "@/components/glyphs/glyph";
import { Hash } from "@/components/glyphs/hash";
import { useSelection } from "@/components/navigation/address";
import { useChainPage } from "@/components/navigation/chainAddress";
import { Button } from "@/components/ui/button";
import { Moment } from "@/components/ui/moment";
import { countOf } from "@/lib/base/format";
import { describePrunedBlock } from "@/lib/page/selectors/pruned";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab, useWholeView } from "@/lib/page/state/useTab";
import { describeAbsentBlock } from "@/lib/trace/selectors/catchUp";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { formatList, seatName } from "@/lib/trace/selectors/rounds";
import type { BlockSummary } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { Missing } from "./missing";
import { LISTED_MAX, OrderList } from "./orderList";
import { Row, Rows, Section } from "./rows";
import { useBlockBook } from "./useBlock";

export function BlockDetails({ height }: { readonly height: number }) {
  const view = asOf(useWholeView(), height);
  const block = [...view.blocks, ...view.newest].find((it) => it.height === height);
  const pruned = describePrunedBlock(view, height);
  if (block === undefined && pruned !== null) return <Missing>{pruned}</Missing>;
  if (block === undefined && height <= view.tip.height) return <OlderBlock height={height} />;
  if (block === undefined) return <Missing>{describeAbsentBlock(view, height)}</Missing>;
  return (
    <>
      <Certificate view={view} block={block} />
      <Section title={countOf(block.txCount, "transaction")}>
        <Transactions key={block.id} block={block} />
      </Section>
      <Section title="Header">
        <Rows>
          <Row name="Block" from="verified">
            <Hash hash={block.id} />
          </Row>
          <Row name="Parent" from="verified">
            <Hash hash={block.parentId} />
          </Row>
          <Row name="Proposer">{seatName(view, block.proposer)}</Row>
          <Row name="Round">
            {block.finalRound === null || block.finalRound === block.proposedRound
              ? block.proposedRound
              : `${block.proposedRound}, final in ${block.finalRound}`}
          </Row>
          <Row name="Time">
            <Moment atMs={block.timestampMs} withDate />
          </Row>
          <Row name="Log">{`${block.logSize - block.txCount} → ${countOf(block.logSize, "transaction")}`}</Row>
          <Row name="Log root" from="verified">
            <Hash hash={block.logRoot} />
          </Row>
        </Rows>
      </Section>
    </>
  );
}

/** Links lead to blocks and rounds of long ago, and these details know only the newest ones. */
function OlderBlock({ height }: { readonly height: number }) {
  const [, openInChain] = useChainPage();
  if (useTab().replay !== undefined)
    return <Missing>{`Block ${height} is final, but not in this part of the recording.`}</Missing>;
  return (
    <div className="flex flex-col items-start gap-3">
      <Missing>{`Block ${height} is final, but too old for this panel.`}</Missing>
      <Button size="sm" onClick={() => openInChain({ type: "block", height })}>
        Open it in the chain
      </Button>
    </div>
  );
}

function Certificate({ view, block: { signers } }: { readonly view: View; readonly block: BlockSummary }) {
  const n = view.table?.n ?? 0;
  const source = useTab().replay === undefined ? "verified by this tab" : "according to the recording";
  if (signers === null)
    return (
      <Missing>
        Final because a later certified block builds on it. This tab did not verify this block's own signatures.
      </Missing>
    );
  const missing = Array.from({ length: n }, (_, seat) => seat).filter((seat) => !signers.includes(seat));
  return (
    <div className="rounded-md border border-final/40 bg-final/8 p-3 text-sm">
      <p className="flex items-center gap-2 font-medium">
        <Glyph kind="final" /> {`Final: ${signers.length} of ${countOf(n, "signature")}, ${source}`}
      </p>
      <p className="mt-1 text-muted">
        {formatList(signers.map((seat) => seatName(view, seat)))}
        {missing.length > 0 && `; not needed: ${formatList(missing.map((seat) => seatName(view, seat)))}`}
      </p>
    </div>
  );
}

function Transactions({ block: { height, txIds, txCount } }: { readonly block: BlockSummary }) {
  const [, select] = useSelection();
  const [, openInChain] = useChainPage();
  const { replay } = useTab();
  const book = useBlockBook();
  const body = useAsync(async () => {
    if (txIds.length === 0) return null;
    if (replay !== undefined) return Promise.all(txIds.map((id) => replay.transactionOf(id)));
    return (await book.block(height).catch(() => null))?.body ?? null;
  }, [book, replay, height, txIds]);
  if (txCount === 0) return <p className="text-muted text-sm">Empty block: no transactions were pending.</p>;
  return (
    <OrderList
      height={height}
      txCount={txCount}
      txIds={replay === undefined ? txIds.slice(0, LISTED_MAX) : txIds}
      body={body}
      onTransaction={(id) => select({ type: "transaction", id })}
      onAll={replay === undefined ? () => openInChain({ type: "block", height }) : undefined}
    />
  );
}
