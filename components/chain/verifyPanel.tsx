"use client";
/** Verifies a block in this page, step by step, also after a chosen change to its bytes. */

import { ShieldCheck } from "lucide-react";
import { useEffect, useId, useRef, useState } from "react";
import { Button } from "@/components/ui/button";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import type { CheckStep } from "@/lib/protocol/lightClient/steps";
import { TAMPERINGS, type Tampering, tampered } from "@/lib/protocol/lightClient/tamper";
import { checkBlock } from "./checking";
import { CheckSteps } from "./checkSteps";
import { takeVerifyRequest } from "./verifyRequest";

const WORDS: Readonly<Record<Tampering, string>> = {
  header: "its timestamp, by 1 ms",
  "forged root": "the log root, with a matching id",
  "vrf proof": "the VRF proof, with a matching id",
  signature: "the first signature",
  transaction: "the first transaction",
};

interface Check {
  readonly steps: readonly CheckStep[];
  readonly holds: boolean | null;
}

export function VerifyPanel({ detail }: { readonly detail: BlockDetail }) {
  const tab = useTab();
  const record = useTabState((state) => state.record);
  const [check, setCheck] = useState<Check | null>(null);
  const [change, setChange] = useState<Tampering | "nothing">("nothing");
  const select = useId();
  const newest = useRef(0);
  const panel = useInSight(detail.header.height, check?.holds ?? null);

  async function verify(): Promise<void> {
    const own = ++newest.current;
    const steps: CheckStep[] = [];
    // Ignores the result if another change was chosen meanwhile.
    const show = (holds: boolean | null) => own === newest.current && setCheck({ steps: [...steps], holds });
    const emit = (step: CheckStep) => {
      steps.push(step);
      show(null);
    };
    show(null);
    const block = change === "nothing" ? detail : tampered(detail, change);
    if (tab.checkSimulated !== undefined) {
      const checked = await tab.checkSimulated(block);
      steps.push(...checked.steps);
      show(checked.holds);
    } else if (record !== null) show(await checkBlock(tab, block, record, emit));
  }

  function choose(next: Tampering | "nothing"): void {
    newest.current++;
    setChange(next);
    setCheck(null);
  }

  const options = TAMPERINGS.filter(
    (it) =>
      (it !== "transaction" || (detail.body?.length ?? 0) > 0) && (it !== "signature" || detail.certificate !== null),
  );
  return (
    <section ref={panel} className="rounded-md border border-line bg-panel p-4">
      <div className="flex flex-wrap items-center gap-x-4 gap-y-2">
        <Button
          variant="primary"
          disabled={(record === null && !tab.isSandbox) || check?.holds === null}
          onClick={() => void verify()}
        >
          <ShieldCheck /> Verify in this tab
        </Button>
        <label htmlFor={select} className="flex min-w-0 flex-wrap items-center gap-2 text-muted text-sm">
          after changing
          <select
            id={select}
            value={change}
            onChange={(event) => choose(event.target.value as Tampering | "nothing")}
            className="touchable h-8 min-w-0 max-w-full rounded-md border border-edge/70 bg-page px-2 text-ink"
          >
            <option value="nothing">nothing</option>
            {options.map((it) => (
              <option key={it} value={it}>
                {WORDS[it]}
              </option>
            ))}
          </select>
        </label>
      </div>
      {tab.isSandbox && (
        <p className="mt-2 max-w-prose text-muted text-sm">
          The sandbox's signatures and VRF proofs are simulated: a keyed hash stands in for each, and fails on a changed
          byte too. Block ids and log roots are real hashes.
        </p>
      )}
      {check === null && !tab.isSandbox && (
        <p className="mt-2 text-muted text-sm">
          Repeats every check in this page, using the block as your validator stored it and starting from the keys in
          the genesis.
        </p>
      )}
      {check !== null && (
        <div className="mt-3">
          <CheckSteps label="Verification of the block" {...check} isSimulated={tab.isSandbox} />
        </div>
      )}
    </section>
  );
}

/** Scrolls to the panel if the user has come for it, and to each verdict. */
function useInSight(height: number, verdict: boolean | null) {
  const panel = useRef<HTMLElement>(null);
  useEffect(() => {
    if (!takeVerifyRequest(height)) return;
    panel.current?.scrollIntoView({ block: "center" });
    panel.current?.querySelector("button")?.focus({ preventScroll: true });
  }, [height]);
  useEffect(() => {
    if (verdict !== null) panel.current?.scrollIntoView({ block: "nearest" });
  }, [verdict]);
  return panel;
}
