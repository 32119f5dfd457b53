"use client";
/** The proof of one transaction from this tab's own log: verified, drawn, and as a file. */

import { Download } from "lucide-react";
import { useState } from "react";
import { Missing } from "@/components/inspect/missing";
import { Section } from "@/components/inspect/rows";
import { Button } from "@/components/ui/button";
import { Loading } from "@/components/ui/loading";
import { saveFile } from "@/components/ui/saveFile";
import type { Result } from "@/lib/base/result";
import { openingOf } from "@/lib/page/state/actions/sealing";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab } from "@/lib/page/state/useTab";
import { shortHash } from "@/lib/trace/selectors/hashes";
import { askReceipt, openedPayloadOf, provesEnvelope, type Receipt, writeReceipt } from "./checking";
import { ProofSteps } from "./proofCheck";

export function ProofSection({ id }: { readonly id: string }) {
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
      const { state } = await openingOf(tab.session, id, undefined, { height, signal });
      if (state === "opened") show(await askReceipt(tab, txId));
    },
    [tab, txId],
    // If this tab cannot open the envelope, the envelope's own receipt stays, and the payload's section says why.
    () => undefined,
  );
  return proof;
}
