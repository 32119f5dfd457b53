/** The account's latest transactions, each with its stage. */

import { Badge } from "@/components/ui/badge";
import { cn } from "@/components/ui/cn";
import { useIsAtEnd, useIsUndone } from "@/extras/ethereum/page/useEthereum";
import type { Sent } from "@/extras/ethereum/page/wallet/stages";
import { Card } from "./card";
import { BlockLink, TransactionLink } from "./explorer/links";

const STAGES = {
  unread: { tone: "plain", text: "Sent", note: "" },
  pending: { tone: "wait", text: "Pending", note: "waits until a quorum orders it" },
  executed: { tone: "final", text: "Executed", note: "in block " },
  reverted: { tone: "fail", text: "Reverted", note: "in block " },
  dropped: { tone: "warn", text: "Dropped", note: "not in a block or in this tab's pool" },
  pruned: { tone: "plain", text: "Unknown", note: "may be in a block that this tab does not have" },
  sealed: { tone: "wait", text: "Pending", note: "unreadable until a quorum orders it" },
  opening: { tone: "wait", text: "Opening", note: "its place is final" },
  lost: { tone: "warn", text: "Dropped", note: "the table has not ordered its envelope; send it again" },
  void: { tone: "warn", text: "Void", note: "not executed, because " },
  skipped: {
    tone: "warn",
    text: "Skipped",
    note: "its nonce, fee or funds did not fit, or the chain was overloaded; it is now public",
  },
  undone: { tone: "warn", text: "Undone", note: "the frozen portal has no output with block " },
  ended: { tone: "warn", text: "Not executed", note: "the chain has ended" },
} as const;

export const SentCard = ({ sent }: { readonly sent: readonly Sent[] }) => (
  <Card title="Your transactions">
    <ol aria-live="polite" className="-my-2 divide-y divide-line text-sm">
      {sent.map((it) => (
        <li key={it.hash} className="flex flex-wrap items-center gap-x-3 gap-y-1 py-2">
          <span className="min-w-0 @2xl:flex-1 basis-full break-words">{it.title}</span>
          <Progress sent={it} />
        </li>
      ))}
    </ol>
  </Card>
);

/** The stage and the hash, as the items of a wrapping row. */
export function Progress({ sent: { hash, envelope, stage } }: { readonly sent: Sent }) {
  const isUndone = useIsUndone(stage.type === "executed" ? stage.blockNumber : undefined);
  const isStuck = useIsAtEnd() && !["unread", "pruned", "executed", "reverted"].includes(stage.type);
  const { tone, text, note } = STAGES[isUndone ? "undone" : isStuck ? "ended" : stage.type];
  return (
    <>
      {envelope !== undefined && <Badge>Sealed</Badge>}
      <Badge tone={tone}>{text}</Badge>
      {/* In a narrow card, only "in block #n" fits beside the badges. */}
      <span
        className={cn(
          "min-w-0 text-muted empty:hidden",
          (isUndone || !("blockNumber" in stage)) && "@max-2xl:order-last @max-2xl:basis-full",
        )}
      >
        {note}
        {stage.type === "void" &&
          !isStuck &&
          (stage.reason === "former-set"
            ? "the validators changed; send it again"
            : `its envelope did not open (${stage.reason})`)}
        {"blockNumber" in stage && <BlockLink number={stage.blockNumber} />}
      </span>
      <span className="ml-auto">
        <TransactionLink hash={hash} />
      </span>
    </>
  );
}
