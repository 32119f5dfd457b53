"use client";
/** The details of a transaction: its progress, and its place in the log. */
import { ShieldCheck } from "lucide-react";
import { useMemo } from "react";
import { useChainPage, useOpenBlock } from "@/components/navigation/chainAddress";
import { Steps } from "@/components/submit/tracker";
import { Button } from "@/components/ui/button";
import { CopyButton } from "@/components/ui/copyButton";
import { describePrunedHistory } from "@/lib/page/selectors/pruned";
import { describeStatus, isUncertain } from "@/lib/page/selectors/txText";
import { usePooledEnvelopes } from "@/lib/page/state/hooks/useSealing";
import type { Submission } from "@/lib/page/state/transactions/submissions";
import { useDisplayed, useLiveView, useTab } from "@/lib/page/state/useTab";
import { ContentDetails } from "./content";
import { Missing } from "./missing";
import { Row, Rows, Section } from "./rows";
import { contentIn, useTransaction } from "./useTransaction";

export function TransactionDetails({ id }: { readonly id: Submission["id"] }) {
  const { status, submission, block } = useTransaction(id);
  const { isSandbox, replay } = useTab();
  const held = useDisplayed((displayed) => displayed.held);
  const openBlock = useOpenBlock();
  const [, openInChain] = useChainPage();
  const pruned = useLiveView(describePrunedHistory);
  const content = contentIn(block, id);
  const isPending = status !== null && status.type !== "final" && !isUncertain(status);
  const isSealed = usePooledEnvelopes(useMemo(() => (isPending ? [{ id }] : []), [isPending, id]));
  return (
    <>
      <Rows>
        <Row name="Id">
          <span className="flex items-center gap-1">
            <span className="truncate font-mono text-xs">{`${id.slice(0, 16)}…`}</span>
            <CopyButton variant="ghost" size="icon" text={id} label="Copy the id" />
          </span>
        </Row>
        <Row name="Status" from={isUncertain(status) ? "unknown" : "verified"}>
          {status === null ? (held ? "unknown for this point in time" : "asking…") : describeStatus(status)}
        </Row>
        {isPending && isSealed(id) && <Row name="Payload">sealed</Row>}
        {status?.type === "final" && (
          <Row name="Block">
            <button
              type="button"
              className="touchable font-mono underline decoration-dotted underline-offset-4"
              onClick={() => openBlock(status.height)}
            >
              {`#${status.height}`}
            </button>
          </Row>
        )}
      </Rows>
      {status?.type === "unknown" && pruned !== null && <Missing>{pruned}</Missing>}
      {status?.type === "final" && (
        <Button size="sm" className="mt-3" onClick={() => openInChain({ type: "transaction", id })}>
          {isSandbox || replay !== undefined ? (
            "Details"
          ) : (
            <>
              <ShieldCheck /> Proof
            </>
          )}
        </Button>
      )}
      {content !== null ? (
        <Section title="Payload">
          <ContentDetails {...content} />
        </Section>
      ) : (
        submission?.text != null && <AsTyped text={submission.text} />
      )}
      {submission !== null && submission.status.type !== "refused" && (
        <Section title="Progress">
          <Steps submission={submission} />
        </Section>
      )}
    </>
  );
}

/** The text that was typed here, while it is not final. */
export const AsTyped = ({ text }: { readonly text: string }) => (
  <Section title="As submitted">
    <p className="whitespace-pre-wrap text-sm [overflow-wrap:anywhere]">{text}</p>
  </Section>
);
