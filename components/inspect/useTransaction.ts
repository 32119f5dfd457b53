"use client";
import { finalIn } from "@/lib/page/selectors/txText";
import { wasTrueAt } from "@/lib/page/state/transactions/ownTransactions";
import type { Submission } from "@/lib/page/state/transactions/submissions";
import { useAsync } from "@/lib/page/state/useAsync";
import { useDisplayed, useOwnTransactions, useTab, useView } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import type { TxStatus } from "@/lib/trace/trace";
/** What this tab knows of a transaction: its status, its block, and its own notes if it was submitted here. */
import { inspect } from "@/lib/validator/session/inspection";
import type { ContentProps } from "./content";

export interface KnownTransaction {
  /** Null while the validator is asked, and where nobody can be asked. */
  readonly status: TxStatus | null;
  /** Null if it was not submitted in this tab. */
  readonly submission: Submission | null;
  /** Null while it is not final, and if this tab does not have the block. */
  readonly block: BlockDetail | null;
}

export function useTransaction(id: Submission["id"]): KnownTransaction {
  const submission = useOwnTransactions().find((it) => it.id === id) ?? null;
  const asked = useStatus(id);
  const listed = useView((view) => finalIn(view, id));
  const status = submission?.status ?? listed ?? asked;
  const block = useBlockAt(status?.type === "final" ? status.height : null);
  return { status, submission, block };
}

/** The transaction and its place, or null unless this tab stores the block with its transactions. */
export function contentIn(block: BlockDetail | null, id: Submission["id"]): ContentProps | null {
  const tx = block?.body?.[block.txIds.indexOf(id)];
  return block === null || tx === undefined ? null : { id, tx, height: block.header.height };
}

function useBlockAt(height: number | null): BlockDetail | null {
  const { session } = useTab();
  const response = useAsync(async () => {
    if (height === null) return;
    const ask = () => inspect(session).block(height);
    // Recordings and tabs that have left have no worker to ask.
    return ask().catch(() => undefined);
  }, [session, height]);
  return response?.header.height === height ? response : null;
}

/** The validator's status of a transaction that this page did not submit, requested again with each block. */
function useStatus(id: Submission["id"]): TxStatus | null {
  const { session } = useTab();
  const tip = useView(({ tip: { height } }) => height);
  const response = useAsync(async () => {
    if (tip < 0) return;
    const ask = async () => ({ id, status: await inspect(session).status(id) });
    // A tab that has left has no worker to ask; the last response stays.
    return ask().catch(() => undefined);
  }, [session, id, tip]);
  const isTrue = useDisplayed((displayed) => response !== undefined && wasTrueAt(response.status, displayed));
  return response?.id === id && isTrue ? response.status : null;
}
