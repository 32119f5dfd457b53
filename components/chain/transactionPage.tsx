"use client";
/** The page of one transaction: its payload, its way into the chain, its place in the order, and its proof. */
import { ArrowLeft } from "lucide-react";
import { ContentDetails } from "@/components/inspect/content";
import { Missing } from "@/components/inspect/missing";
import { Row, Rows, Section } from "@/components/inspect/rows";
import { AsTyped } from "@/components/inspect/transactionDetails";
import { contentIn, useTransaction } from "@/components/inspect/useTransaction";
import { Button } from "@/components/ui/button";
import { CopyButton } from "@/components/ui/copyButton";
import { Scroller } from "@/components/ui/scroller";
import { countOf } from "@/lib/base/format";
import { describePrunedHistory } from "@/lib/page/selectors/pruned";
import { describeStatus, isUncertain } from "@/lib/page/selectors/txText";
import type { ChainPage } from "@/lib/page/state/chain/chainPage";
import { useDisplayed, useLiveView, useTab } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { shortHash } from "@/lib/trace/selectors/hashes";
import { Neighbours } from "./neighbours";
import { PlaceLink } from "./placeLink";
import { ProofSection } from "./proofSection";
import { Stages } from "./stages";

export interface TransactionPageProps {
  readonly id: BlockDetail["txIds"][number];
  readonly onOpen: (page: ChainPage | null) => void;
}

export function TransactionPage({ id, onOpen }: TransactionPageProps) {
  const { status, submission, block } = useTransaction(id);
  const { isSandbox, replay } = useTab();
  const held = useDisplayed((displayed) => displayed.held);
  const pruned = useLiveView(describePrunedHistory);
  const content = contentIn(block, id);
  const tx = content?.tx;
  const height = status?.type === "final" ? status.height : null;
  return (
    <Scroller label="Transaction" className="min-h-0 flex-1 overflow-y-auto p-4">
      <div className="mb-4 flex flex-wrap items-center gap-x-3 gap-y-2">
        {height !== null && (
          <Button
            variant="ghost"
            size="icon"
            aria-label="Back to the block"
            className="max-md:hidden"
            onClick={() => onOpen({ type: "block", height })}
          >
            <ArrowLeft />
          </Button>
        )}
        <h2 className="font-semibold text-xl">{`Transaction ${shortHash(id)}`}</h2>
        <CopyButton variant="ghost" size="icon" text={id} label="Copy the transaction id" />
        <PlaceLink place={{ type: "transaction", id }} />
      </div>
      <div className="flex max-w-4xl flex-col gap-6 [&>section]:mt-0">
        {content !== null ? (
          <Section title="Payload">
            <ContentDetails {...content} fileName={`transaction-${shortHash(id)}`} />
          </Section>
        ) : submission?.text != null ? (
          <AsTyped text={submission.text} />
        ) : (
          block !== null && (
            <Missing>
              This tab pruned the block's transaction bodies to save space. The id and proof are still available.
            </Missing>
          )
        )}
        <Section title="Current state">
          <Rows>
            <Row name="Status" from={isUncertain(status) ? "unknown" : "verified"}>
              {status === null ? (held ? "unknown for this point in time" : "asking…") : describeStatus(status)}
            </Row>
            {tx !== undefined && (
              <Row name="Namespace">{`${tx.namespace}, with ${countOf(tx.salt.length, "byte")} of salt`}</Row>
            )}
            <Row name="Id">
              <span className="break-all font-mono text-xs">{id}</span>
            </Row>
          </Rows>
          {status?.type === "unknown" && (
            <p className="mt-2 max-w-prose text-muted text-sm">
              {`This transaction is not in any block that this tab has. ${pruned ?? "It will appear here once it is ordered."}`}
            </p>
          )}
        </Section>
        {block !== null && <Neighbours id={id} block={block} onOpen={onOpen} />}
        {!isUncertain(status) && <Stages id={id} block={block} submission={submission} />}
        {height !== null && !isSandbox && replay === undefined && <ProofSection id={id} />}
      </div>
    </Scroller>
  );
}
