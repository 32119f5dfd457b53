"use client";
/** Checks that the log only grew: that the newest block's log extends this block's (RFC 9162). */
import { GitCompareArrows } from "lucide-react";
import { useState } from "react";
import { Missing } from "@/components/inspect/missing";
import { Section } from "@/components/inspect/rows";
import { Button } from "@/components/ui/button";
import { useTab, useTabState, useView } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import type { CheckStep } from "@/lib/protocol/lightClient/steps";
import { askGrowth, checkGrowth, tamperedGrowth } from "./checking";
import { CheckSteps } from "./checkSteps";

interface Check {
  readonly steps: readonly CheckStep[];
  readonly holds: boolean | null;
}

export function GrowthPanel({ detail }: { readonly detail: BlockDetail }) {
  const tab = useTab();
  const record = useTabState((state) => state.record);
  const tip = useView((view) => view.tip.height);
  const [check, setCheck] = useState<Check | null>(null);
  const [error, setError] = useState<string | null>(null);

  async function compare(isTampered: boolean): Promise<void> {
    if (record === null) return;
    setCheck({ steps: [], holds: null });
    const growth = await askGrowth(tab, detail, tip);
    setError(growth.ok ? null : growth.error);
    if (!growth.ok) return setCheck(null);
    const steps: CheckStep[] = [];
    const emit = (step: CheckStep) => {
      steps.push(step);
      setCheck({ steps: [...steps], holds: null });
    };
    const holds = await checkGrowth(tab, isTampered ? tamperedGrowth(growth.value) : growth.value, record, emit);
    setCheck({ steps, holds });
  }

  const isNewest = detail.header.height >= tip;
  const isOff = record === null || (check !== null && check.holds === null);
  return (
    <Section title="The log only grew">
      <p className="mb-2 max-w-prose text-muted text-sm">
        A consistency proof (RFC 9162) shows that every transaction in the log at this block is still at the same
        position at the newest block.
      </p>
      <div className="flex flex-wrap gap-2">
        <Button disabled={isOff || isNewest} onClick={() => void compare(false)}>
          <GitCompareArrows /> {isNewest ? "No newer block yet" : `Compare with #${tip}`}
        </Button>
        <Button variant="ghost" disabled={isOff || isNewest} onClick={() => void compare(true)}>
          Tamper: flip a bit of the proof
        </Button>
      </div>
      {error !== null && <Missing>{error}</Missing>}
      {check !== null && (
        <div className="mt-3">
          <CheckSteps label="The log only grew" {...check} />
        </div>
      )}
    </Section>
  );
}
