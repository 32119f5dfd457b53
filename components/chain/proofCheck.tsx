"use client";
/**
 * Verifies a proof from any source: what it claims, each step of the check, and the path from the leaf to the signed
 * root.
 */
import { useState } from "react";
import { Payload } from "@/components/inspect/payload";
import { Row, Rows, Section } from "@/components/inspect/rows";
import { Button } from "@/components/ui/button";
import { countOf } from "@/lib/base/format";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import type { CheckStep } from "@/lib/protocol/lightClient/steps";
import { checkProof, entryOf, type InclusionBundle, openedPayloadOf, type ProofFile, provesEnvelope } from "./checking";
import { CheckSteps, StepList, Verdict } from "./checkSteps";
import { PathDrawing } from "./pathDrawing";

export function ProofCheck({ proof }: { readonly proof: ProofFile }) {
  const bundle = entryOf(proof);
  const { header, index, txId } = bundle;
  const [accepted, setAccepted] = useState<ProofFile | null>(null);
  const { steps, holds } = useCheck(proof, accepted === proof);
  return (
    <>
      <div className="mb-5 text-lg">
        <Verdict steps={steps} holds={holds} />
        {holds === false && steps.at(-1)?.name === "network" && (
          <p className="mt-2 flex flex-wrap items-center gap-2 text-muted text-sm">
            This proof is for a different table. An attacker can create a table whose proofs are valid.
            <Button size="sm" onClick={() => setAccepted(proof)}>
              Allow an unknown network
            </Button>
          </p>
        )}
      </div>
      <Section title="What the proof claims">
        <Rows>
          <Row name="Transaction">
            <span className="break-all font-mono text-xs">{txId}</span>
          </Row>
          <Row name="Payload">
            <ClaimedPayload key={txId} proof={proof} />
          </Row>
          <Row name="Place">{`${index} in the log of ${header.logSize}, as of block ${header.height}`}</Row>
          <Row name="Table">
            <Network bundle={bundle} />
          </Row>
        </Rows>
      </Section>
      <Section title="Checked in this tab">
        <StepList label={LABEL} steps={steps} />
      </Section>
      <PathDrawing bundle={bundle} />
    </>
  );
}

function ClaimedPayload({ proof }: { readonly proof: ProofFile }) {
  const opened = openedPayloadOf(proof);
  if (opened === null && provesEnvelope(proof))
    return "Sealed. This file proves the envelope's place, but not its payload.";
  return (
    <>
      {opened !== null && <p className="mb-1 text-muted">Sealed, then opened by the validators' shares:</p>}
      <Payload payload={opened ?? proof.tx.payload} />
    </>
  );
}

const LABEL = "Verification of the proof";

/** The steps and the path of a proof whose transaction is described elsewhere. */
export function ProofSteps({ proof }: { readonly proof: ProofFile }) {
  const { steps, holds } = useCheck(proof);
  return (
    <>
      <Section title="Checked in this tab">
        <CheckSteps label={LABEL} steps={steps} holds={holds} />
      </Section>
      <PathDrawing bundle={entryOf(proof)} />
    </>
  );
}

/** The network of the proof, which need not be that of this page. */
function Network({ bundle }: { readonly bundle: InclusionBundle }) {
  const { genesis } = bundle.sealed;
  const own = useTabState(({ record }) => record?.genesis ?? null);
  const isOwn = own !== null && JSON.stringify(own) === JSON.stringify(genesis);
  return isOwn ? (
    `${genesis.name}, this table`
  ) : (
    <span className="text-warn">{`${genesis.name}, ${countOf(genesis.validators.length, "seat")}: a different table`}</span>
  );
}

interface Check {
  readonly of: ProofFile;
  readonly steps: readonly CheckStep[];
  readonly holds: boolean | null;
}

function useCheck(proof: ProofFile, allowsUnknown = false): Check {
  const tab = useTab();
  const [check, setCheck] = useState<Check | null>(null);
  useAsync(
    async ({ signal }) => {
      const steps: CheckStep[] = [];
      const show = (holds: boolean | null) => signal.aborted || setCheck({ of: proof, steps: [...steps], holds });
      const emit = (step: CheckStep): void => {
        steps.push(step);
        show(null);
      };
      await checkProof(tab, proof, emit, allowsUnknown).then(show);
    },
    [tab, proof, allowsUnknown],
  );
  return check?.of === proof ? check : { of: proof, steps: [], holds: null };
}
