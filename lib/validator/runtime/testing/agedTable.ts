/** Test support: whole validators at a table of genesis version 3 whose past is longer than the window. */
import { present } from "@/lib/base/assert";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import type { Retention } from "@/lib/validator/machine/state/joinState";
import type { WriteBatch } from "@/lib/validator/records/writes";
import { emptyTables, writeTo } from "@/lib/validator/storage/tables";
import { type AgedChain, createAgedChain } from "./agedChain";
import { createTestNetwork, finalHeight, type TestHost } from "./testNetwork";

export const WINDOW = 1_024;
export const PARAMS = unboundedParams({ ...PRESETS.fast, dedupWindow: WINDOW });
/** Long enough for the ten seconds in which ordinary sync may still succeed, on a busy machine. */
export const TIMEOUT = { timeout: 60_000 };

/** What a tab keeps by default. */
export const MAY_SKIP: Retention = { entries: null, ageMs: 0, maySkip: true };

export type Past = (chain: AgedChain, hosts: readonly TestHost[]) => (() => Promise<WriteBatch>)[];

export const blocks = (chain: AgedChain, count: number) => Array.from({ length: count }, () => () => chain.add(128));

/** 32 blocks. The set changes at heights 3, 6 and 30, and ends with the hosts 0, 1, 6 and 4. The anchor is block 23. */
export const CHANGING: Past = (chain, hosts) => {
  const replace = (seat: number, host: number) => () => chain.replace(seat, present(hosts[host], "a host").keys);
  return [
    ...blocks(chain, 2),
    replace(3, 5),
    ...blocks(chain, 2),
    replace(3, 4),
    ...blocks(chain, 23),
    replace(2, 6),
    ...blocks(chain, 2),
  ];
};
export const [TIP, ANCHOR] = [32, 23];

/** Hosts 0 and 1 have the whole past and are running. The others are stopped and have empty stores. */
export async function aged(
  { onTestFinished }: { onTestFinished(stop: () => void): void },
  past: Past = CHANGING,
  keep: number | null = null,
  params = PARAMS,
) {
  const network = await createTestNetwork(4, params, 4);
  network.stop();
  onTestFinished(network.stop);
  const host = (at: number) => present(network.hosts[at], "a host");
  const chain = createAgedChain(
    network.table,
    network.hosts.map(({ keys }) => keys),
  );
  const writes: WriteBatch[] = [];
  for (const next of past(chain, network.hosts)) writes.push(await next());
  const fill = (at: number, count: number): void => {
    host(at).tables = emptyTables(host(at).tables.identity);
    for (const batch of [{ signedGenesis: network.signedGenesis }, ...writes.slice(0, count)])
      writeTo(host(at).tables, batch);
  };
  for (const { seat } of network.hosts) {
    fill(seat, seat < 2 ? writes.length : 0);
    host(seat).options = { retention: MAY_SKIP };
  }
  for (const at of [0, 1]) {
    host(at).options = { retention: { ...MAY_SKIP, entries: keep } };
    network.restart(at);
  }
  if (keep !== null) await network.until(() => [0, 1].every((at) => host(at).tables.kept.height > 1));
  const tip = finalHeight(host(0));
  return { network, host, fill, untilVoted: () => network.until(() => finalHeight(host(0)) > tip) };
}

/** A newcomer waits two seconds for an anchor before it also syncs from block 1. A busy machine may need longer. */
export function prolongHold(host: TestHost): void {
  host.alter = (message) => {
    const { joining } = host.runner.node;
    if (joining.holdUntilMs) joining.holdUntilMs = Number.POSITIVE_INFINITY;
    return message;
  };
}
