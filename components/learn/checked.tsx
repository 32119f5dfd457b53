"use client";
/** Counts of what this tab has verified since the page was opened. */

import { Glyph } from "@/components/glyphs/glyph";
import { Tick } from "@/components/glyphs/provenance";
import { RuleLinks } from "@/components/navigation/ruleLinks";
import { countOf } from "@/lib/base/format";
import { useThrottledView } from "@/lib/page/state/hooks/useThrottledView";
import type { CheckedView } from "@/lib/trace/view";

const ROWS: readonly (readonly [keyof CheckedView, string, string])[] = [
  ["messages", "messages with valid signatures", "Each is verified before it is processed (P26)."],
  [
    "votes",
    "votes from other validators counted",
    "Each signature is verified, and each seat counts once per round and kind.",
  ],
  ["draws", "random values verified", "Each VRF proof is checked against the committer’s key (P3)."],
  [
    "certificates",
    "certificates completed or received",
    "Each needs valid signatures from a quorum of distinct seats.",
  ],
  ["blocks", "blocks made final by votes", "Fully checked: parent link, draw, bodies and log root (P20)."],
  [
    "synced",
    "blocks fetched from peers",
    "Parent links, bodies and log root checked; final by their own certificate or a later one (P22).",
  ],
];

export function Checked() {
  const { checked, mode } = useThrottledView();
  return (
    <div>
      <h2 className="font-semibold text-xl">What did this validator verify?</h2>
      <p className="mt-1 text-muted text-sm">
        {mode.type === "validating"
          ? "It votes only for what it has verified. Since it started:"
          : "It is not voting, but verifies each vote and block that it accepts. Since it started:"}
      </p>
      <dl className="mt-3 grid gap-x-6 gap-y-3 sm:grid-cols-2 lg:grid-cols-3">
        {ROWS.map(([key, what, how]) => (
          <div key={key} className="flex flex-col">
            <dt className="order-2 text-sm">
              {what}
              <span className="block text-muted text-xs">
                <RuleLinks text={how} />
              </span>
            </dt>
            <dd className="order-1 flex items-center gap-2 font-mono text-2xl">
              {checked[key]} <Tick of="verified" className="size-4" />
            </dd>
          </div>
        ))}
      </dl>
      <p className="mt-3 flex items-center gap-2 text-muted text-sm">
        {checked.refused === 0 ? <Tick of="verified" className="size-4" /> : <Glyph kind="failed" />}
        {checked.refused === 0
          ? "No message was refused."
          : `${countOf(checked.refused, "message was", "messages were")} refused because a check failed.`}
      </p>
    </div>
  );
}
