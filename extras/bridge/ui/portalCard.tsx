"use client";
/** The portal between the two chains: its ether, its inbox with the countdown, and the committee's newest output. */
import { Check, Snowflake } from "lucide-react";
import { Face } from "@/components/glyphs/face";
import { Hash } from "@/components/glyphs/hash";
import { Badge } from "@/components/ui/badge";
import { cn } from "@/components/ui/cn";
import { describeInbox, describeParty } from "@/extras/bridge/page/inboxText";
import type { InboxRow } from "@/extras/bridge/page/reading";
import { formatEther, formatWhole, shortHex } from "@/extras/ethereum/page/selectors/etherText";
import { Card } from "@/extras/ethereum/ui/card";
import { useLiveView } from "@/lib/page/state/useTab";
import { Amount, type CardProps, DIGITS, OrderButton, Part, ROWS } from "./parts";

const STAGES = {
  waiting: ["warn", "waiting"],
  reported: ["attest", "reported"],
  executed: ["commit", "executed"],
  settled: ["final", "settled"],
  refundable: ["frozen", "refundable"],
  refunded: ["plain", "refunded"],
  failed: ["fail", "failed"],
  void: ["plain", "void"],
  unknown: ["plain", "result unknown"],
} as const;

export function PortalCard({ bridge, reading }: CardProps) {
  const { locked, portal, inbox, deposits, reporters, signers, view, settled, isFrozen } = reading;
  const newest = view.certified.at(-1)?.output;
  return (
    <Card
      title="Portal on the L1"
      className="@max-xl:group-has-data-[state=running]/bridge:order-first @3xl:order-none @xl:order-last @3xl:col-span-1 @xl:col-span-2"
    >
      <Amount wei={locked}>
        Locked in{" "}
        <span title={portal} className="font-mono">
          {shortHex(portal)}
        </span>
      </Amount>
      {isFrozen ? (
        <p className="text-frozen text-sm">The portal is frozen for good.</p>
      ) : (
        <Countdown bridge={bridge} reading={reading} />
      )}
      <Part
        title="Inbox"
        aside={
          deposits.made === 0 ? "empty" : `${formatWhole(deposits.settled)} of ${formatWhole(deposits.made)} settled`
        }
      >
        <ul aria-label="Inbox" className={ROWS}>
          {inbox.map((row) => (
            <InboxItem key={row.index} row={row} own={reading.account} />
          ))}
        </ul>
        {deposits.made > 0 && <Seats verb={`reported #${deposits.made}`} lit={reporters} />}
      </Part>
      <Part title="Newest output" aside={newest && (settled?.number === newest.number ? "on the L1" : "not on the L1")}>
        <p className="text-sm tabular-nums">
          {newest === undefined ? (
            <span className="text-muted">The committee has signed none yet.</span>
          ) : (
            <>
              #{newest.number} for L2 block {formatWhole(newest.l2BlockNumber)}{" "}
              <Hash hash={newest.outputRoot.slice(2)} className="ml-2 text-xs" />
            </>
          )}
        </p>
        {newest && <Seats verb="signed" lit={signers} />}
      </Part>
    </Card>
  );
}

function InboxItem({ row, own }: { readonly row: InboxRow; readonly own: string }) {
  const { state, detail } = describeInbox(row, own, DIGITS);
  return (
    <li className="grid grid-cols-[auto_minmax(0,1fr)_auto] items-center gap-x-2 py-1 tabular-nums">
      <span className="text-muted">#{row.index + 1}</span>
      <span>
        {row.mint === 0n ? "Forced call" : formatEther(row.mint, DIGITS)}
        <span className="text-muted"> from {describeParty(row.sender, own)}</span>
      </span>
      <Badge tone={STAGES[state][0]}>{STAGES[state][1]}</Badge>
      <span className="wrap-anywhere col-span-2 col-start-2 text-muted text-xs">{detail}</span>
    </li>
  );
}

function Countdown({ bridge, reading: { secondsLeft, deadlineSeconds } }: CardProps) {
  const left = secondsLeft ?? deadlineSeconds;
  const waiting =
    left === 0
      ? "A deposit is overdue, so any account can freeze the portal."
      : `${formatTimeLeft(left)} until the portal can be frozen.`;
  return (
    <div className="flex flex-col gap-2">
      <div aria-hidden className="h-1 overflow-hidden rounded-full bg-line">
        <div
          className={cn("h-full motion-safe:transition-[width]", left === 0 ? "bg-fail" : "bg-warn")}
          style={{ width: `${100 * Math.max(0, 1 - left / deadlineSeconds)}%` }}
        />
      </div>
      <p role="timer" className={cn("text-sm tabular-nums", secondsLeft === null && "text-muted")}>
        {secondsLeft === null ? `No deposit waits. The deadline is ${formatTimeLeft(left)}.` : waiting}
      </p>
      {left === 0 && bridge.isPractice && (
        <OrderButton bridge={bridge} type="freeze" variant="danger">
          <Snowflake /> Freeze for good
        </OrderButton>
      )}
    </div>
  );
}

function formatTimeLeft(seconds: number): string {
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7_200 ? `${Math.floor(seconds / 60)} min` : `${Math.floor(seconds / 3_600)} h`;
}

/** @param lit signing keys */
function Seats({ verb, lit }: { readonly verb: string; readonly lit: readonly string[] }) {
  const table = useLiveView((view) => view.table);
  if (table === null) return null;
  return (
    <div className="flex flex-wrap items-center gap-x-3 gap-y-1.5">
      <ul aria-label={`Seats that have ${verb}`} className="flex flex-wrap gap-1.5">
        {table.validators.map(({ name, signingKey }) => {
          const isLit = lit.includes(signingKey);
          return (
            <li
              key={signingKey}
              title={name}
              className={cn(
                "relative rounded-sm border p-1 transition-colors",
                isLit ? "border-final bg-final/12" : "border-edge/60 border-dashed",
              )}
            >
              <Face
                signingKey={signingKey}
                head={null}
                className={cn("size-4", isLit ? "text-final!" : "opacity-50")}
              />
              {isLit && (
                <Check
                  aria-hidden
                  strokeWidth={4}
                  className="absolute -right-1 -bottom-1 size-3 rounded-full bg-final p-0.5 text-page"
                />
              )}
              <span className="sr-only">{`${name}: ${isLit ? "yes" : "no"}`}</span>
            </li>
          );
        })}
      </ul>
      <p className="text-muted text-xs tabular-nums">{`${lit.length} of ${table.n} have ${verb}`}</p>
    </div>
  );
}
