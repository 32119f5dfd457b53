"use client";
import { ArrowLeft, Download } from "lucide-react";
import { useState } from "react";
import { type TxStage, txStages } from "@/components/chain/selectors/txStages";
import { Glyph, type GlyphKind } from "@/components/glyphs/glyph";
import { ContentDetails, ContentLine } from "@/components/inspect/content";
import { Missing } from "@/components/inspect/missing";
import { Row, Rows, Section } from "@/components/inspect/rows";
import { AsTyped } from "@/components/inspect/transactionDetails";
import { contentIn, useTransaction } from "@/components/inspect/useTransaction";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { CopyButton } from "@/components/ui/copyButton";
import { Loading } from "@/components/ui/loading";
import { Moment } from "@/components/ui/moment";
import { saveFile } from "@/components/ui/saveFile";
import { Scroller } from "@/components/ui/scroller";
import { countOf } from "@/lib/base/format";
import type { Result } from "@/lib/base/result";
import { describePrunedHistory } from "@/lib/page/selectors/pruned";
import { describeStatus, isUncertain } from "@/lib/page/selectors/txText";
import type { ChainPage } from "@/lib/page/state/chain/chainPage";
import type { Submission } from "@/lib/page/state/transactions/submissions";
import { useAsync } from "@/lib/page/state/useAsync";
import { useDisplayed, useLiveView, useTab, useTraceLog, useView } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { shortHash } from "@/lib/trace/selectors/hashes";
import { asOf } from "@/lib/trace/selectors/pastSeats";
/** The page of one transaction: its payload, its way into the chain, its place in the order, and its proof. */
import { sealedAt } from "@/lib/validator/session/inspection";
import { askReceipt, openedPayloadOf, provesEnvelope, type Receipt, writeReceipt } from "./checking";
import { PlaceLink } from "./placeLink";
import { ProofSteps } from "./proofCheck";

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

interface NeighboursProps {
  readonly id: BlockDetail["txIds"][number];
  /** The block that it is final in. */
  readonly block: BlockDetail;
  readonly onOpen: (page: ChainPage) => void;
}

/** Transactions listed before it, and after it. */
const BESIDE = 2;
const LINE_CHARS = 60;

/** The place of a transaction in the order, between those before and after it in its block. */
function Neighbours({ id, block: { header, txIds, body }, onOpen }: NeighboursProps) {
  const at = txIds.indexOf(id);
  const from = Math.max(0, at - BESIDE);
  const before = header.logSize - header.txCount;
  return (
    <Section title={`Position ${at + 1} of ${countOf(txIds.length, "transaction")} in block #${header.height}`}>
      <ol data-repeats className="flex flex-col divide-y divide-line border-line border-y text-sm">
        {txIds.slice(from, at + BESIDE + 1).map((other, i) => {
          const tx = body?.[from + i];
          const isIt = other === id;
          return (
            <li key={other}>
              <button
                type="button"
                aria-current={isIt || undefined}
                disabled={isIt}
                onClick={() => onOpen({ type: "transaction", id: other })}
                className={cn(
                  "touchable flex h-9 w-full min-w-0 items-center gap-3 px-2 text-left",
                  isIt ? "bg-chosen font-medium" : "hover:bg-hover",
                )}
              >
                <span className="w-12 shrink-0 text-right font-mono text-muted text-xs">{before + from + i}</span>
                <span className="shrink-0 font-mono text-xs">{shortHash(other)}</span>
                {tx !== undefined && <ContentLine id={other} tx={tx} height={header.height} charsMax={LINE_CHARS} />}
              </button>
            </li>
          );
        })}
      </ol>
      <button
        type="button"
        onClick={() => onOpen({ type: "block", height: header.height })}
        className="touchable mt-2 text-sm underline decoration-dotted underline-offset-4"
      >
        {`Block #${header.height}`}
      </button>
    </Section>
  );
}

/** The proof of one transaction from this tab's own log: verified, drawn, and as a file. */
function ProofSection({ id }: { readonly id: string }) {
  const proof = useProof(id);
  return (
    <Section title="Inclusion proof">
      <div className="mb-3 flex flex-wrap items-center gap-x-4 gap-y-2">
        <p className="min-w-0 max-w-prose flex-1 text-muted text-sm">
          A Merkle path leads from this transaction to a log root that a quorum signed. The proof file is self-contained
          and can be verified without this table.
          {proof?.ok === true && openedPayloadOf(proof.value) !== null && " It also proves the opened payload."}
        </p>
        {proof?.ok === true && (
          <Button size="sm" onClick={() => save(proof.value)}>
            <Download /> Download
          </Button>
        )}
      </div>
      {proof === null && <Loading what="the proof" className="h-64 rounded-md bg-ink/6" />}
      {proof?.ok === false && <Missing>{proof.error}</Missing>}
      {proof?.ok === true && <ProofSteps proof={proof.value} />}
    </Section>
  );
}

const save = (receipt: Receipt): void =>
  saveFile(`receipt-${shortHash(receipt.txId)}.json`, new Blob([writeReceipt(receipt)], { type: "application/json" }));

function useProof(txId: string): Result<Receipt, string> | null {
  const tab = useTab();
  const [proof, setProof] = useState<Result<Receipt, string> | null>(null);
  useAsync(
    async ({ signal }) => {
      const show = (response: Result<Receipt, string>) => signal.aborted || setProof(response);
      const first = await askReceipt(tab, txId);
      show(first);
      if (!first.ok || !provesEnvelope(first.value) || openedPayloadOf(first.value) !== null) return;
      const { height, txId: id } = first.value;
      const { state } = await sealedAt(tab.session).opening(id, { height, signal });
      if (state === "opened") show(await askReceipt(tab, txId));
    },
    [tab, txId],
    // If this tab cannot open the envelope, the envelope's own receipt stays, and the payload's section says why.
    () => undefined,
  );
  return proof;
}

interface StagesProps {
  readonly id: Submission["id"];
  readonly block: BlockDetail | null;
  readonly submission: Submission | null;
}

const SIGNS: Readonly<Record<TxStage["name"], GlyphKind>> = {
  known: "wait",
  proposed: "propose",
  attested: "attest",
  final: "final",
};

/** The stages of a transaction, each with the time at which this tab saw it. */
function Stages({ id, block, submission }: StagesProps) {
  const events = useTraceLog();
  const validators = useView((view) => asOf(view, block?.header.height ?? view.height).table?.validators);
  const its = block === null ? null : { ...block.header, id: block.blockId };
  const stages = txStages(events, id, its, submission, validators);
  const isForgotten = block !== null && stages.some(({ atMs }) => atMs === null);
  return (
    <Section title="From submission to finality">
      <ol aria-label="Stages" className="flex flex-col text-sm">
        {stages.map(({ name, words, atMs, sinceMs }) => (
          <li key={name} className="flex min-h-8 items-center gap-2.5">
            <Glyph kind={SIGNS[name]} className={cn("size-4", block === null && atMs === null && "opacity-35")} />
            <span className={cn("min-w-0 flex-1", block === null && atMs === null && "text-faint")}>{words}</span>
            {sinceMs !== null && sinceMs > 0 && (
              <span className="font-mono text-muted text-xs">{`+${Math.round(sinceMs)} ms`}</span>
            )}
            <span className="w-24 text-right font-mono text-xs">
              {atMs === null ? <span className="text-faint">–</span> : <Moment atMs={atMs} />}
            </span>
          </li>
        ))}
      </ol>
      {isForgotten && (
        <p className="mt-1.5 text-muted text-sm">
          A dash marks a stage that this tab did not see, because it joined later or was hidden.
        </p>
      )}
      {block !== null && (
        <p className="mt-1.5 text-muted text-sm">
          The block's timestamp is <Moment atMs={block.header.timestampMs} withDate />.
        </p>
      )}
    </Section>
  );
}
