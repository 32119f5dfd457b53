/** The options `--keep` and `--keep-for`, and the warnings for a validator that does not keep what they ask for (P22). */

import type { HeadlessEvent } from "@/extras/headless/events";
import type { HeadlessOptions } from "@/extras/headless/headless";
import { err, ok, type Result } from "@/lib/base/result";
import type { OptionSpec } from "@/lib/cli/arguments";
import { isAmendable, isPrunable } from "@/lib/protocol/chain/features";
import type { Params } from "@/lib/protocol/chain/params";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";

type Keep = HeadlessOptions["keep"];

export const KEEP_OPTIONS = {
  keep: {
    type: "integer",
    what: "prune all but this many of the newest log entries, and never the deduplication window; 0 keeps everything, unless --keep-for is given",
    min: 0,
    max: 1e12,
    default: 0,
  },
  "keep-for": {
    type: "text",
    what: "prune, but keep every block younger than this, such as 0s, 90m, 24h or 7d (default 24h with --keep)",
    default: "",
  },
} as const satisfies Record<string, OptionSpec>;

const UNIT_MS = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** Either option makes the validator prune. */
export function readKeep(entries: number, age: string): Result<Keep, string> {
  if (age === "") return ok(entries === 0 ? undefined : { entries, ageMs: UNIT_MS.d });
  const text = age.replaceAll(/\s/g, "");
  if (text === "0") return ok({ entries, ageMs: 0 });
  if (!/^(\d{1,9}(\.\d{1,2})?[smhd])+$/.test(text))
    return err(`got --keep-for ${age}, want a duration with the unit s, m, h or d, such as 0s, 24h or 1d12h`);
  const parts = [...text.matchAll(/([\d.]+)(.)/g)];
  const ageMs = parts.reduce((sum, [, count, unit]) => sum + Number(count) * UNIT_MS[unit as keyof typeof UNIT_MS], 0);
  return ok({ entries, ageMs: Math.round(ageMs) });
}

/** Returns the warning that follows an event, if any. An ignored option is no refusal, because the table may need this seat. */
export function keepWarning(event: HeadlessEvent, keep: Keep, params: Params | undefined): HeadlessEvent | null {
  if (params === undefined) return null;
  const whyIgnored = whyKeepsAll(params);
  // Until it has caught up, a validator may not know of the amendment that gave the chain the second rules.
  const isDue = isAmendable(params) ? event.event === "readiness" && !event.reason : event.event === "table";
  if (isDue && keep !== undefined && whyIgnored !== null)
    return { event: "warning", code: "keep-ignored", detail: `this validator does not prune ${whyIgnored}` };
  if (event.event !== "history" || (keep !== undefined && whyIgnored === null)) return null;
  const detail = `this validator lacks the blocks before height ${event.first}: its peers had pruned them, or it has run with --keep`;
  return { event: "warning", code: "history-incomplete", detail };
}

function whyKeepsAll(params: Params): string | null {
  const { evm } = params;
  if (!isPrunable(params)) return "a table of genesis version 1 or 2, which needs the whole log";
  if (evm === undefined || hasStateCertificates(evm)) return null;
  return "while the Ethereum chain has the first rules, because new nodes need every block; an amendment with evm.rules=2 ends that";
}
