/** The responses of the gateway as values: their form is checked here, what they claim in blocks.ts. Unknown fields pass. */

import type { Bytes } from "@/lib/base/bytes";
import { notProven } from "@/lib/client/refusals";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Header } from "@/lib/protocol/chain/header";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { NamespaceProof, ProvenEntry } from "@/lib/protocol/chain/namespaceProof";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { certificateForm, headerForm, height, pathForm, transactionForm } from "@/lib/protocol/lightClient/chainForms";
import {
  bytes,
  type Form,
  fields,
  flag,
  id,
  integer,
  list,
  Misformed,
  orNull,
  text,
  word,
} from "@/lib/protocol/lightClient/forms";
import { signedGenesisForm, stepsForm } from "@/lib/protocol/lightClient/receipt";

/** @throws RoundtableError `not-proven` if the response has another form */
export function read<T>(form: Form<T>, response: unknown): T {
  try {
    return form(response, "", "ignored");
  } catch (error) {
    if (error instanceof Misformed) throw notProven(error.message);
    throw error;
  }
}

/** As many as a block and a list may have. */
const TXS_MAX = 40_000;
export const LIST_MAX = 256;

export const tableForm = fields<{ readonly signedGenesis: SignedGenesis; readonly first: number }>({
  signedGenesis: signedGenesisForm,
  first: height,
});

/** Headers that each follow the one before, and the certificate of the last. */
interface Ending {
  /** Later than what was asked for, up to the one with the certificate. */
  readonly descent: readonly Header[];
  readonly certificate: FinalityCertificate;
}
const descent = list(15, headerForm);

export const headForm = fields<Omit<Ending, "descent"> & { readonly header: Header }>({
  header: headerForm,
  certificate: certificateForm,
});

/** Without a certificate only if there is nothing that it would prove. */
export interface ListEnding extends Omit<Ending, "certificate"> {
  readonly certificate: FinalityCertificate | null;
}
const listEnding = { descent, certificate: orNull(certificateForm) };

export const headersForm = fields<ListEnding & { readonly headers: readonly Header[] }>({
  headers: list(LIST_MAX, headerForm),
  ...listEnding,
});

export interface GivenBlock {
  readonly header: Header;
  readonly txIds: readonly TxId[];
  readonly body: readonly Transaction[];
}
const block = { header: headerForm, txIds: list(TXS_MAX, id<TxId>()), body: list(TXS_MAX, transactionForm) };

export const blockForm = fields<GivenBlock & Ending & { readonly rangeBefore: readonly Bytes[] }>({
  ...block,
  descent,
  certificate: certificateForm,
  rangeBefore: pathForm,
});

export const blocksForm = fields<ListEnding & { readonly blocks: readonly GivenBlock[] }>({
  blocks: list(LIST_MAX, fields<GivenBlock>(block)),
  ...listEnding,
});

/** All transactions of the block, where its header says nothing of namespaces. */
export interface WholeProof {
  readonly type: "whole";
  readonly body: readonly Transaction[];
  readonly rangeBefore: readonly Bytes[];
}
export interface GivenNamespaceBlock extends GivenBlock {
  readonly proof: WholeProof | NamespaceProof;
}

const U32_MAX = 2 ** 32 - 1;
const count = integer(0, U32_MAX);
const proofForms = {
  whole: fields<WholeProof>({ type: word("whole"), body: list(TXS_MAX, transactionForm), rangeBefore: pathForm }),
  present: fields<Extract<NamespaceProof, { type: "present" }>>({
    type: word("present"),
    index: count,
    path: pathForm,
  }),
  absent: fields<Extract<NamespaceProof, { type: "absent" }>>({
    type: word("absent"),
    neighbours: list(
      2,
      fields<ProvenEntry>({ index: count, namespace: count, count, root: bytes(32), path: pathForm }),
    ),
  }),
} as const;
const proof: Form<GivenNamespaceBlock["proof"]> = (value, at, unknownFields) => {
  const { type } = fields<{ readonly type: keyof typeof proofForms }>({ type: word("whole", "present", "absent") })(
    value,
    at,
    "ignored",
  );
  return proofForms[type](value, at, unknownFields);
};

export const namespaceBlocksForm = fields<ListEnding & { readonly blocks: readonly GivenNamespaceBlock[] }>({
  blocks: list(LIST_MAX, fields<GivenNamespaceBlock>({ ...block, proof })),
  ...listEnding,
});

export type StreamedBlock = GivenBlock & Ending;
export const streamedBlockForm = fields<StreamedBlock>({ ...block, descent, certificate: certificateForm });
export const streamedNamespaceBlockForm = fields<GivenNamespaceBlock & StreamedBlock>({
  ...block,
  proof,
  descent,
  certificate: certificateForm,
});

export const consistencyForm = fields<{
  readonly older: Ending & { readonly header: Header };
  readonly proof: readonly Bytes[];
}>({
  older: fields<Ending & { readonly header: Header }>({ header: headerForm, descent, certificate: certificateForm }),
  proof: list(64, bytes(32)),
});

export const submittedForm = fields<{ readonly id: TxId; readonly duplicate: boolean }>({
  id: id<TxId>(),
  duplicate: flag,
});
const amount = orNull(integer(0, Number.MAX_SAFE_INTEGER));

interface GivenError {
  readonly code: string;
  readonly detail: string;
  readonly retryable: boolean;
  readonly retryAfterMs: number | null;
}
const errorForm = fields<GivenError>({ code: text(100), detail: text(10_000), retryable: flag, retryAfterMs: amount });

export type BatchResult = ReturnType<typeof submittedForm> | GivenError;
const resultForm: Form<BatchResult> = (value, at, unknownFields) =>
  (typeof value === "object" && value !== null && "id" in value ? submittedForm : errorForm)(value, at, unknownFields);
export const batchForm = fields<{ readonly results: readonly BatchResult[] }>({ results: list(TXS_MAX, resultForm) });

interface GivenState {
  readonly id: TxId;
  readonly type: string;
  readonly code: string | null;
  readonly detail: string | null;
  readonly first: number | null;
  readonly receipt: unknown;
}
export const stateForm = fields<GivenState>({
  id: id<TxId>(),
  type: text(100),
  code: orNull(text(100)),
  detail: orNull(text(10_000)),
  first: orNull(height),
  receipt: (value) => value,
});

/** Changes of the set of validators, and the first height that the gateway lacks. */
export const seatsForm = fields<{ readonly steps: readonly SeatStep[]; readonly next: number | null }>({
  steps: stepsForm,
  next: amount,
});
