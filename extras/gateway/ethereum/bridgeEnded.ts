/** Refuses transactions for an Ethereum chain whose portal is frozen. The table would order them, but nothing would execute. */

import type { TableArchive } from "@/extras/gateway/archive/archive";
import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import type { GivenTransaction } from "@/extras/gateway/submissions";
import type { Outcome, Submission } from "@/extras/gateway/tableSubmit";
import { present } from "@/lib/base/assert";
import { err, ok } from "@/lib/base/result";
import { CHAIN_ENDED } from "@/lib/protocol/chain/bridgeEnded";
import { TRANSACTION_VERSION, txIdsOf } from "@/lib/protocol/chain/transaction";
import type { EvmHost } from "./host";

type Txs = readonly GivenTransaction[];

const LOADING = refuse("not-ready", "the Ethereum chain is still loading, and may have ended; try again later", {
  retryAfterMs: 1_000,
});

/** @param submit gets the transactions that are not refused */
export function unlessEnded(
  { archive, evm }: { readonly archive: TableArchive | null; readonly evm: EvmHost },
  txs: Txs,
  submit: (txs: Txs) => Submission,
): Submission {
  const isLate = ({ namespace }: GivenTransaction) => namespace === archive?.config.params.evm?.namespace;
  if (archive?.config.params.evm?.l1 === undefined || !txs.some(isLate)) return submit(txs);
  const refusal = evm.status()?.hasEnded ? CHAIN_ENDED : evm.isLoading() && LOADING;
  if (!refusal) return submit(txs);
  const others = txs.filter((tx) => !isLate(tx));
  const submission = others.length > 0 ? submit(others) : undefined;
  const refused = lateOutcomes(archive, txs.filter(isLate), refusal);
  const outcomes = Promise.all([refused, submission?.outcomes ?? []]).then((both) => {
    const [late, taken] = both.map((list) => list.values());
    return txs.map((tx) => present((isLate(tx) ? late : taken)?.next().value, "an outcome of each transaction"));
  });
  return { outcomes, withdraw: () => submission?.withdraw() };
}

/** A client that repeats a final transaction must not conclude that the table has refused it. */
async function lateOutcomes(archive: TableArchive, txs: Txs, refusal: ApiRefusal): Promise<readonly Outcome[]> {
  const ids = txIdsOf(
    archive.config.networkId,
    txs.map((tx) => ({ version: TRANSACTION_VERSION, ...tx })),
  );
  const known = await archive.among(ids);
  return ids.map((id) => (known.has(id) ? ok({ id, duplicate: true }) : err(refusal)));
}
