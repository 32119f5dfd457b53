/** A validator's endpoint of the Layer 1 (B3): its options, and the check that it fits the table. */

import { type L1Endpoint, PRACTICE_L1 } from "@/extras/bridge/format/view";
import type { HeadlessEvent } from "@/extras/headless/events";
import type { HeadlessOptions } from "@/extras/headless/headless";
import { numberIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import type { HelpRow } from "@/lib/cli/help";
import type { L1Params } from "@/lib/protocol/chain/evmParams";
import type { Params } from "@/lib/protocol/chain/params";
import { readVariables } from "@/lib/server/settings/read";
import { GATEWAY } from "@/lib/server/settings/variables";
import type { Session } from "@/lib/validator/session/session";
import { paramsIn } from "@/lib/validator/session/state";

export const L1_OPTIONS = {
  "l1-url": {
    type: "text",
    what: "JSON-RPC endpoint of the table's Layer 1; required for a seat at a table that has one",
    default: "",
  },
  "l1-depth": {
    type: "text",
    what: "report deposits this many blocks below the L1's newest; a deeper reorg freezes the bridge (default: the finalized block)",
    default: "",
  },
} as const satisfies Record<string, OptionSpec>;

export const L1_VARIABLE: HelpRow = [
  "L1_URL",
  "replaces --l1-url, so that a key in the URL stays out of the process list",
];

/** Far more than any reorg, so a larger value is a mistake. */
const DEPTH_MAX = 10_000;

/** Messages leave out the URL, which may hold a key. @param params undefined if the table is not known yet */
export function readL1(
  { "l1-url": given, "l1-depth": depthText }: Options<typeof L1_OPTIONS>,
  params: Params | undefined,
): Result<L1Endpoint | undefined, string> {
  if (params !== undefined && params.evm?.l1 === undefined)
    return given + depthText === ""
      ? ok(undefined)
      : err("got --l1-url or --l1-depth, but the genesis names no Layer 1");
  const values = readVariables({ L1_URL: GATEWAY.L1_URL }, given ? {} : process.env);
  if (!values.ok) return values;
  const url = given || values.value.L1_URL;
  if (!url) return depthText === "" ? ok(undefined) : err("--l1-depth needs --l1-url");
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url))
    return err(`got a malformed ${given ? "--l1-url" : "L1_URL"}, want a URL that starts with http:// or https://`);
  if (depthText === "") return ok({ url, depth: null });
  const depth = numberIn(depthText) ?? -1;
  return Number.isInteger(depth) && depth >= 0 && depth <= DEPTH_MAX
    ? ok({ url, depth })
    : err(`got --l1-depth ${depthText.slice(0, 20)}, want an integer from 0 to ${DEPTH_MAX}`);
}

export function missingL1({ chainId }: L1Params): string {
  const practice =
    chainId === PRACTICE_L1.chainId ? `; the practice L1 is at the web server's ${PRACTICE_L1.path}` : "";
  return `this table settles on the Layer 1 with chain ID ${chainId}, so its validators need --l1-url${practice}`;
}

/**
 * Fails the validator if its endpoint is missing or serves another chain, as soon as the table's Layer 1 is known. Only the first
 * run calls it, so that a restart after a crash never depends on the endpoint.
 */
export function checkEndpoint(
  { store }: Session,
  { genesis, watch, l1: endpoint }: Pick<HeadlessOptions, "genesis" | "watch"> & { readonly l1?: L1Endpoint },
  emit: (event: HeadlessEvent) => void,
): void {
  if (watch) return;
  const refuse = (detail: string) => emit({ event: "failed", code: "l1", detail });
  const stop = store.subscribe(poll);
  function poll(): void {
    const state = store.getState();
    const params = genesis?.genesis.params ?? paramsIn(state) ?? state.room?.params;
    if (params === undefined) return;
    stop();
    const l1 = params.evm?.l1;
    if (l1 === undefined) return;
    if (endpoint === undefined) refuse(missingL1(l1));
    else checkChain(endpoint, l1).catch((error: Error) => refuse(error.message));
  }
  poll();
}

/** An endpoint that is down is not refused, because consensus does not need it. The seat's agent reports it, and checks it later. */
async function checkChain({ url }: L1Endpoint, { chainId }: L1Params): Promise<void> {
  const { checkL1, httpCall } = await import("@/extras/bridge/l1/call");
  const served = await httpCall(url)("eth_chainId").catch(() => null);
  if (served !== null) await checkL1(async () => served, chainId);
}
