"use client";
/**
 * The content of a transaction in a final block: its payload, the state of a sealed transaction, an amendment, or the label of a
 * validator's answer. An opened payload is untrusted like any other, and is displayed as text.
 */
import { KeyRound, Lock, LockOpen, ScrollText } from "lucide-react";
import { type ReactNode, useMemo } from "react";
import { Badge } from "@/components/ui/badge";
import { describeShares, describeVoidCause } from "@/lib/page/selectors/envelopeText";
import { type Content, useContent } from "@/lib/page/state/hooks/useSealing";
import { useParts } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { payloadLine } from "@/lib/trace/selectors/payload";
import { KIND_TEXTS, Payload } from "./payload";

export interface ContentProps {
  readonly id: BlockDetail["txIds"][number];
  readonly tx: NonNullable<BlockDetail["body"]>[number];
  /** The height of the transaction's block. */
  readonly height: number;
}

export interface ContentLineProps extends ContentProps {
  readonly charsMax: number;
  /** Adds the kind and the size of the payload. */
  readonly hasSize?: boolean;
}

export function ContentLine({ id, tx, height, charsMax, hasSize = false }: ContentLineProps) {
  const content = useContent(id, tx, height);
  const payload = payloadOf(content);
  const line = useMemo(() => (payload === null ? null : payloadLine(payload, charsMax)), [payload, charsMax]);
  const Line = useParts().find(({ transactions }) => transactions?.namespace === tx.namespace)?.transactions?.Line;
  const plain = (
    <>
      {hasSize && line !== null && content.type === "plain" && <Badge>{KIND_TEXTS[line.kind]}</Badge>}
      {line === null ? (
        <span className="min-w-0 truncate text-muted text-xs">{describeLine(content)}</span>
      ) : (
        <bdi className="min-w-0 truncate font-mono text-xs">{line.text}</bdi>
      )}
    </>
  );
  return (
    <>
      <ContentBadge content={content} />
      {Line !== undefined && payload !== null ? (
        <Line id={id} height={height} payload={payload}>
          {plain}
        </Line>
      ) : (
        plain
      )}
      {hasSize && <span className="shrink-0 text-faint text-xs">{`${(payload ?? tx.payload).length} B`}</span>}
    </>
  );
}

/** @param fileName the name of the file that can be saved, without its ending */
export function ContentDetails({ id, tx, height, fileName }: ContentProps & { readonly fileName?: string }) {
  const content = useContent(id, tx, height);
  const payload = payloadOf(content);
  return (
    <>
      {content.type !== "plain" && (
        <p className="mb-2 flex max-w-prose items-start gap-2 text-muted text-sm">
          <ContentBadge content={content} />
          <span className="min-w-0">{describeDetail(content)}</span>
        </p>
      )}
      {content.type === "amendment" && <AmendmentLines lines={content.lines} />}
      {payload !== null && <Payload key={id} payload={payload} {...(fileName === undefined ? {} : { fileName })} />}
      {content.type !== "plain" && (
        <details className="mt-2 text-sm">
          <summary className="touchable text-muted hover:text-ink">Bytes in the log</summary>
          <Payload key={id} payload={tx.payload} />
        </details>
      )}
    </>
  );
}

export const AmendmentLines = ({ lines }: { readonly lines: readonly string[] }) => (
  <p className="whitespace-pre-line font-mono text-sm [overflow-wrap:anywhere]">{lines.join("\n")}</p>
);

/** Null for an answer, an amendment, and for an envelope that is not opened. */
function payloadOf(content: Content): ContentProps["tx"]["payload"] | null {
  if (content.type === "plain") return content.payload;
  if (content.type !== "envelope" || content.status.type !== "resolved") return null;
  return content.status.opening.state === "opened" ? content.status.opening.payload : null;
}

const BADGES = {
  answer: { tone: "plain", sign: <KeyRound aria-hidden /> },
  amendment: { tone: "plain", sign: <ScrollText aria-hidden /> },
  sealed: { tone: "wait", sign: <Lock aria-hidden /> },
  opened: { tone: "final", sign: <LockOpen aria-hidden /> },
  void: { tone: "warn", sign: <Lock aria-hidden /> },
} as const;

function ContentBadge({ content }: { readonly content: Content }): ReactNode {
  if (content.type === "plain") return null;
  const name = content.type === "envelope" ? stateOf(content) : content.type;
  return (
    <Badge tone={BADGES[name].tone}>
      {BADGES[name].sign}
      {name}
    </Badge>
  );
}

const stateOf = ({ status }: Extract<Content, { type: "envelope" }>) =>
  status.type === "resolved" ? status.opening.state : "sealed";

function describeLine(content: Content): string {
  if (content.type === "amendment") return content.lines.join(", ");
  if (content.type !== "envelope") return content.type === "answer" ? content.words : "";
  const { status, error } = content;
  if (error !== null) return "this tab cannot open it";
  if (status.type === "waiting") return `${describeShares(status)} shares have arrived`;
  return status.type === "resolved" && status.opening.state === "void" ? describeVoidCause(status.opening.reason) : "";
}

function describeDetail(content: Exclude<Content, { type: "plain" }>): string {
  if (content.type === "amendment")
    return "An amendment takes effect only as the first transaction of a block, with a quorum's approvals. The block's page says if it did.";
  if (content.type === "answer")
    return `The ${content.words}, which open sealed transactions. A reader uses them only if the seat's signature is valid.`;
  const { status, error } = content;
  if (error !== null) return `This tab cannot open this sealed transaction: ${error}.`;
  if (status.type === "pending") return "The payload is encrypted until enough validators have published their shares.";
  if (status.type === "waiting")
    return `The payload is still encrypted. ${describeShares(status)} needed shares have arrived.`;
  return status.opening.state === "void"
    ? `${describeVoidCause(status.opening.reason)}. Every reader skips this transaction.`
    : `This transaction was sealed until its place was final. The shares up to block ${status.height} opened it.`;
}
