/**
 * Says which headers a quorum has signed. The validators may change: the prover starts from the founders of the table and
 * asks the server for each change, which the set before it has signed. A quorum of former validators can sign too;
 * lineage.ts refuses what only they have signed.
 */

import { notProven, stale } from "@/lib/client/refusals";
import type { Checkpoint } from "@/lib/client/values";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { isAmendable } from "@/lib/protocol/chain/features";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { BlockId } from "@/lib/protocol/chain/ids";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { checkForm, checkSignatures } from "@/lib/protocol/lightClient/certificate";
import {
  afterStep,
  checkDescent,
  decidingSet,
  firstSet,
  type KnownSets,
  lastSet,
} from "@/lib/protocol/lightClient/sets";
import { read, seatsForm } from "./responses";
import type { Transport } from "./transport";
import { createTurns } from "./turns";

export interface Prover {
  /**
   * The ids of consecutive headers, of which a quorum has signed the last.
   * @throws RoundtableError `not-proven`; `stale` if the gateway lacks a change of the validators
   */
  certify(headers: readonly Header[], certificate: FinalityCertificate | null): Promise<readonly BlockId[]>;
  /**
   * The set that a trusted block names for the next height. From then on no earlier set can certify a later height.
   * @throws RoundtableError `not-proven` if the gateway's changes do not lead to that set; `stale`
   */
  setAfter(block: Pick<Checkpoint, "height" | "seats">): Promise<ChainConfig>;
  /** The sets and their parameters (P40) as far as they have been followed, which is at least up to every certified block. */
  sets(): KnownSets;
  /**
   * Follows the amendments that the gateway has, and resolves to the newest configuration. A gateway can withhold an
   * amendment only together with all blocks from that height on.
   */
  amended(): Promise<ChainConfig>;
}

export interface ProverDeps {
  readonly transport: Transport;
  readonly verifier: Verifier;
  readonly table: ChainConfig;
}

export function createProver({ transport, verifier, table }: ProverDeps): Prover {
  let sets = firstSet(table);
  const queue = createTurns();

  /** Follows every change so far. Resolves to the first height that the gateway says it lacks. */
  async function follow(): Promise<number | null> {
    for (;;) {
      const { steps, next } = read(seatsForm, await transport.get("seats", { from: lastSet(sets).from }));
      if (steps.length === 0) return next;
      for (const step of steps) {
        const after = await afterStep(sets, step, verifier);
        if (!after.ok) throw notProven(after.error);
        sets = after.value;
      }
    }
  }

  async function findSet(height: number, seats: string | null, find: () => ChainConfig | undefined) {
    // A call that was ahead in the queue may have found the set.
    const lacking = find() === undefined ? await queue(async () => (find() === undefined ? follow() : null)) : null;
    const set = find();
    if (set !== undefined) return set;
    // Behind a load balancer the changes may come from another gateway than the header did.
    if (lacking !== null && lacking <= height)
      throw stale(`the gateway has the validator set changes below height ${lacking}, but height ${height} is needed`);
    throw notProven(
      `block ${height} names validator set ${seats}, but the gateway's validator set changes do not lead to that set`,
    );
  }

  return {
    async certify(headers, certificate) {
      const last = headers.at(-1);
      if (last === undefined) return [];
      if (certificate === null) throw notProven(`the response has no certificate for block ${last.height}`);
      const set = await findSet(last.height, last.seatsAfter, () => decidingSet(sets, last));
      const lastId = blockIdOf(last);
      const form = checkForm(certificate, set, last.height, lastId);
      const signed = form.ok ? await checkSignatures(certificate, set, verifier) : form;
      if (!signed.ok) throw notProven(signed.found);
      const linked = checkDescent(headers.toReversed(), sets);
      if (!linked.ok) throw notProven(linked.found);
      return [...headers.slice(1).map(({ parentId }) => parentId), lastId];
    },
    sets: () => sets,
    async amended() {
      if (isAmendable(table.params)) await queue(follow);
      return lastSet(sets);
    },
    setAfter: ({ height, seats }) =>
      findSet(height, seats, () => {
        const set = sets.tables.findLast(({ from }) => from <= height + 1);
        return set?.setHash === seats ? set : undefined;
      }),
  };
}
