/** Finishes or drops the pending transactions of a healed devnet, so that none of them executes during the next test. */

import type { Announcement } from "@/extras/devnet/cli/announcement";
import { sleep } from "@/lib/scenarios/driver/sleep";
import type { Validator } from "@/lib/scenarios/driver/validator";
import { callRpc, requestJson } from "./control";

/** About ten seconds. An app that keeps submitting must not hold up its test runner. */
const POLLS = { max: 100, apartMs: 100 };

/** Resolves to false if transactions were still under way when the time was over. */
export async function settle({ url, api, rpc, l1 }: Announcement, validators: readonly Validator[]): Promise<boolean> {
  // A Layer 1 from `--l1-url` is not the devnet's own.
  const chains = [rpc, l1?.rpc].filter((chain): chain is string => chain?.startsWith(`${url}/`) === true);
  const isFinal = await untilFinal(api, validators);
  const settled = await Promise.all(chains.map((chain) => callRpc(chain, "roundtable_settle")));
  return isFinal && settled.every(Boolean);
}

/** Covers what no Ethereum pool has: transactions of the HTTP API and of validators, sealed ones, and controls. */
async function untilFinal(api: string, validators: readonly Validator[]): Promise<boolean> {
  let first: ReadonlySet<string> | undefined;
  for (let looks = 0; looks < POLLS.max; looks++) {
    // The pause comes first, because views are updated in batches.
    await sleep(POLLS.apartMs);
    const views = await Promise.all(validators.map((validator) => validator.view()));
    const pooled = views.flatMap(({ pool }) => pool.shown.map(({ id }) => id));
    // With `blockMs`, new transactions arrive all the time.
    first ??= new Set(pooled);
    const { own } = await requestJson<{ own: number }>(`${api}/live/pool`);
    if (own === 0 && !pooled.some((id) => first?.has(id))) return true;
  }
  return false;
}
